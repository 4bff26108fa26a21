using ReplicatedState.Runtime.Administration;
using ReplicatedState.Runtime.Options;
using ReplicatedState.Runtime.Tests.Node.Harness;
using ReplicatedState.Testing;

namespace ReplicatedState.Runtime.Tests.Node;

/// <summary>Nodes without peers, whose address books the test fills.</summary>
public sealed class DiscoveryTests
{
    private TestCluster _cluster = null!;

    public static TheoryData<int> Seeds => [.. Enumerable.Range(1, 10)];

    private int Clusters => _cluster.Nodes.Select(ClusterOf).OfType<Guid>().Distinct().Count();

    [Fact]
    public void A_minute_of_flapping_causes_no_election_no_reconnection_and_no_change_of_members()
    {
        TestNode[] nodes = Start(6, expected: 5);
        Form(nodes[..5]);
        // With a member missing, the others really dial what discovery lists.
        TestNode missing = nodes[..5].First(static node => !node.Leads() && node.Running!.Status.Groups[0].LeaderName != node.Name);
        missing.Kill();
        TestNode[] members = [.. nodes[..5].Except([missing])];
        _cluster.RunFor(3000);
        string[] before = Describe();

        var random = new SeededRandom(1);
        for (int step = 0; step < 300; step++)
        {
            foreach (TestNode node in nodes.Except([missing]))
                List([node], [.. nodes.Where(_ => random.Between(0, 1) == 0)], $"nowhere-{step}:1");
            _cluster.RunFor(200);
        }

        Assert.Equal(before, Describe());
        Assert.Null(ClusterOf(nodes[5]));

        string[] Describe() => [.. members.SelectMany(static node => node.Running!.Status.Groups
            .Select(static group => $"{group.Term} {group.LeaderName} {string.Join(',', group.Configuration.Voters.ToArray())}")
            .Concat(node.Running.RunningParts.Peers.All.ToArray().Select(static peer => $"{peer.Address} {peer.Reconnects}")))];
    }

    [Theory]
    [InlineData(2, 3, null, "'n1' at n1:1, 'n2' at n2:1; waiting for 1 more of 3 nodes")]
    [InlineData(6, 3, null, "more than 3 nodes")]
    [InlineData(3, 3, "silent:1", "waiting until every address answers")]
    [InlineData(1, 0, null, "set discovery.expected_nodes")]
    public void Nodes_that_may_not_form_a_cluster_say_what_they_found_and_wait_for(int size, int expected, string? more, string reason)
    {
        TestNode[] nodes = Start(size, expected);
        List(nodes, nodes, more is null ? [] : [more]);
        AssertWait(nodes, reason);
    }

    [Fact]
    public void Nodes_that_formed_clusters_of_one_report_that_when_discovery_lists_the_others()
    {
        TestNode[] nodes = Start(3, expected: 1);
        foreach (TestNode node in nodes)
        {
            Form([node]);
            node.Kill();
            node.Options = node.Options with { ExpectedNodes = 3 };
            node.Start();
            _cluster.RunUntil(() => node.Leads());
        }

        List(nodes, nodes);

        _cluster.RunUntil(() =>
            nodes.All(static node => node.Running!.Status.WaitReason?.Contains("a cluster of its own", StringComparison.Ordinal) == true));
    }

    [Fact]
    public void Members_warn_once_of_a_missing_member_that_has_founded_a_cluster_at_another_address()
    {
        TestNode[] nodes = Start(3);
        Form(nodes);
        TestNode stray = nodes[0];
        stray.Kill();
        stray.Wipe();
        stray.Options = stray.Options with { PeerAddress = "moved:1", ExpectedNodes = 1 };
        stray.Start();
        Form([stray]);

        List(nodes, nodes);
        _cluster.RunFor(60_000);

        Assert.All(nodes[1..], static node => Assert.Equal(1, node.Log.Count("It runs at moved:1, and has the name of a missing member")));
    }

    [Fact]
    public void A_single_node_forms_its_cluster_only_when_discovery_lists_it()
    {
        TestNode[] nodes = Start(1, expected: 1);
        AssertWait(nodes, "hasn't answered yet");
        List(nodes, []);
        AssertWait(nodes, "found no address");
        Form(nodes);
    }

