using ReplicatedState.Consensus.Tests.Harness;

namespace ReplicatedState.Consensus.Tests.Traps;

public sealed class ReplicationTraps(ITestOutputHelper output) : TrapTests(output)
{
    [Fact, Trap("E10")]
    public void A_duplicate_rejection_of_an_append_is_handled_once()
    {
        (TestCluster cluster, TestNode leader) = WithLogsOfManyTerms();
        Message refusal = default;
        cluster.Drop = m =>
        {
            if (m is { Kind: MessageKind.AppendResponse, Reject: true } && m.From == Id(3))
                refusal = m;
            return m.Kind == MessageKind.AppendResponse;
        };
        cluster.Tick();
        Assert.Equal(Id(3), refusal.From);
        leader.Step(refusal);
        ulong next = leader.Core.ProgressOf(Id(3))!.Value.Next;
        Assert.Single(cluster.TakeMessages());
        leader.Step(refusal);
        Assert.Equal(next, leader.Core.ProgressOf(Id(3))!.Value.Next);
        Assert.Empty(leader.Outbox);
    }

    [Fact, Trap("E10")]
    public void Diverged_logs_take_one_rejection_per_term_and_not_per_entry()
    {
        (TestCluster cluster, TestNode leader) = WithLogsOfManyTerms();
        int refusals = 0;
        cluster.Drop = m =>
        {
            refusals += m is { Kind: MessageKind.AppendResponse, Reject: true } && m.From == Id(3) ? 1 : 0;
            return false;
        };
        cluster.Tick(5);
        Assert.Equal(leader.Status.Last, cluster[3].Status.Last);
        Assert.InRange(refusals, 2, 3);
    }

    [Fact, Trap("27")]
    public void A_probed_member_gets_a_snapshot_when_the_log_was_compacted_meanwhile()
    {
        TestCluster cluster = Plain();
        TestNode leader = cluster.Elect(1);
        cluster.Isolate(3);
        for (int i = 0; i < 5; i++)
            leader.Propose($"c{i}");
        cluster.Settle();
        leader.Core.ReportUnreachable(Id(3)); // the streamed entries are lost, so the leader probes its log
        leader.Pump();
        PeerProgress probed = leader.Core.ProgressOf(Id(3))!.Value;
        Assert.Equal((ProgressState.Probe, probed.Match + 1), (probed.State, probed.Next));
        leader.Log.CompactTo(leader.AppliedIndex, cluster.Configuration, 1);
        leader.Core.OnCompacted();
        cluster.Heal();
        cluster.Tick(2);
        Assert.Equal(Id(3), Assert.Single(leader.SnapshotNeeds).Follower);
        Assert.Equal(ProgressState.Snapshot, leader.Core.ProgressOf(Id(3))!.Value.State);
        Assert.True(leader.IsLeader);
    }

    [Fact, Trap("N2")]
    public void A_leader_whose_whole_log_is_compacted_keeps_replicating()
    {
        TestCluster cluster = Default();
        TestNode leader = cluster.Elect(1);
        leader.Propose("before");
        cluster.Tick(2);
        foreach (TestNode node in cluster.Nodes)
        {
            node.Log.CompactTo(node.AppliedIndex, cluster.Configuration, 1);
            node.Core.OnCompacted();
            Assert.Equal(node.Status.Last.Index + 1, node.Status.FirstIndex);
        }

        cluster.Tick(50);
        Assert.True(leader.IsLeader);
        leader.Propose("after");
        cluster.Tick(2);
        Assert.All(cluster.Nodes, node => Assert.Equal(["before", "after"], node.Applied));
        Assert.Empty(leader.SnapshotNeeds);
    }

    [Fact, Trap("17", "CommitOldTermByCount")]
    public void Entries_of_an_earlier_term_are_not_committed_by_counting_replicas() => Play(() =>
    {
        // Raft, figure 8, up to (c): an entry of term 2 is copied to a majority by the leader of a later term that has committed nothing of
        // its own.
        var cluster = new TestCluster(5, config => config with { PreVote = false, CheckQuorum = false, AppendEntriesMax = 1 });
        cluster.Elect(1);
        cluster.Drop = m => m.To.Value is 3 or 4 or 5 || m.From.Value is 3 or 4 or 5;
        ulong index = cluster[1].Propose("old").FirstIndex; // reaches 2
        cluster.Settle();
        cluster[1].Crash();
        cluster.Drop = m => m.From.Value is 1 or 2 || m.To.Value is 1 or 2 || m.Kind == MessageKind.Append;
        cluster.Elect(5); // with the votes of 3 and 4; what it appends reaches nobody
        cluster.Drop = m => m.From.Value == 5 || m.To.Value == 5;
        while (cluster[1].Status.HardState.Term <= cluster[5].Status.HardState.Term)
        {
            cluster[1].Core.Campaign();
            cluster[1].Pump();
        }

        ulong term = cluster[1].Status.HardState.Term;
        cluster.Drop = m => m.From.Value == 5 || m.To.Value == 5 || IsOwnEntryThatFits(cluster, m, term);
        cluster.Settle();
        cluster.Tick(3);
        Assert.True(cluster[1].IsLeader);
        Assert.Equal(2UL, cluster[3].Log.TermAt(index)); // the old entry did reach a majority
        Assert.True(cluster[1].Status.HardState.Commit < index, "the old entry is not committed by its copies");
    });

