using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Time.Testing;
using ReplicatedState.Client.Connections;

namespace ReplicatedState.Client.Tests.Grpc;

/// <summary>Name servers that are slow or down.</summary>
public sealed class HostLookupTests
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(5);
    private static readonly IPAddress[] Old = [IPAddress.Parse("192.0.2.1")];
    private static readonly IPAddress[] New = [IPAddress.Parse("192.0.2.2")];
    private readonly FakeTimeProvider _time = new();
    private readonly List<TaskCompletionSource<IPAddress[]>> _questions = [];
    private readonly HostLookup _lookup;

    public HostLookupTests() => _lookup = new HostLookup(
        (_, _) =>
        {
            _questions.Add(new TaskCompletionSource<IPAddress[]>());
            return _questions[^1].Task;
        },
        _time);

    [Fact]
    public async Task A_quick_answer_replaces_the_last_one()
    {
        await LearnAsync(Old);
        await LearnAsync(New);
    }

    [Fact]
    public async Task An_answer_that_comes_after_the_timeout_serves_the_next_attempt()
    {
        Task<IPAddress[]> first = ResolveAsync();
        _time.Advance(ConnectTimeout - TimeSpan.FromMilliseconds(100));
        SocketException failure = await Assert.ThrowsAsync<SocketException>(() => first);
        Assert.Equal("the host name is unknown, because no name server answered in time", ConnectionFailure.Reason(failure));
        await Task.Run(() => _questions[0].SetResult(Old)); // outside the test's context, the look-up ends at once

        Task<IPAddress[]> second = ResolveAsync();
        _time.Advance(HostLookup.Patience);

        Assert.Equal(Old, await second);
    }

    [Fact]
    public async Task Callers_share_a_slow_lookup_and_wait_for_it_only_once()
    {
        await LearnAsync(Old);
        Task<IPAddress[]> first = ResolveAsync();
        _time.Advance(HostLookup.Patience);

        Assert.Equal(Old, await first);
        Assert.Equal(Old, await ResolveAsync());
        Assert.Equal(2, _questions.Count);
    }

    [Fact]
    public async Task The_last_answer_outlasts_an_outage_but_not_the_name()
    {
        await LearnAsync(Old);

        Assert.Equal(Old, await FailAsync(SocketError.TryAgain));
        await Assert.ThrowsAsync<SocketException>(() => FailAsync(SocketError.HostNotFound));
        await Assert.ThrowsAsync<SocketException>(() => FailAsync(SocketError.TryAgain));
    }

    private Task<IPAddress[]> ResolveAsync() => _lookup.ResolveAsync("node", ConnectTimeout, default).WaitAsync(Limit);

    private async Task LearnAsync(IPAddress[] addresses)
    {
        Task<IPAddress[]> answer = ResolveAsync();
        _questions[^1].SetResult(addresses);
        Assert.Equal(addresses, await answer);
    }

    private Task<IPAddress[]> FailAsync(SocketError error)
    {
        Task<IPAddress[]> answer = ResolveAsync();
        _questions[^1].SetException(new SocketException((int)error));
        return answer;
    }
}
