using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Http;
using Microsoft.Net.Http.Headers;
using ReplicatedState.AspNetCore.Calls;

namespace ReplicatedState.AspNetCore.Security;

/// <summary>Decides whether a request over HTTP may be answered, and records requests that change the cluster.</summary>
internal sealed class AccessControl(CallerAuthentication callers, OpenAccess open, AuditLog audit)
{
    /// <summary>Runs a route if the caller may use it; otherwise answers 401 or 403, or 503 for lack of keys.</summary>
    public async Task AnswerAsync(HttpContext context, AccessRole role, bool changesCluster, RequestDelegate next)
    {
        Recognition recognition = await callers.AuthenticateAsync(context).ConfigureAwait(false);
        (Caller? caller, string problem) = recognition;
        ConsensusException? refusal = recognition.IsUndecided ? new ClusterUnreachableException(problem)
            : callers.IsRequired ? RefusalOf(caller, problem, role)
            : null;
        if (changesCluster)
            refusal ??= RefusalOfChange(context);
        else if (!IsAuthenticated(context))
            open.Serve(context);
        if (refusal is UnauthenticatedException)
            context.Response.Headers[HeaderNames.WWWAuthenticate] = "Bearer";
        if (caller is not null)
            context.Features.Set(caller);
        int status = StatusCodes.Status500InternalServerError;
        try
        {
            await (refusal is null ? next(context) : CallProblem.WriteAsync(context, refusal, default)).ConfigureAwait(false);
            if (context.Features.Get<BrokenAnswer>() is null)
                status = context.Response.StatusCode;
        }
        finally
        {
            if (changesCluster)
                audit.Record(context, AuditedName(context, caller), status);
        }
    }

    /// <summary>Why the caller of an admitted request may not make a change that needs a role; null if the caller may.</summary>
    public string? WhyNoChange(HttpContext context, AccessRole role) =>
        (RefusalOf(context.Features.Get<Caller>(), "", role) ?? RefusalOfChange(context))?.Message;

    /// <summary>Whether the caller of an open stream still has a role: keys are withdrawn, and tokens expire.</summary>
    public async ValueTask<bool> StillHasAsync(HttpContext context, AccessRole role)
    {
        (Caller? caller, _) = await callers.AuthenticateAsync(context).ConfigureAwait(false);
        context.Features.Set(caller);
        return caller?.Role >= role;
    }

    private static string AuditedName(HttpContext context, Caller? caller) =>
        (caller == Caller.Anonymous ? CallerAuthentication.ByApplication(context.User) ?? caller : caller)?.Name ?? "unknown";

    private bool IsAuthenticated(HttpContext context) => callers.IsRequired || IsAuthorizedByApplication(context);

    private AccessDeniedException? RefusalOfChange(HttpContext context)
    {
        if (IsAuthenticated(context))
            return MayBeForged(context.Request)
                ? new AccessDeniedException("A page of another site may change the cluster only with an API key or a bearer token.")
                : null;
        if (!CallerAddress.IsOnThisComputer(context))
            return new AccessDeniedException(
                "No authentication is set up, so only callers on the node's own computer may change the cluster: "
                + "set admin_api.enable_auth and admin_api.api_key.");
        return CallerAddress.IsFromAnotherSite(context.Request)
            ? new AccessDeniedException(
                "A page of another site may not change the cluster through the browser of somebody on this computer.")
            : null;
    }

    /// <summary>
    /// A browser adds cookies and certificates to the requests of any page, but no key or token. Its own verdict on the origin counts
    /// first, because a proxy may have changed the host.
    /// </summary>
    private static bool MayBeForged(HttpRequest request) =>
        request.Headers["Sec-Fetch-Site"] != "same-origin"
        && CallerAddress.IsFromAnotherSite(request)
        && CallerAuthentication.CredentialOf(request, out _) is null;

    private static ConsensusException? RefusalOf(Caller? caller, string problem, AccessRole role)
    {
        if (caller is null)
            return new UnauthenticatedException(problem);
        if (caller.Role >= role)
            return null;
        return new AccessDeniedException(caller.Role == AccessRole.None
            ? $"'{caller.Name}' has no role: name it in admin_api.users. A token's role is in the claim that admin_api.jwt_role_claim "
                + "names. A user of the application needs a role claim, in lower case."
            : $"'{caller.Name}' has the role {CallerAuthentication.NameOf(caller.Role)}; this needs {CallerAuthentication.NameOf(role)}.");
    }

    /// <summary>Whether the application authorizes callers of the route itself.</summary>
    private static bool IsAuthorizedByApplication(HttpContext context) =>
        context.User.Identity?.IsAuthenticated == true
        && context.GetEndpoint()?.Metadata is { } metadata
        && metadata.GetMetadata<IAuthorizeData>() is not null
        && metadata.GetMetadata<IAllowAnonymous>() is null;
}