    [Fact, Trap("18", "ShortAppendTruncates")]
    [Trap("S2")]
    public void A_late_and_shorter_append_truncates_nothing() => Play(() =>
    {
        TestNode follower = Plain()[3];
        Message late = Append(from: 1, to: 3, term: 2, after: new LogPosition(1, 1), commit: 1, new LogPosition(2, 2));
        follower.Step(late);
        follower.Step(
            Append(from: 1, to: 3, term: 2, after: new LogPosition(2, 2), commit: 1, new LogPosition(3, 2), new LogPosition(4, 2)));
        follower.Step(late);
        Assert.Equal(new LogPosition(4, 2), follower.Status.Last);
    });

    [Fact, Trap("22", "StaleAckCounted")]
    public void An_acknowledgement_of_an_earlier_term_does_not_count() => Play(() =>
    {
        TestCluster cluster = Plain();
        cluster.Elect(1).Crash();
        cluster.Drop = m => m.Kind == MessageKind.Append;
        TestNode leader = cluster.Elect(1);
        LogPosition own = leader.Status.Last;
        // In the earlier term, node 2 acknowledged another entry at this index.
        leader.Step(new Message
        {
            Kind = MessageKind.AppendResponse,
            From = Id(2),
            To = Id(1),
            Term = own.Term - 1,
            Log = new LogPosition(own.Index, 0)
        });
        Assert.True(leader.Status.HardState.Commit < own.Index, "the leader alone has its entry");
    });

    [Fact, Trap("22", "LateAckRewindsMatch")]
    [Trap("21")]
    public void A_late_acknowledgement_does_not_move_the_match_index_back() => Play(() =>
    {
        TestCluster cluster = Plain();
        TestNode leader = cluster.Elect(1);
        leader.Propose("x");
        cluster.Settle();
        ulong last = leader.Status.Last.Index;
        leader.Step(new Message
        {
            Kind = MessageKind.AppendResponse,
            From = Id(2),
            To = Id(1),
            Term = leader.Status.HardState.Term,
            Log = new LogPosition(last - 1, 0)
        });
        Assert.Equal(last, leader.Core.ProgressOf(Id(2))!.Value.Match);
    });

    [Fact, Trap("23", "HeartbeatCommitUncapped")]
    public void A_heartbeat_commits_no_more_than_the_follower_is_known_to_have() => Play(() =>
    {
        TestCluster cluster = Plain();
        TestNode leader = cluster.Elect(1);
        cluster.Drop = m => m.To == Id(3) && m.Kind == MessageKind.Append;
        leader.Propose("x");
        cluster.Settle();
        cluster.Tick(2);
        Assert.True(cluster[3].Status.HardState.Commit < leader.Status.HardState.Commit);
    });

    [Fact, Trap("24", "UnsortedMatches")]
    public void An_entry_on_one_of_three_disks_is_not_committed() => Play(EntryOnOneFollowerAndNotOnTheLeadersDisk);

    [Fact, Trap("26", "CompactedPositionRefused")]
    public void An_append_below_the_compacted_index_is_acknowledged_and_changes_nothing() => Play(() =>
    {
        TestCluster cluster = Plain();
        TestNode leader = cluster.Elect(1);
        leader.Propose("first");
        Message late = cluster.TakeMessages().Single(m => m.To == Id(2) && m.Entries.Length > 0);
        cluster.Deliver(late);
        for (int i = 0; i < 5; i++)
            leader.Propose($"c{i}");
        cluster.Settle();
        cluster.Tick(2);
        TestNode follower = cluster[2];
        follower.Log.CompactTo(follower.AppliedIndex, cluster.Configuration, 1);
        follower.Core.OnCompacted();
        LogPosition last = follower.Status.Last;
        follower.Step(late);
        Assert.Equal(follower.Status.HardState.Commit, Assert.Single(follower.Outbox, IsAcknowledgement).Log.Index);
        Assert.Equal(last, follower.Status.Last);
    });

    [Fact, Trap("28", "EmptyAppendUnchecked")]
    public void An_append_without_entries_is_checked_for_conflicts() => Play(() =>
    {
        TestNode follower = Plain()[3];
        follower.Step(Append(from: 1, to: 3, term: 2, after: new LogPosition(1, 1), commit: 1, new LogPosition(2, 2)));
        follower.Outbox.Clear();
        follower.Step(Append(from: 2, to: 3, term: 3, after: new LogPosition(2, 3), commit: 1));
        Assert.True(Assert.Single(follower.Outbox, m => m.Kind == MessageKind.AppendResponse).Reject);
    });