    [Fact]
    public void A_node_of_another_cluster_id_does_not_count()
    {
        TestNode[] nodes = Start(4);
        nodes[3].Kill();
        nodes[3].Options = nodes[3].Options with { ClusterLabel = "other" };
        nodes[3].Start();
        List(nodes, nodes);
        AssertWait(nodes[3..], "ignored: its cluster_id is 'default'");
        AwaitMembers(nodes[..3]);
    }

    [Fact]
    public void A_node_that_agreed_to_some_founders_agrees_to_no_others()
    {
        TestNode[] nodes = Start(5);
        List([nodes[0], nodes[2]], nodes[..3]);
        _cluster.RunFor(5000);
        List(nodes[2..], nodes[2..]);
        AssertWait([nodes[2]], "agreed to form a cluster of n1, n2, n3");
        List([nodes[1]], nodes[..3]);
        _cluster.RunFor(10_000);
        Assert.Equal(1, Clusters);
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Differing_and_changing_views_never_form_two_clusters(int seed)
    {
        TestNode[] nodes = Start(5, seed: (ulong)seed);
        var random = new SeededRandom((ulong)seed);
        for (int step = 0; step < 8; step++)
        {
            TestNode[] view = random.Between(0, 1) == 0 ? nodes[..3] : nodes[2..];
            List([.. view.Where(_ => random.Between(0, 2) > 0)], view);
            _cluster.RunFor(random.Between(2500, 4500));
            Assert.InRange(Clusters, 0, 1);
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Wiped_nodes_that_list_only_each_other_form_no_cluster_beside_a_member(bool haveMoved)
    {
        TestNode[] nodes = Start(4, expected: 4);
        Form(nodes);
        foreach (TestNode node in nodes[..3])
        {
            node.Kill();
            node.Wipe();
            node.Options = node.Options with { ExpectedNodes = 3, PeerAddress = haveMoved ? $"{node.Name}:2" : node.Address };
            node.Start();
        }

        List(nodes, nodes[..3]);
        AssertWait(nodes[..3], "'n4' belongs to the cluster");
    }

    [Fact]
    public void Founders_form_no_cluster_if_a_member_has_probed_one_of_them_after_its_choice()
    {
        TestNode[] nodes = Start(4, expected: 4);
        Form(nodes);
        foreach (TestNode node in nodes[..3])
        {
            node.Kill();
            node.Wipe();
            node.Options = node.Options with { ExpectedNodes = 3, PeerAddress = $"{node.Name}:2" };
            node.Start();
        }

        List([nodes[1]], nodes[..3]);
        _cluster.RunFor(5000);
        List([nodes[3]], [nodes[1]]);
        _cluster.RunFor(5000);
        nodes[3].Kill();
        List([nodes[0], nodes[2]], nodes[..3]);

        AssertWait([nodes[0], nodes[2]], "'n2' has met 'n4'");
    }

    [Fact]
    public void Configured_founders_form_no_cluster_if_a_member_has_probed_one_of_them_after_its_greeting()
    {
        TestNode[] nodes = Start(4, expected: 4);
        Form(nodes);
        foreach (TestNode node in nodes[..3])
        {
            node.Kill();
            node.Wipe();
            node.Options = node.Options with
            {
                Peers = [.. nodes[..3].Select(static founder => new PeerAddress(founder.Name, $"{founder.Name}:2"))],
                PeerAddress = $"{node.Name}:2",
            };
        }

        Array.ForEach(nodes[..2], static node => node.Start());
        List(nodes[..2], nodes[..3]);
        _cluster.RunFor(5000);
        List([nodes[3]], [nodes[1]]);
        _cluster.RunFor(5000);
        nodes[3].Kill();
        nodes[2].Start();

        AssertWait([nodes[0]], "'n2' has met 'n4'");
    }

    [Fact]
    public void A_wiped_founder_that_has_met_a_later_member_asks_for_its_readmission()
    {
        TestNode[] nodes = Start(4, expected: 4);
        Form(nodes);
        nodes[1].Kill();
        nodes[1].Wipe();
        nodes[1].Options = nodes[1].Options with { Peers = [.. nodes[..3].Select(static n => new PeerAddress(n.Name, n.Address))] };
        nodes[1].Start();
        List(nodes, nodes);

        AssertWait([nodes[1]], "WipedNode");
    }

    [Fact]
    public void A_newcomer_waits_until_it_is_added_and_after_a_wipe_until_it_is_readmitted()
    {
        TestNode[] nodes = Start(4);
        List(nodes[3..], nodes);
        Form(nodes[..3]);
        AssertWait(nodes[3..], "waiting to be taken in");
        nodes[0].Administer(AdministrationAction.AddMember, "n4");
        AwaitMembers(nodes);
        _cluster.RunFor(2000);

        nodes[3].Kill();
        nodes[3].Wipe();
        nodes[3].Options = nodes[3].Options with { PeerAddress = "n4:2" };
        nodes[3].Start();
        List(nodes, nodes);
        AssertWait(nodes[3..], "WipedNode");
        nodes[0].Administer(AdministrationAction.ReplaceMember, "n4");
        AwaitMembers(nodes);
    }

    [Theory]
    [InlineData("a:2", "b:2", "c:2")]
    [InlineData("n2:1", "n3:1", "n1:1")]
    public void A_cluster_whose_every_address_changed_finds_itself_again(params string[] addresses)
    {
        TestNode[] nodes = Start(3);
        Form(nodes);
        Guid? before = ClusterOf(nodes[0]);
        Array.ForEach(nodes, static node => node.Kill());
        foreach ((TestNode node, string address) in nodes.Zip(addresses))
        {
            node.Options = node.Options with { PeerAddress = address };
            node.Start();
        }

        List(nodes, nodes, "n1:1", "stale:1");
        AwaitMembers(nodes);
        Assert.Equal(before, ClusterOf(nodes[0]));
        _cluster.RunUntil(() => nodes.All(static node => !node.Running!.RunningParts.Addresses.IsNeeded));
    }

    [Fact]
    public void A_connection_at_a_discovered_address_outlasts_its_entry()
    {
        // In a larger cluster, the other members would name the address too.
        TestNode[] nodes = Start(2, expected: 1);
        Form(nodes[..1]);
        List(nodes[1..], nodes[..1]);
        _cluster.RunFor(1000);
        Peers.Peer found = nodes[1].Running!.RunningParts.Peers.At("n1", "n1:1")!;
        List(nodes[1..], []);
        _cluster.RunFor(5000);
        Assert.Equal((true, false), (found.IsConnected, found.IsDisposed));
    }

    [Fact]
    public void Members_restart_without_an_answer_from_discovery()
    {
        TestNode[] nodes = Start(3);
        Form(nodes);
        Array.ForEach(nodes, static node => node.Kill());
        Array.ForEach(nodes, static node => node.Start());
        AwaitMembers(nodes);
    }

    private static Guid? ClusterOf(TestNode node) => node.Running!.RunningParts.Node.Identity.ClusterGuid;

    private static void List(TestNode[] readers, TestNode[] listed, params string[] more)
    {
        foreach (TestNode reader in readers)
            reader.Running!.RunningParts.Addresses.Replace(listed.Select(static node => node.Address).Concat(more));
    }

    private TestNode[] Start(int size, int expected = 3, ulong seed = 1)
    {
        _cluster = new TestCluster(size, seed);
        foreach (TestNode node in _cluster.Nodes)
        {
            node.Options = node.Options with { Peers = [], UsesDiscovery = true, ExpectedNodes = expected };
            node.Start();
        }

        return [.. _cluster.Nodes];
    }

    private void Form(TestNode[] nodes)
    {
        List(nodes, nodes);
        AwaitMembers(nodes);
    }

    private void AwaitMembers(TestNode[] nodes) => _cluster.RunUntil(() => nodes.All(node =>
        node.Group()?.LeaderName is not null
        && nodes.All(other => node.Running!.Status.Members.Any(member =>
            member.IsConnected && member.Name == other.Name && member.PeerAddress == other.Address))));

    private void AssertWait(TestNode[] nodes, string reason)
    {
        _cluster.RunFor(8000);
        Assert.All(nodes, static node => Assert.Null(ClusterOf(node)));
        Assert.All(nodes, node => Assert.Contains(reason, node.Running!.Status.WaitReason, StringComparison.Ordinal));
    }
}
