using System.Diagnostics;
using ReplicatedState.Runtime.Administration;
using ReplicatedState.Runtime.Tests.Administration;
using ReplicatedState.Runtime.Tests.Node.Harness;

namespace ReplicatedState.Runtime.Tests.Node;

/// <summary>A leader keeps the span of a command until every member has stored its entry.</summary>
public sealed class TraceMemoryTests
{
    [Fact]
    public void A_leader_frees_the_spans_that_waited_for_a_removed_member()
    {
        List<WeakReference> spans = [];
        Thread own = Thread.CurrentThread; // the listener also hears other tests
        using var listener = new ActivityListener
        {
            ShouldListenTo = static source => source.Name == "ReplicatedState",
            Sample = (ref _) => Thread.CurrentThread == own ? ActivitySamplingResult.AllData : ActivitySamplingResult.None,
            ActivityStopped = span => spans.Add(new WeakReference(span)),
        };
        ActivitySource.AddActivityListener(listener);
        var cluster = new TestCluster(3);
        foreach (TestNode node in cluster.Nodes)
        {
            node.Options = node.Options with { Telemetry = node.Options.Telemetry with { TraceSampleRate = 1 } };
            node.Start();
        }

        cluster.RunUntil(() => cluster.IsSettled);
        TestNode dead = cluster.Nodes.First(static node => !node.Leads());
        dead.Kill();
        MembershipSteps.Add(cluster, "a", 1);
        GC.Collect();
        Assert.Contains(spans, static span => span.IsAlive);

        MembershipSteps.Done(cluster, cluster.Leader.Administer(AdministrationAction.RemoveMember, dead.Name));
        cluster.RunFor(100);
        GC.Collect();

        Assert.DoesNotContain(spans, static span => span.IsAlive);
        GC.KeepAlive(cluster);
    }
}
