using System.Net.Sockets;
using ReplicatedState.Client;
using ReplicatedState.Transport.Tests.Hosts;

namespace ReplicatedState.Transport.Tests.Clients;

/// <summary>A client whose tokens come from a service that can fail.</summary>
public sealed class TokenProviderTests
{
    [Fact]
    public async Task A_call_succeeds_once_the_token_provider_recovers()
    {
        int asked = 0;
        await using NodeHost host = await NodeHost.StartAsync(ScriptedNode.Echo());
        ReplicatedStateClientOptions options = OptionsOf(host, _ => ++asked <= 2 ? throw new HttpRequestException("503") : new("token"));
        await using var client = new ReplicatedStateClient(options);

        using ReplyBuffer reply = await client.Machine().CommandAsync(Call.Of("x"), default);

        Assert.Equal("x"u8.ToArray(), reply.Bytes.ToArray());
    }

    [Fact]
    public async Task A_network_error_of_the_token_provider_is_not_reported_as_the_nodes()
    {
        var refused = new HttpRequestException("No identity service.", new SocketException((int)SocketError.ConnectionRefused));

        string message = await FailureOfAsync(_ => ValueTask.FromException<string>(refused), TimeSpan.FromMinutes(1));

        Assert.EndsWith("Security.TokenProvider threw HttpRequestException: No identity service.", message);
    }

    [Fact]
    public async Task A_token_provider_that_never_returns_is_given_up()
    {
        string message = await FailureOfAsync(_ => new(new TaskCompletionSource<string>().Task), TimeSpan.FromMilliseconds(50));

        Assert.EndsWith("Security.TokenProvider returned no token within ConnectTimeout", message);
    }

    [Fact]
    public async Task A_token_provider_that_blocks_does_not_block_the_caller()
    {
        var released = new TaskCompletionSource();
        bool hasReturned = false;

        string message = await FailureOfAsync(_ => new(Block()), TimeSpan.FromMilliseconds(50));

        Assert.False(hasReturned);
        released.SetResult();
        Assert.EndsWith("Security.TokenProvider returned no token within ConnectTimeout", message);

        string Block()
        {
            SpinWait.SpinUntil(() => released.Task.IsCompleted, Wait.Limit);
            hasReturned = true;
            return "late";
        }
    }

    private static async Task<string> FailureOfAsync(Func<CancellationToken, ValueTask<string>> provider, TimeSpan connectTimeout)
    {
        await using NodeHost host = await NodeHost.StartAsync(ScriptedNode.Echo());
        ReplicatedStateClientOptions options = OptionsOf(host, provider);
        options.ConnectTimeout = connectTimeout;
        options.Resilience.EnableRetry = false;
        await using var client = new ReplicatedStateClient(options);
        Task call = client.Machine().CommandAsync(Call.Of("x"), default).AsTask();
        return (await Assert.ThrowsAsync<ClusterUnreachableException>(() => call)).Message;
    }

    private static ReplicatedStateClientOptions OptionsOf(NodeHost host, Func<CancellationToken, ValueTask<string>> provider) =>
        new() { Machine = "bank", Endpoints = { host.Address }, Security = { TokenProvider = provider } };
}
