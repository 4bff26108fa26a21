using Grpc.Core;
using Microsoft.AspNetCore.Http;

namespace ReplicatedState.Transport;

/// <summary>The host's rules for who may open a stream. They are the same on every transport.</summary>
internal interface IStreamGuard
{
    /// <summary>Checks connection and caller, and adds what they prove to the request's features.</summary>
    /// <returns>The refusal; null if the request is admitted.</returns>
    ValueTask<Status?> CheckAsync(HttpContext request);

    /// <summary>Calls <paramref name="revoke"/> if an admitted caller loses its rights, until the result is disposed.</summary>
    IDisposable? Watch(HttpContext request, Action revoke);
}
