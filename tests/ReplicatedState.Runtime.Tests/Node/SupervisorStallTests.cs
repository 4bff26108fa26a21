using ReplicatedState.Runtime.Administration;
using ReplicatedState.Runtime.Tests.Administration;
using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;

namespace ReplicatedState.Runtime.Tests.Node;

public sealed class SupervisorStallTests
{
    /// <summary>A stall fails the liveness probe. With shared storage, all nodes would be restarted at once.</summary>
    [Theory]
    [InlineData("node.json.new")]
    [InlineData("addresses.json.new")]
    [InlineData("encodings.json.new")]
    public void The_time_that_a_file_waits_for_the_disk_is_no_stall(string file)
    {
        TestCluster cluster = TestCluster.Formed(3, machines: ShapedTally<NetAndTax>.Machines);
        TestNode newcomer = cluster.AddNewcomer();
        newcomer.Start();
        var busySince = new List<long>();
        newcomer.OnOpeningFile = path =>
        {
            if (path.EndsWith(file, StringComparison.Ordinal))
                busySince.Add(newcomer.Running!.RunningParts.Supervisor.BusySinceMs);
        };

        MembershipSteps.Done(cluster, cluster.Leader.Administer(AdministrationAction.AddMember, newcomer.Name));
        cluster.RunUntil(() => busySince.Count > 0);

        Assert.All(busySince, static since => Assert.Equal(long.MaxValue, since));
    }

    [Fact]
    public void The_time_that_the_offer_to_a_newcomer_waits_for_the_log_is_no_stall()
    {
        TestCluster cluster = TestCluster.Formed(1);
        TestNode member = cluster.Leader;
        TestNode newcomer = cluster.AddNewcomer();
        newcomer.Start();
        var busySince = new List<long>();
        member.Store.OnRead = () => busySince.Add(member.Running!.RunningParts.Supervisor.BusySinceMs);

        MembershipSteps.Done(cluster, member.Administer(AdministrationAction.AddMember, newcomer.Name));

        Assert.Equal([long.MaxValue], busySince.Distinct());
    }

    [Fact]
    public void The_time_that_the_record_of_lost_entries_waits_for_the_disk_is_no_stall()
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode restored = cluster.Nodes.First(static node => !node.Leads());
        KeptLogStore backup = restored.Store.Copy();
        cluster.Leader.Command(Tally.Add("a", 1));
        cluster.RunFor(1000);
        restored.Kill();
        restored.Restore(backup);
        restored.Start();
        var busySince = new List<long>();
        restored.OnOpeningFile = _ => busySince.Add(restored.Running!.RunningParts.Supervisor.BusySinceMs);

        cluster.RunUntil(() => restored.Running!.Failure is not null);

        Assert.Equal([long.MaxValue], busySince.Distinct());
    }
}
