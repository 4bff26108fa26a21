using Microsoft.IdentityModel.Protocols;
using Microsoft.IdentityModel.Protocols.OpenIdConnect;
using Microsoft.IdentityModel.Tokens;

namespace ReplicatedState.AspNetCore.Security;

/// <summary>The name and keys of the issuer of tokens, from its OpenID document. Safe for concurrent use.</summary>
internal sealed class TokenIssuer
{
    public const string TooLate = "It didn't answer in time.";
    private static readonly TimeSpan FetchTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan RefreshTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);
    private static readonly HttpClient Http =
        new(new SocketsHttpHandler { PooledConnectionLifetime = TimeSpan.FromMinutes(1) }) { Timeout = FetchTimeout };

    private readonly Lock _gate = new();
    private readonly IssuerReader _reader = new();
    private Task? _refresh;
    private long _refreshedAt;
    private Task _retry = Task.CompletedTask;
    private volatile bool _hasDocument;

    public TokenIssuer(string authority)
    {
        string address = $"{authority.TrimEnd('/')}/.well-known/openid-configuration";
        Documents = new ConfigurationManager<OpenIdConnectConfiguration>(
            address,
            _reader,
            new HttpDocumentRetriever(Http) { RequireHttps = !new Uri(address).IsLoopback })
        {
            // By default, a key that the issuer has withdrawn stays valid for up to 13 hours.
            UseLastKnownGoodConfiguration = false,
            AutomaticRefreshInterval = TimeSpan.FromMinutes(5),
            RefreshInterval = TimeSpan.FromSeconds(30),
        };
    }

    public BaseConfigurationManager Documents { get; }

    /// <summary>Whether the issuer has answered once. The library keeps the last document.</summary>
    public bool HasDocument => _hasDocument;

    /// <inheritdoc cref="IssuerReader.Problem"/>
    public string? Problem => _reader.Problem;

    /// <summary>Returns the document, or why there is none. The library would hide that, and validate tokens without keys.</summary>
    public ValueTask<(BaseConfiguration? Document, string Problem)> FetchAsync()
    {
        if (_hasDocument || Problem is not { } problem)
            return AskLibraryAsync();

        // After a failure no caller waits, because the issuer may hang, and another node may have keys.
        lock (_gate)
        {
            if (_retry.IsCompleted)
                _retry = AskLibraryAsync().AsTask();
        }

        return new((null, problem));
    }

    /// <summary>
    /// After an unknown key, the library reads the document again in the background, at most once in its interval. This waits for that.
    /// </summary>
    public Task WaitForRefreshAsync(BaseConfiguration before)
    {
        lock (_gate)
        {
            if (_refresh is null || TimeProvider.System.GetElapsedTime(_refreshedAt) > Documents.RefreshInterval)
                (_refreshedAt, _refresh) = (TimeProvider.System.GetTimestamp(), PollAsync(before));
            return _refresh;
        }
    }

    private async ValueTask<(BaseConfiguration?, string)> AskLibraryAsync()
    {
        using var timeout = new CancellationTokenSource(FetchTimeout, TimeProvider.System);
        try
        {
            // The library cancels only the wait for another caller's fetch.
            BaseConfiguration document =
                await Documents.GetBaseConfigurationAsync(timeout.Token).WaitAsync(timeout.Token).ConfigureAwait(false);
            _hasDocument = true;
            return (document, "");
        }
        catch (Exception e) when (e is InvalidOperationException or OperationCanceledException)
        {
            return (null, timeout.IsCancellationRequested ? TooLate : e.GetBaseException().Message);
        }
    }

    private async Task PollAsync(BaseConfiguration before)
    {
        for (TimeSpan waited = TimeSpan.Zero; waited < RefreshTimeout; waited += PollInterval)
        {
            if ((await FetchAsync().ConfigureAwait(false)).Document != before)
                return;
            await Task.Delay(PollInterval, TimeProvider.System).ConfigureAwait(false);
        }
    }
}
