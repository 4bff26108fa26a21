using System.Runtime.CompilerServices;
using ReplicatedState.Client.Tests.Scripted;

namespace ReplicatedState.Client.Tests.Calls;

/// <summary>All clients of a process share the objects of their calls. Scripted calls end at once, on the test's thread.</summary>
public sealed class PooledCallTests
{
    [Fact]
    public async Task A_call_object_serves_another_client_with_that_clients_machine_and_limits()
    {
        var refusing = new ScriptedCluster(_ => Reply.Of(ReplyStatus.NoLeader));
        await using var first = new TestClient(new ScriptedCluster(_ => Reply.Ok()));
        await using var second = new TestClient(refusing, options => (options.Machine, options.Resilience.MaxRetries) = ("other", 0));
        await first.CommandAsync("x");
        await first.QueryAsync("q");

        Assert.True(second.CommandAsync("x").IsFaulted && second.QueryAsync("q").IsFaulted);
        Assert.Equal(["other", "other", "other"], refusing.Log.Select(sent => sent.Machine));
    }

    [Fact]
    public void Pooled_calls_dont_keep_their_client_alive()
    {
        WeakReference cluster = CallAndDispose();

        GC.Collect();

        Assert.False(cluster.IsAlive);
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static WeakReference CallAndDispose()
    {
        var cluster = new ScriptedCluster(_ => Reply.Ok());
        var client = new TestClient(cluster);
        Assert.True(client.CommandAsync("x").IsCompletedSuccessfully && client.QueryAsync("q").IsCompletedSuccessfully);
        client.Client.Dispose();
        return new WeakReference(cluster);
    }
}
