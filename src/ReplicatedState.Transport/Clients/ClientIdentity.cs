using Microsoft.AspNetCore.Http;
using ReplicatedState.Runtime.Requests;

namespace ReplicatedState.Transport.Clients;

/// <summary>Who sends the calls of a connection, as the host has established. The host sets it as a feature of the request.</summary>
/// <param name="Name">The caller's name, for <see cref="CommandContext.Caller"/>.</param>
/// <param name="IsMember">Whether the caller is a node of the cluster, which may name the caller for whom it passes a command on.</param>
/// <param name="Refusal">Why the caller may not send commands; null if it may.</param>
internal sealed record ClientIdentity(string Name, bool IsMember, string? Refusal)
{
    private static readonly ClientIdentity Anonymous = new("anonymous", IsMember: false, Refusal: null);

    /// <summary>The caller of a request.</summary>
    public static ClientIdentity Of(HttpContext request) => request.Features.Get<ClientIdentity>()
        ?? (request.User.Identity is { IsAuthenticated: true, Name: { Length: > 0 } name } ? Anonymous with { Name = name } : Anonymous);

    /// <summary>The name in the call counts only if a member of the cluster sends it, for a caller of its own.</summary>
    public string NameFor(NodeRequest call) => !IsMember ? Name : call.Caller.Length > 0 ? call.Caller : Anonymous.Name;

    /// <summary>Why the caller may not send a call; null if it may.</summary>
    public string? RefusalOf(RequestKind kind) =>
        kind is RequestKind.Command or RequestKind.OpenSession or RequestKind.CloseSession ? Refusal : null;
}
