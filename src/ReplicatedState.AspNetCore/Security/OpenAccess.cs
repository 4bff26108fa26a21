using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace ReplicatedState.AspNetCore.Security;

/// <summary>Warns once when a caller on another computer is served without authentication.</summary>
internal sealed partial class OpenAccess(ILogger<OpenAccess> logger)
{
    private int _told;

    /// <summary>A caller is served without having identified itself.</summary>
    public void Serve(HttpContext context)
    {
        if (Volatile.Read(ref _told) == 0
            && !CallerAddress.IsOnThisComputer(context)
            && Interlocked.Exchange(ref _told, 1) == 0)
            LogOpen(logger, context.Connection.RemoteIpAddress?.ToString() ?? "");
    }

    [LoggerMessage(
        126,
        LogLevel.Warning,
        "The caller at {Address} is served without authentication, as every program that reaches this node: set admin_api.enable_auth, or "
        + "keep the network private. This warning is logged once.")]
    private static partial void LogOpen(ILogger logger, string address);
}
