using System.CommandLine;
using ReplicatedState.Cli.Connection;
using ReplicatedState.Cli.Output;
using ReplicatedState.Runtime.Encryption;

namespace ReplicatedState.Cli;

/// <summary>One run of a command: its arguments, its output, and the cluster.</summary>
internal sealed class Invocation(ParseResult parsed, CancellationToken cancellation) : IDisposable
{
    private ClusterConnection? _cluster;

    public Printer Printer { get; } = GlobalOptions.PrinterOf(parsed);

    /// <summary>Made on first use, so that commands for files don't depend on the settings for a cluster.</summary>
    public ClusterConnection Cluster => _cluster ??= GlobalOptions.ConnectionOf(parsed, cancellation);

    /// <summary>The master keys for encrypted files.</summary>
    public EncryptionKey[] Keys => field ??= GlobalOptions.KeysOf(parsed);

    public CancellationToken Cancellation => cancellation;

    public T? Get<T>(Option<T> option) => parsed.GetValue(option);

    public T Get<T>(Argument<T> argument) => parsed.GetRequiredValue(argument) is var value && value is not ""
        ? value
        : throw new ToolException(ExitCode.Usage, $"The argument <{argument.Name}> is empty.");

    public void Dispose() => _cluster?.Dispose();
}
