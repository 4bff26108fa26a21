using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace ReplicatedState.AspNetCore.Security;

/// <summary>Records who changed the cluster, with the category <c>ReplicatedState.Audit</c>, which can have a log of its own.</summary>
internal sealed partial class AuditLog(ILoggerFactory loggers)
{
    private readonly ILogger _logger = loggers.CreateLogger("ReplicatedState.Audit");

    /// <summary>Records a request that was answered or refused.</summary>
    public void Record(HttpContext context, string caller)
    {
        // A path can contain encoded line breaks, with which a caller could forge further records.
        string path = Uri.EscapeDataString(context.Request.Path.Value ?? "").Replace("%2F", "/", StringComparison.Ordinal);
        string address = context.Connection.RemoteIpAddress?.ToString() ?? "";
        if (context.Response.StatusCode < StatusCodes.Status400BadRequest)
            LogChanged(_logger, caller, address, context.Request.Method, path, context.Response.StatusCode);
        else
            LogRefused(_logger, caller, address, context.Request.Method, path, context.Response.StatusCode);
    }

    [LoggerMessage(122, LogLevel.Information, "{Caller} at {Address}: {Method} {Path} succeeded with status {Status}.")]
    private static partial void LogChanged(ILogger logger, string caller, string address, string method, string path, int status);

    [LoggerMessage(123, LogLevel.Warning, "{Caller} at {Address}: {Method} {Path} was refused or failed with status {Status}.")]
    private static partial void LogRefused(ILogger logger, string caller, string address, string method, string path, int status);
}
