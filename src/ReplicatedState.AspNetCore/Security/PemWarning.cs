using Microsoft.Extensions.Logging;

namespace ReplicatedState.AspNetCore.Security;

/// <summary>Warns of a file that holds less than it shows.</summary>
internal static partial class PemWarning
{
    [LoggerMessage(
        147, LogLevel.Warning, "The node ignores {Count} of the blocks in {Path} ({Key}): they are damaged, or of another kind.")]
    public static partial void Log(ILogger logger, string key, string path, int count);
}
