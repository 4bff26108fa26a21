using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Primitives;

namespace ReplicatedState.AspNetCore.Security;

/// <summary>Records who changed the cluster, with the category <c>ReplicatedState.Audit</c>, which can have a log of its own.</summary>
internal sealed partial class AuditLog(ILoggerFactory loggers)
{
    private readonly ILogger _logger = loggers.CreateLogger("ReplicatedState.Audit");

    /// <summary>Records a request that was answered or refused.</summary>
    public void Record(HttpContext context, string caller, int status)
    {
        // A path can contain encoded line breaks, with which a caller could forge further records.
        string path = Uri.EscapeDataString(context.Request.Path.Value ?? "").Replace("%2F", "/", StringComparison.Ordinal);
        path += QueryString.Create(context.Request.Query.Where(IsParameter)).Value;
        if (context.Features.Get<AuditedBody>() is { } body)
            path += $" {body.Json}";
        string address = context.Connection.RemoteIpAddress?.ToString() ?? "";
        caller = caller.ReplaceLineEndings(" ");
        if (status < StatusCodes.Status400BadRequest)
            LogChanged(_logger, caller, address, context.Request.Method, path, status);
        else
            LogRefused(_logger, caller, address, context.Request.Method, path, status);
    }

    /// <summary>Other parameters aren't recorded: a caller may have put its key there by mistake.</summary>
    private static bool IsParameter(KeyValuePair<string, StringValues> pair) =>
        pair.Key.ToLowerInvariant() is "force" or "wait" or "group" or "machine" or "allow_stale" or "arguments" or "log";

    [LoggerMessage(122, LogLevel.Information, "{Caller} at {Address}: {Method} {Path} succeeded with status {Status}.")]
    private static partial void LogChanged(ILogger logger, string caller, string address, string method, string path, int status);

    [LoggerMessage(123, LogLevel.Warning, "{Caller} at {Address}: {Method} {Path} was refused or failed with status {Status}.")]
    private static partial void LogRefused(ILogger logger, string caller, string address, string method, string path, int status);
}

/// <summary>What a request asks for, on one line.</summary>
internal sealed record AuditedBody(string Json);
