using System.Collections.Concurrent;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Peers;
using ReplicatedState.Runtime.Tests.Node.Harness;
using ReplicatedState.Runtime.Transport;
using ReplicatedState.Runtime.Wire;

namespace ReplicatedState.Runtime.Tests.Node;

public sealed class PeerTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    [Fact]
    public void A_renewed_stream_is_no_reconnect()
    {
        TestCluster cluster = TestCluster.Formed(2);
        Peer peer = cluster.Nodes[0].Running!.RunningParts.Peers.All[0];
        (Greeting greeting, long before) = (peer.Greeting!, peer.Reconnects);

        peer.IsUp(greeting);
        Assert.Equal(before, peer.Reconnects);

        peer.IsDown(nowMs: 0);
        peer.IsUp(greeting);
        Assert.Equal(before + 1, peer.Reconnects);
    }

    [Fact]
    public async Task A_heartbeat_does_not_wait_while_another_lane_writes()
    {
        using var peer = new Peer("n2", "n2:1", new RaftId(2), nowMs: 0);
        var link = new IndependentLink();
        peer.Attach(link);
        Task snapshot = await BeginSnapshotAsync(peer, link);

        try
        {
            await OnThread(() => peer.TrySend(Lane.Control, FrameBuffer.Rent())).WaitAsync(Patience);
        }
        finally
        {
            link.Released.SetResult();
        }

        await snapshot;
        Assert.Equal(["Control", "Snapshot"], link.Ended);
    }

    [Fact]
    public async Task A_link_of_another_transport_gets_one_call_at_a_time()
    {
        using var peer = new Peer("n2", "n2:1", new RaftId(2), nowMs: 0);
        var link = new HoldingLink();

        await AssertWaitsAsync(peer, link, () => peer.TrySend(Lane.Control, FrameBuffer.Rent()));

        Assert.Equal(["Snapshot", "Control"], link.Ended);
    }

    [Fact]
    public async Task A_link_is_disposed_after_the_sends_that_are_under_way()
    {
        using var peer = new Peer("n2", "n2:1", new RaftId(2), nowMs: 0);
        var link = new IndependentLink();

        await AssertWaitsAsync(peer, link, peer.Dispose);

        Assert.False(peer.TrySend(Lane.Bulk, FrameBuffer.Rent()));
        Assert.Equal(["Snapshot", "Dispose"], link.Ended);
    }

    private static async Task AssertWaitsAsync(Peer peer, HoldingLink link, Action call)
    {
        peer.Attach(link);
        Task snapshot = await BeginSnapshotAsync(peer, link);
        Task waiting = OnThread(call);
        await Task.Delay(100);
        bool hasWaited = !waiting.IsCompleted;
        link.Released.SetResult();
        await Task.WhenAll(snapshot, waiting);
        Assert.True(hasWaited);
    }

    private static async Task<Task> BeginSnapshotAsync(Peer peer, HoldingLink link)
    {
        Task snapshot = OnThread(() => peer.TrySend(Lane.Snapshot, FrameBuffer.Rent()));
        await link.Holds.Task.WaitAsync(Patience);
        return snapshot;
    }

    private static Task OnThread(Action action) =>
        Task.Factory.StartNew(action, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    /// <summary>Holds the thread that sends on the snapshot lane.</summary>
    private class HoldingLink : IPeerLink
    {
        public TaskCompletionSource Holds { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource Released { get; } = new();

        public ConcurrentQueue<string> Ended { get; } = [];

        public string Address => "n2:1";

        public bool TrySend(Lane lane, FrameBuffer frame)
        {
            frame.Dispose();
            if (lane == Lane.Snapshot)
            {
                Holds.SetResult();
                Released.Task.Wait();
            }

            Ended.Enqueue(lane.ToString());
            return true;
        }

        public void Dispose() => Ended.Enqueue(nameof(Dispose));
    }

    private sealed class IndependentLink : HoldingLink, IIndependentLanes;
}
