using Grpc.Core;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Logging;
using ReplicatedState.AspNetCore.Configuration;
using ReplicatedState.AspNetCore.Health;
using ReplicatedState.Runtime.Transport;
using ReplicatedState.Transport;
using ReplicatedState.Transport.Clients;
using ReplicatedState.Transport.Grpc.Clients;
using GrpcStatus = Grpc.Core.Status;

namespace ReplicatedState.AspNetCore.Security;

/// <summary>
/// Stands before the services for peers and clients: every request passes here, and is refused with the cause if its connection or its
/// caller doesn't suffice.
/// </summary>
internal sealed partial class PeerPortGuard(
    NodeSecurity security, CallerAuthentication callers, OpenAccess open, ILogger<PeerPortGuard> logger) : IStreamGuard
{
    private const string PeerService = "/replicatedstate.peer.";
    private static readonly TimeSpan LogInterval = TimeSpan.FromMinutes(1);
    private readonly Lock _gate = new();
    private readonly Dictionary<string, long> _logged = [];

    /// <summary>Answers a gRPC request, or refuses it.</summary>
    public async Task AnswerAsync(HttpContext context, RequestDelegate next)
    {
        if (await CheckAsync(context).ConfigureAwait(false) is { } refusal)
        {
            string error = refusal.StatusCode switch
            {
                StatusCode.PermissionDenied => "CONSENSUS_ACCESS_DENIED",
                StatusCode.Unavailable => "CONSENSUS_UNREACHABLE",
                _ => "CONSENSUS_UNAUTHENTICATED",
            };
            RefusalStatus.Answer(context.Response, new RpcException(refusal, new Metadata { { RefusalStatus.ErrorTrailer, error } }));
            return;
        }

        using IDisposable? revocation = Watch(context, context.Abort);
        await next(context).ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public async ValueTask<GrpcStatus?> CheckAsync(HttpContext request)
    {
        ConnectionIdentity? connection = request.Features.Get<ConnectionIdentity>();
        GrpcStatus? refusal = null;
        if (RefusalOf(request, connection) is { } unprotected)
            refusal = new GrpcStatus(StatusCode.Unauthenticated, unprotected);
        else if (request.Request.Path.Value?.StartsWith(PeerService, StringComparison.OrdinalIgnoreCase) == true) // as routing compares
            refusal = CheckPeer(request, connection);
        else if (!IsProbe(request))
            refusal = await CheckClientAsync(request).ConfigureAwait(false);
        if (refusal is { Detail: var reason })
            Log(request, reason);
        return refusal;
    }

    /// <inheritdoc/>
    public IDisposable? Watch(HttpContext request, Action revoke) =>
        callers.IsRequired && request.Features.Get<ClientIdentity>() is { } client
            ? callers.Watch(client.Name, request.Features.GetRequiredFeature<AdminApiSection>(), revoke)
            : null;

    private GrpcStatus? CheckPeer(HttpContext context, ConnectionIdentity? connection)
    {
        // Peers have no roles, and a new node's name isn't known yet. So only the usage tells a client's certificate from a node's.
        if (security.RequiresCertificate && connection is { IsForClientsOnly: true }
            && context.Features.Get<ITlsConnectionFeature>()?.ClientCertificate is { } certificate)
            return new GrpcStatus(
                StatusCode.Unauthenticated,
                $"Node '{security.NodeName}' refuses the caller as a peer: the certificate '{certificate.Subject}' "
                + "lacks the usage serverAuth.");
        PeerProof? proof = security.CheckPeer(connection, context.Request.Headers[NodeToken.Header], out string? refusal);
        if (refusal is not null)
            return new GrpcStatus(StatusCode.Unauthenticated, refusal);
        if (proof is not null)
            context.Features.Set(proof);
        if (security.AnswerProof is { } own)
            context.Response.Headers[NodeToken.Header] = own;
        return null;
    }

    /// <summary>Probes need no credentials, as over HTTP.</summary>
    private static bool IsProbe(HttpContext context) =>
        context.Request.Path.Value?.StartsWith(GrpcHealthService.Path, StringComparison.Ordinal) == true;

    private string? RefusalOf(HttpContext context, ConnectionIdentity? connection)
    {
        // An endpoint that the application has set up can have TLS of its own, and then checks the certificates itself.
        if (connection is null && security.RequiresTls && context.Features.Get<ITlsHandshakeFeature>() is null)
            return $"Node '{security.NodeName}' accepts only connections with TLS: set security.enable_tls.";
        string? problem = connection is null && context.Features.Get<ITlsConnectionFeature>()?.ClientCertificate is null
            ? "it has presented no certificate. The application's own endpoint on the peer port must ask for one (ClientCertificateMode)"
            : connection?.Problem;
        return security.RequiresCertificate && problem is not null ? $"Node '{security.NodeName}' refuses the caller: {problem}." : null;
    }

    private async ValueTask<GrpcStatus?> CheckClientAsync(HttpContext context)
    {
        if (callers.IsRequired)
            context.Features.Set(callers.Section);
        Recognition recognition = await callers.AuthenticateAsync(context).ConfigureAwait(false);
        if (recognition.Caller is not { } caller)
            return new GrpcStatus(recognition.IsUndecided ? StatusCode.Unavailable : StatusCode.Unauthenticated, recognition.Problem);
        if (caller.Role == AccessRole.None)
            return new GrpcStatus(StatusCode.PermissionDenied, $"'{caller.Name}' has no role: name it in admin_api.users.");
        if (ReferenceEquals(caller, Caller.Anonymous))
            open.Serve(context);
        context.Features.Set(new ClientIdentity(
            caller.Name,
            caller.IsMember,
            caller.Role >= AccessRole.Operator ? null : $"'{caller.Name}' has the role viewer, which permits queries and no commands."));
        return null;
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
