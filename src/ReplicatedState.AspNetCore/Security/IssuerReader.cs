using Microsoft.IdentityModel.Protocols;
using Microsoft.IdentityModel.Protocols.OpenIdConnect;

namespace ReplicatedState.AspNetCore.Security;

/// <summary>
/// Reads the issuer's document for the library, and remembers a failure. The library would hide it while it has former keys, and try again
/// for each caller. Safe for concurrent use.
/// </summary>
internal sealed class IssuerReader : IConfigurationRetriever<OpenIdConnectConfiguration>
{
    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(1);
    private volatile Tuple<string, long>? _failure;

    /// <summary>Why the last read has failed; null if it hasn't.</summary>
    public string? Problem => _failure?.Item1;

    /// <inheritdoc/>
    public async Task<OpenIdConnectConfiguration> GetConfigurationAsync(
        string address, IDocumentRetriever retriever, CancellationToken cancel)
    {
        if (_failure is var (problem, at) && TimeProvider.System.GetElapsedTime(at) < RetryPause)
            throw new IOException(problem);
        try
        {
            OpenIdConnectConfiguration document =
                await OpenIdConnectConfigurationRetriever.GetAsync(address, retriever, cancel).ConfigureAwait(false);
            _failure = null;
            return document;
        }
        catch (Exception failure)
        {
            bool isLate = failure.InnerException is OperationCanceledException;
            _failure = new(isLate ? TokenIssuer.TooLate : failure.GetBaseException().Message, TimeProvider.System.GetTimestamp());
            throw;
        }
    }
}
