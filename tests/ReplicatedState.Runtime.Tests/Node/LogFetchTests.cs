using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Groups;
using ReplicatedState.Runtime.Persistence;
using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;

namespace ReplicatedState.Runtime.Tests.Node;

/// <summary>Entries that have left the log cache are read beside the shard.</summary>
public sealed class LogFetchTests : IDisposable
{
    private readonly KeptLogStore _store = new();
    private readonly List<LogFetch> _fetches = [];

    public void Dispose() => _store.Dispose();

    [Fact]
    public void While_a_read_for_a_lagging_follower_hangs_the_leader_keeps_its_term_and_commits()
    {
        TestCluster cluster = TestCluster.Formed(3, raft: TestCluster.Raft with { LogCacheSize = 64 });
        (TestNode leader, TestNode straggler) = (cluster.Leader, cluster.Nodes.First(node => !node.Leads()));
        ulong term = leader.Group()!.Term;
        straggler.Kill();
        Add(cluster, 200);
        leader.Actors.Hold(name => name == "log fetcher");
        straggler.Start();
        cluster.RunFor(2000);
        Add(cluster, 1);
        Assert.InRange(straggler.Group()!.LastIndex, 1UL, 100UL);
        Assert.Equal((term, leader.Name), (straggler.Group()!.Term, straggler.Group()!.LeaderName));
        leader.Actors.Release();
        cluster.AssertReplicasBecomeEqual();
        Assert.Equal(0, straggler.Group()!.SnapshotsInstalled);
    }

    [Fact]
    public void A_restarted_node_replays_its_log_only_through_the_fetcher()
    {
        TestCluster cluster = TestCluster.Formed(1);
        TestNode node = cluster.Leader;
        Add(cluster, 1500);
        node.Kill();
        node.Actors.Hold(name => name == "log fetcher");
        node.Start();
        cluster.RunFor(500);
        Assert.Equal([(RaftRole.Leader, 0UL)], node.Running!.Status.Groups.Select(group => (group.Role, group.Applied)));
        node.Actors.Release();
        cluster.RunUntil(() => node.Group() is { Applied: > 1500 });
    }

    [Fact]
    public void A_burst_larger_than_the_cache_is_replicated_and_applied_without_reading_the_store()
    {
        TestCluster cluster = TestCluster.Formed(3, raft: TestCluster.Raft with { LogCacheSize = 64 });
        foreach (TestNode node in cluster.Nodes)
            node.Actors.Hold(name => name == "log fetcher");
        TestCall[] burst = [.. Enumerable.Range(0, 500).Select(_ => cluster.Leader.Command(Tally.Add("a", 1)))];
        cluster.RunUntil(() => burst.All(call => call.IsComplete));
        Assert.All(burst, call => Assert.Equal(ReplyStatus.Ok, call.Status));
    }

    [Theory]
    [InlineData(1000, 64)]
    [InlineData(900, 100)]
    [InlineData(0, 8 * 64)]
    public void Unapplied_entries_stay_in_memory_up_to_eight_times_the_size_of_the_cache(ulong applied, int cached)
    {
        GroupLog log = Open(1);
        Persist burst = EntriesFrom(2, [.. Enumerable.Repeat(1UL, 999)]);
        log.Take(burst);
        log.OnWritten(burst.Token, 1000);
        log.Trim(applied, isTight: false);
        Assert.Equal(cached, log.CachedEntries);
    }

    [Fact]
    public void A_shrunk_cache_keeps_its_entries_and_drops_a_fetch_that_nobody_has_finished()
    {
        GroupLog log = Open(1, 1);
        Persist burst = EntriesFrom(3, [.. Enumerable.Repeat(1UL, 1048)]);
        log.Take(burst);
        _store.Write(default, burst);
        log.OnWritten(burst.Token, 1050);
        log.Trim(applied: 1050, isTight: false);
        log.Prefetch(1);
        _fetches[0].Run(_store, 1 << 20);
        log.OnFetched(_fetches[0]);
        Assert.True(log.Prefetch(1));

        log.TrimExcess();

        var entries = new Entry[64];
        Assert.Equal(64, log.Read(987, entries, long.MaxValue));
        Assert.Equal(Enumerable.Range(987, 64), entries.Select(entry => (int)entry.Index));
        Assert.False(log.Prefetch(1));
    }