    [Fact, Trap("29", "CommitBeyondVerified")]
    [Trap("S1")]
    public void A_follower_commits_no_more_than_its_leader_has_verified() => Play(() =>
    {
        TestNode follower = Plain()[3];
        follower.Step(Append(from: 1, to: 3, term: 2, after: new LogPosition(1, 1), commit: 1, new LogPosition(2, 2)));
        // The leader of term 3 has committed its own entry at index 2, and this follower has a different one.
        follower.Step(Append(from: 2, to: 3, term: 3, after: new LogPosition(1, 1), commit: 2));
        Assert.Equal(1UL, follower.Status.HardState.Commit);
    });

    [Fact, Trap("30", "WindowNeverReopens")]
    public void The_window_reopens_after_lost_appends() => Play(() =>
    {
        var cluster = new TestCluster(3, config => config with { InflightMessagesMax = 2 });
        TestNode leader = cluster.Elect(1);
        leader.Propose("streaming");
        cluster.Settle();
        cluster.Drop = m => m.Kind == MessageKind.Append;
        for (int i = 0; i < 5; i++)
            leader.Propose($"lost{i}");
        cluster.Settle();
        cluster.Heal();
        cluster.Tick(5);
        Assert.Equal(0, leader.Core.ProgressOf(Id(2))!.Value.InflightMessages);
        leader.Propose("after");
        cluster.Tick(5);
        Assert.All(cluster.Nodes, node => Assert.Contains("after", node.Applied));
    });

    [Fact, Trap("31", "LostProbeNeverRepeated")]
    public void A_member_whose_probe_was_lost_is_probed_again_in_an_idle_cluster() => Play(() =>
    {
        TestCluster cluster = Default();
        cluster.Drop = m => m.To == Id(3) && m.Kind == MessageKind.Append;
        TestNode leader = cluster.Elect(1);
        cluster.Heal();
        cluster.Tick(5);
        Assert.Equal(leader.Status.Last, cluster[3].Status.Last);
    });

    [Fact, Trap("32", "UncommittedBytesLeak")]
    public void Overwritten_proposals_do_not_count_as_uncommitted_bytes() => Play(() =>
    {
        TestCluster cluster = Default();
        TestNode leader = cluster.Elect(1);
        cluster.Isolate(1);
        leader.Propose("lost");
        cluster.TakeMessages();
        cluster.ElectAfter(2, ticks: 12);
        cluster.Heal();
        cluster.Tick(5);
        Assert.Equal(cluster[2].Status.Last, leader.Status.Last);
        Assert.Equal(0, leader.Status.UncommittedBytes);
    });

    [Fact, Trap("33", "CommitRegresses")]
    public void A_late_message_does_not_move_the_commit_index_back() => Play(() =>
    {
        TestCluster cluster = Default();
        TestNode leader = cluster.Elect(1);
        cluster.Tick();
        ulong commit = cluster[2].Status.HardState.Commit;
        cluster[2].Step(new Message
        {
            Kind = MessageKind.Heartbeat,
            From = Id(1),
            To = Id(2),
            Term = leader.Status.HardState.Term,
            Commit = commit - 1
        });
        Assert.Equal(commit, cluster[2].Status.HardState.Commit);
    });

    [Fact, Trap("25", "OwnEntryCountsBeforeDurable")]
    public void A_leader_does_not_count_its_own_entry_before_its_disk_has_it() => Play(EntryOnOneFollowerAndNotOnTheLeadersDisk);

    [Fact, Trap("S8", "OwnDiskCommitsNothing")]
    [Trap("15")]
    public void A_single_voter_commits_by_its_own_disk_alone() => Play(() =>
    {
        TestNode alone = Default(nodes: 1).Elect(1);
        alone.Propose("x");
        Assert.Contains("x", alone.Applied);
    });

    private static void EntryOnOneFollowerAndNotOnTheLeadersDisk()
    {
        TestCluster cluster = Plain();
        TestNode leader = cluster.Elect(1);
        ulong commit = leader.Status.HardState.Commit;
        leader.DiskIsSlow = true;
        cluster.Drop = m => m.To == Id(3);
        leader.Propose("x");
        cluster.Settle();
        Assert.Equal(commit, leader.Status.HardState.Commit);
        leader.Sync();
        Assert.Equal(commit + 1, leader.Status.HardState.Commit);
    }

    private static bool IsOwnEntryThatFits(TestCluster cluster, Message m, ulong term) =>
        m.Kind == MessageKind.Append
        && m.Entries.Length > 0
        && m.Entries.Span[0].Term == term
        && cluster[(int)m.To.Value].Status.Last.Index >= m.Log.Index;

    /// <summary>3 and 1 have led in turn, three times each, with seven entries a term that reached nobody; now 1 leads.</summary>
    private static (TestCluster Cluster, TestNode Leader) WithLogsOfManyTerms()
    {
        TestCluster cluster = Plain();
        cluster.Drop = m => m.Kind == MessageKind.Append;
        for (int turn = 0; turn < 6; turn++)
        {
            TestNode leader = cluster.Elect(turn % 2 == 0 ? 3 : 1);
            for (int entry = 0; entry < 6; entry++)
                leader.Propose($"{turn} {entry}");
            cluster.Settle();
        }

        cluster.Heal();
        return (cluster, cluster[1]);
    }
}
