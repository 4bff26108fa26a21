namespace ReplicatedState.Cli;

/// <summary>The exit codes of the tool. Scripts rely on the numbers.</summary>
internal static class ExitCode
{
    /// <summary>The command succeeded. With --dry-run: it could be carried out.</summary>
    public const int Done = 0;

    /// <summary>The command failed.</summary>
    public const int Failed = 1;

    /// <summary>The command line is invalid.</summary>
    public const int Usage = 2;

    /// <summary>Another process uses the data directory.</summary>
    public const int InUse = 3;

    /// <summary>The command makes a permanent change and was called without a confirmation.</summary>
    public const int NotConfirmed = 4;

    /// <summary>No node answered, or the cluster has no leader.</summary>
    public const int Unavailable = 5;

    /// <summary>The credentials are missing or wrong, or their role doesn't suffice.</summary>
    public const int Denied = 6;

    /// <summary>A change was requested and its end wasn't seen. It may continue.</summary>
    public const int OutcomeUnknown = 7;

    /// <summary>A signal ended the command, as shells report it for Ctrl+C.</summary>
    public const int Interrupted = 130;
}