    [Theory]
    [InlineData(0, true)]
    [InlineData(2, true)]
    [InlineData(3, false)]
    public void A_fetch_that_was_read_to_its_end_stays_until_it_is_applied(ulong applied, bool stays)
    {
        GroupLog log = Open(1, 1, 1);
        log.Prefetch(1);
        _fetches[0].Run(_store, 1 << 20);
        log.OnFetched(_fetches[0]);
        Assert.Equal(3, log.Read(1, new Entry[3], long.MaxValue));

        log.Trim(applied, isTight: false);

        Assert.Equal(stays, log.Prefetch(3));
    }

    [Fact]
    public void A_fetch_that_a_truncation_overtakes_never_shows_the_old_entries()
    {
        GroupLog log = Open(1, 1, 1);
        Assert.False(log.Prefetch(2));
        _fetches[0].Run(_store, 1 << 20);
        Persist overwrite = EntriesFrom(2, 2, 2);
        log.Take(overwrite);
        _store.Write(default, overwrite);
        log.OnWritten(overwrite.Token, 3);
        log.Trim(applied: 0, isTight: true);
        Assert.False(log.Prefetch(2));
        _fetches[1].Run(_store, 1 << 20);
        _fetches.ForEach(log.OnFetched);
        _store.FailsOnRead = true;
        var entries = new Entry[2];
        Assert.Equal(2, log.Read(2, entries, long.MaxValue));
        Assert.Equal([2UL, 2UL], entries.Select(entry => entry.Term));
    }

    [Fact]
    public void A_failed_fetch_counts_only_if_its_entries_were_not_compacted_meanwhile()
    {
        GroupLog log = Open(1, 1, 1);
        Assert.False(log.Prefetch(2) || log.Prefetch(2) || log.Prefetch(3));
        log.SetSnapshot(SnapshotMeta.None with { Index = 2, Term = 1 });
        log.Compact(new LogPosition(2, 1));
        _store.FailsOnRead = true;
        _fetches.ForEach(fetch => fetch.Run(_store, 1 << 20));
        log.OnFetched(_fetches[0]);
        Assert.Throws<LogReadException>(() => log.OnFetched(_fetches[1]));
    }

    [Fact]
    public void The_terms_of_a_stored_log_are_known_without_its_entries()
    {
        ulong[] terms = [1, 2, 2, 2, 2, 2, 4, 5, 5, 9];
        GroupLog log = Open(terms);
        _store.Write(default, EntriesFrom(1, 10));
        Assert.Equal(terms, terms.Select((_, i) => log.TermAt((ulong)i + 1)));
    }

    private static Persist EntriesFrom(ulong from, params ulong[] terms) => Persist.OfFirstEntries(
        new HardState(terms[^1], default, 0),
        [.. terms.Select((term, i) => new Entry(from + (ulong)i, term, EntryKind.NoOp, 0, default))],
        from);

    private static void Add(TestCluster cluster, int commands)
    {
        for (int i = 0; i < commands; i++)
        {
            TestCall add = cluster.Leader.Command(Tally.Add("a", 1));
            cluster.RunUntil(() => add.IsComplete);
            Assert.Equal(ReplyStatus.Ok, add.Status);
        }
    }

    private GroupLog Open(params ulong[] terms)
    {
        _store.Write(default, EntriesFrom(1, terms));
        return new GroupLog(default, _store, _store.Load(default), 64, 1 << 20, _fetches.Add);
    }
}
