using System.CommandLine;
using ReplicatedState.Cli.Output;

namespace ReplicatedState.Cli;

/// <summary>Gives commands their work, and turns every failure into a message and an exit code.</summary>
internal static class CommandActions
{
    /// <summary>For work that can't be cancelled. A signal ends the process at once.</summary>
    public static Command Runs(this Command command, Func<Invocation, int> work)
    {
        command.SetAction(parsed => RunAsync(parsed, call => Task.FromResult(work(call)), default).GetAwaiter().GetResult());
        return command;
    }

    public static Command Runs(this Command command, Func<Invocation, Task<int>> work)
    {
        command.SetAction((parsed, cancellation) => RunAsync(parsed, work, cancellation));
        return command;
    }

    private static async Task<int> RunAsync(ParseResult parsed, Func<Invocation, Task<int>> work, CancellationToken cancellation)
    {
        try
        {
            using var call = new Invocation(parsed, cancellation);
            return await work(call);
        }
        catch (Exception) when (cancellation.IsCancellationRequested)
        {
            Printer.Tell("Interrupted.");
            return ExitCode.Interrupted;
        }
        catch (Exception failure)
        {
            Printer.Tell(failure.Message);
            return failure switch
            {
                ToolException known => known.Code,
                StorageFailedException { IsInUse: true } => ExitCode.InUse,
                InvalidConfigurationException => ExitCode.Usage,
                _ => ExitCode.Failed,
            };
        }
    }
}
