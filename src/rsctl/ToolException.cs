namespace ReplicatedState.Cli;

/// <summary>Ends a command with a message for the operator and one of the <see cref="ExitCode"/> values.</summary>
internal sealed class ToolException(int code, string message) : Exception(message)
{
    public int Code => code;
}
