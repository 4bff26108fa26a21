using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;

namespace ReplicatedState.Runtime.Tests.Node;

public sealed class CallTests
{
    [Fact]
    public void A_command_without_a_quorum_ends_with_an_unknown_outcome_at_its_deadline()
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode leader = cluster.Leader;
        Isolate(cluster, leader);
        TestCall call = leader.Command(Tally.Add("a", 1), deadlineMs: cluster.Clock.MonotonicMs + 40);
        cluster.RunUntil(() => call.IsComplete, withinMs: 60);
        Assert.Equal(ReplyStatus.OutcomeUnknown, call.Status);
    }

    [Fact]
    public void A_leader_that_lost_its_quorum_ends_its_pending_calls()
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode leader = cluster.Leader;
        Isolate(cluster, leader);
        TestCall command = leader.Command(Tally.Add("a", 1));
        TestCall query = leader.Query(Tally.TotalOf("a"));
        cluster.RunUntil(() => command.IsComplete && query.IsComplete, withinMs: 1000);
        Assert.Equal(ReplyStatus.OutcomeUnknown, command.Status);
        Assert.Equal(ReplyStatus.NoLeader, query.Status);
        cluster.AssertAllCallsEnded();
    }

    [Fact]
    public void A_command_whose_entry_was_overwritten_is_reported_as_not_executed()
    {
        // Without check-quorum, the old leader still has pending calls when the new leader's entries arrive.
        TestCluster cluster = TestCluster.Formed(3, raft: TestCluster.Raft with { CheckQuorum = false, PreVote = false });
        TestNode old = cluster.Leader;
        Isolate(cluster, old);
        TestCall lost = old.Command(Tally.Add("a", 1));
        cluster.RunUntil(() => cluster.Nodes.Any(node => node != old && node.Leads()));
        TestNode leader = cluster.Nodes.Single(node => node != old && node.Leads());
        TestCall kept = leader.Command(Tally.Add("a", 10));
        cluster.RunUntil(() => kept.IsComplete);
        Assert.False(lost.IsComplete);
        cluster.Network.Heal();
        cluster.RunUntil(() => lost.IsComplete);
        Assert.Equal(ReplyStatus.NotLeader, lost.Status);
        Assert.Equal(leader.Name, lost.LeaderName);
        cluster.AssertReplicasBecomeEqual();
        TestCall total = leader.Query(Tally.TotalOf("a"));
        cluster.RunUntil(() => total.IsComplete);
        Assert.Equal(10, total.Number);
    }

    [Fact]
    public void Every_call_ends_when_the_node_stops()
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode leader = cluster.Leader;
        Isolate(cluster, leader);
        TestCall proposed = leader.Command(Tally.Add("a", 1));
        TestCall asked = leader.Query(Tally.TotalOf("a"));
        cluster.Scheduler.RunUntilIdle();
        TestCall waiting = leader.Command(Tally.Add("a", 2));
        ReplicatedNode node = leader.Running!;
        leader.Kill();
        Assert.Equal(ReplyStatus.OutcomeUnknown, proposed.Status);
        Assert.Equal(ReplyStatus.NodeStopped, asked.Status);
        Assert.Equal(ReplyStatus.NodeStopped, waiting.Status);
        var late = new TestCall { Kind = Requests.RequestKind.Query };
        node.Submit(late);
        Assert.Equal(ReplyStatus.NodeStopped, late.Status);
        cluster.AssertAllCallsEnded();
    }

    [Fact]
    public void Calls_beyond_the_limit_of_pending_calls_are_refused_at_once()
    {
        var cluster = new TestCluster(3);
        foreach (TestNode node in cluster.Nodes)
        {
            node.Options = node.Options with { PendingRequestsMax = 4 };
            node.Start();
        }

        cluster.RunUntil(() => cluster.IsSettled);
        TestCall[] calls = [.. Enumerable.Range(0, 6).Select(_ => cluster.Leader.Command(Tally.Add("a", 1)))];
        Assert.All(calls[4..], call => Assert.Equal(ReplyStatus.Overloaded, call.Status));
        cluster.RunUntil(() => calls.All(call => call.IsComplete));
        Assert.All(calls[..4], call => Assert.Equal(ReplyStatus.Ok, call.Status));
        TestCall after = cluster.Leader.Command(Tally.Add("a", 1));
        cluster.RunUntil(() => after.IsComplete);
        Assert.Equal(ReplyStatus.Ok, after.Status);
    }

    [Fact]
    public void Large_commands_beyond_the_limit_of_waiting_bytes_are_refused_at_once_and_other_calls_are_not()
    {
        var cluster = new TestCluster(1, raft: TestCluster.Raft with { BacklogBytes = 256 * 1024 });
        TestNode node = cluster.Nodes[0];
        node.Options = node.Options with { Transport = node.Options.Transport with { MaxMessageSize = 128 * 1024 } };
        node.Start();
        cluster.RunUntil(() => cluster.IsSettled);
        string key = new('x', 100 * 1024);
        byte[] large = Tally.Add(key, 1);

        // The second round shows that executed and refused calls have both freed their bytes.
        for (int round = 0; round < 2; round++)
        {
            TestCall[] calls = [.. Enumerable.Range(0, 7).Select(_ => node.Command(large)), node.Command(Tally.Add("a", 1))];

            Assert.Equal([5, 6], calls.Index().Where(static call => call.Item.IsComplete).Select(static call => call.Index));
            Assert.Equal((ReplyStatus.Overloaded, ReplyCodes.LeaderBusy), (calls[5].Status, calls[5].Code));
            TestCall query = node.Query(Tally.TotalOf(key));
            cluster.RunUntil(() => query.IsComplete && calls.All(static call => call.IsComplete));
            Assert.Equal(ReplyStatus.Ok, query.Status);
        }
    }

    [Fact]
    public void Invalid_commands_are_refused_with_a_reason_before_they_are_logged()
    {
        TestCluster cluster = TestCluster.Formed(1);
        TestNode node = cluster.Leader;
        TestCall large = node.Command(new byte[node.Options.CommandBytesMax + 1]);
        Assert.Equal(ReplyStatus.PayloadTooLarge, large.Status);
        var unknown = new TestCall { Machine = "nobody" };
        node.Running!.Submit(unknown);
        Assert.Equal(ReplyStatus.UnknownMachine, unknown.Status);
        Assert.Equal("The cluster hosts no machine 'nobody'. It has 'tally'.", unknown.Message);
        TestCall late = node.Command(Tally.Add("a", 1), deadlineMs: 0);
        cluster.RunUntil(() => late.IsComplete);
        Assert.Equal(ReplyStatus.DeadlineExceeded, late.Status);
    }

    [Fact]
    public void Clients_cannot_send_commands_to_the_system_group()
    {
        TestCluster cluster = TestCluster.Formed(3);
        var forged = new TestCall { Kind = Requests.RequestKind.Command, Machine = "system" };
        cluster.Leader.Running!.Submit(forged);
        Assert.Equal(ReplyStatus.UnknownMachine, forged.Status);
        var session = new TestCall { Kind = Requests.RequestKind.OpenSession, Machine = "system" };
        cluster.Leader.Running!.Submit(session);
        Assert.Equal(ReplyStatus.UnknownMachine, session.Status);
    }

    [Fact]
    public void Rejections_and_failures_are_returned_with_their_own_status()
    {
        TestCluster cluster = TestCluster.Formed(1);
        TestCall rejected = cluster.Leader.Command(Tally.Reject("no", "not today"));
        TestCall failed = cluster.Leader.Command(Tally.Throw("thing"));
        cluster.RunUntil(() => rejected.IsComplete && failed.IsComplete);
        Assert.Equal(ReplyStatus.Rejected, rejected.Status);
        Assert.Equal("not today", rejected.Message);
        Assert.Equal(ReplyStatus.Failed, failed.Status);
    }

    [Fact]
    public void The_exception_of_a_query_is_logged_once_a_minute()
    {
        TestCluster cluster = TestCluster.Formed(1);
        TestNode node = cluster.Leader;

        for (int i = 0; i < 10; i++)
        {
            TestCall query = node.Query(Tally.Throw("thing"));
            cluster.RunFor(10_000);
            Assert.Equal(ReplyStatus.Failed, query.Status);
        }

        Assert.Equal(2, node.Log.Count("a query threw"));
    }

    [Theory]
    [InlineData("the command at")]
    [InlineData("the command of timer")]
    public void A_hundred_failures_of_commands_are_logged_in_a_minute(string text)
    {
        TestCluster cluster = TestCluster.Formed(1);
        TestNode node = cluster.Leader;
        byte[] failing = text == "the command at" ? Tally.Throw("thing") : Tally.Schedule(1, Tally.Reject("no", "not today"));

        foreach (int logged in new[] { 100, 200 })
        {
            for (int i = 0; i < 150; i++)
                node.Command(failing);
            cluster.RunFor(61_000);
            Assert.Equal((logged, logged / 100), (node.Log.Count(text), node.Log.Count("aren't logged")));
        }
    }

    [Fact]
    public void A_logger_that_throws_at_a_failed_command_stops_no_node()
    {
        TestCluster cluster = TestCluster.Formed(1);
        TestNode node = cluster.Leader;
        int lines = node.Log.Count("");
        node.Log.Throws = true;

        TestCall[] calls = [node.Command(Tally.Throw("thing")), node.Command(Tally.Reject("no", "not today"))];
        cluster.RunUntil(() => calls.All(static call => call.IsComplete));

        Assert.Equal([ReplyStatus.Failed, ReplyStatus.Rejected], calls.Select(static call => call.Status));
        Assert.True(node.Log.Count("") > lines);
    }

    [Fact]
    public void A_command_that_halts_the_machine_ends_its_callers_and_the_group_still_votes()
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode leader = cluster.Leader;
        TestCall poison = leader.Command(Tally.Throw("io"));
        TestCall behind = leader.Command(Tally.Add("a", 1));
        cluster.RunUntil(() => poison.IsComplete && behind.IsComplete);
        Assert.Equal(ReplyStatus.OutcomeUnknown, poison.Status);
        Assert.Contains("disk on fire", poison.Message + leader.Inspect().HaltReason, StringComparison.Ordinal);
        TestCall query = leader.Query(Tally.TotalOf("a"));
        cluster.RunUntil(() => query.IsComplete);
        Assert.Equal(ReplyStatus.MachineHalted, query.Status);
        TestCall refused = leader.Command(Tally.Add("a", 1));
        cluster.RunUntil(() => refused.IsComplete);
        Assert.Equal(ReplyStatus.MachineHalted, refused.Status);
        cluster.AssertAllCallsEnded();
    }

    [Fact]
    public void Queries_at_local_consistency_are_answered_before_submit_returns()
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestCall add = cluster.Leader.Command(Tally.Add("a", 2));
        cluster.RunUntil(() => add.IsComplete);
        TestCall query = cluster.Leader.Query(Tally.TotalOf("a"), ReadConsistency.Local);
        Assert.True(query.IsComplete);
        Assert.Equal(2, query.Number);
    }

    [Fact]
    public void A_command_of_the_maximum_size_reaches_every_replica()
    {
        TestCluster cluster = TestCluster.Formed(3);
        byte[] name = new byte[cluster.Leader.Options.CommandBytesMax - 64];
        TestCall add = cluster.Leader.Command(Tally.Add(new string('x', name.Length), 1));
        cluster.RunUntil(() => add.IsComplete);
        Assert.Equal(ReplyStatus.Ok, add.Status);
        cluster.AssertReplicasBecomeEqual();
    }

    private static void Isolate(TestCluster cluster, TestNode node) =>
        cluster.Network.Isolate(node.Address, cluster.Nodes.Where(other => other != node).Select(other => other.Address));
}
