using System.Globalization;
using Grpc.Core;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using ReplicatedState.AspNetCore.Health;
using ReplicatedState.Runtime.Transport;
using ReplicatedState.Transport.Grpc.Clients;

namespace ReplicatedState.AspNetCore.Security;

/// <summary>
/// Stands before the services for peers and gRPC clients: every request passes here, and is refused with the cause if its connection or its
/// caller doesn't suffice.
/// </summary>
internal sealed partial class PeerPortGuard(
    NodeSecurity security, CallerAuthentication callers, OpenAccess open, ILogger<PeerPortGuard> logger)
{
    private const string PeerService = "/replicatedstate.peer.";
    private const string ErrorTrailer = "consensus-error";
    private static readonly TimeSpan LogInterval = TimeSpan.FromMinutes(1);
    private readonly Lock _gate = new();
    private readonly Dictionary<string, long> _logged = [];

    /// <summary>Answers a request, or refuses it.</summary>
    public async Task AnswerAsync(HttpContext context, RequestDelegate next)
    {
        ConnectionIdentity? connection = context.Features.Get<ConnectionIdentity>();
        if (RefusalOf(context, connection) is { } unprotected)
        {
            Refuse(context, StatusCode.Unauthenticated, unprotected);
            return;
        }

        // Routing ignores letter case, so this check must too.
        if (context.Request.Path.Value?.StartsWith(PeerService, StringComparison.OrdinalIgnoreCase) == true)
        {
            PeerProof? proof = security.CheckPeer(connection, context.Request.Headers[NodeToken.Header], out string? refusal);
            if (refusal is not null)
            {
                Refuse(context, StatusCode.Unauthenticated, refusal);
                return;
            }

            if (proof is not null)
                context.Features.Set(proof);
            if (security.AnswerProof is { } own)
                context.Response.Headers[NodeToken.Header] = own;
        }
        else if (!IsProbe(context) && !await AdmitAsync(context).ConfigureAwait(false))
        {
            return;
        }

        using IDisposable? revocation =
            callers.IsRequired && context.Features.Get<ClientIdentity>() is { } client ? callers.Watch(client.Name, context.Abort) : null;
        await next(context).ConfigureAwait(false);
    }

    /// <summary>Probes need no credentials, as over HTTP.</summary>
    private static bool IsProbe(HttpContext context) =>
        context.Request.Path.Value?.StartsWith(GrpcHealthService.Path, StringComparison.Ordinal) == true;

    private string? RefusalOf(HttpContext context, ConnectionIdentity? connection)
    {
        // An endpoint that the application has set up can have TLS of its own.
        if (connection is null)
            return security.RequiresTls && context.Features.Get<ITlsHandshakeFeature>() is null
                ? $"Node '{security.NodeName}' accepts only connections with TLS: set security.enable_tls."
                : null;
        return security.RequiresCertificate && connection.Problem is { } problem
            ? $"Node '{security.NodeName}' refuses the caller: {problem}."
            : null;
    }

    private async Task<bool> AdmitAsync(HttpContext context)
    {
        (Caller? caller, string problem) = await callers.AuthenticateAsync(context).ConfigureAwait(false);
        if (caller is null)
        {
            Refuse(context, StatusCode.Unauthenticated, problem);
            return false;
        }

        if (caller.Role == AccessRole.None)
        {
            Refuse(context, StatusCode.PermissionDenied, $"'{caller.Name}' has no role: name it in admin_api.users.");
            return false;
        }

        if (ReferenceEquals(caller, Caller.Anonymous))
            open.Serve(context);
        context.Features.Set(new ClientIdentity(
            caller.Name,
            caller.IsMember,
            caller.Role >= AccessRole.Operator ? null : $"'{caller.Name}' has the role viewer, which permits queries and no commands."));
        return true;
    }

    /// <summary>Answers with a gRPC status, which is in the headers if there is no message.</summary>
    private void Refuse(HttpContext context, StatusCode status, string message)
    {
        Log(context, message);
        context.Response.ContentType = "application/grpc";
        context.Response.Headers["grpc-status"] = ((int)status).ToString(CultureInfo.InvariantCulture);
        context.Response.Headers["grpc-message"] = Uri.EscapeDataString(message);
        context.Response.Headers[ErrorTrailer] =
            status == StatusCode.PermissionDenied ? "CONSENSUS_ACCESS_DENIED" : "CONSENSUS_UNAUTHENTICATED";
    }

    /// <summary>Logs a refusal once a minute for each address, because refused nodes and clients try again and again.</summary>
    private void Log(HttpContext context, string message)
    {
        string address = context.Connection.RemoteIpAddress?.ToString() ?? "";
        lock (_gate)
        {
            long now = TimeProvider.System.GetTimestamp();
            if (_logged.TryGetValue(address, out long at) && TimeProvider.System.GetElapsedTime(at, now) < LogInterval)
                return;
            if (_logged.Count >= 1000)
                _logged.Clear();
            _logged[address] = now;
        }

        LogRefused(logger, address, message);
    }

    [LoggerMessage(
        121, LogLevel.Warning, "Refused a caller at {Address}: {Reason} Further refusals there are logged at most once a minute.")]
    private static partial void LogRefused(ILogger logger, string address, string reason);
}
