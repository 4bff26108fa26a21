using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;

namespace ReplicatedState.Runtime.Tests.Node;

// Callers keep the leader's machine busy all the time, and a follower's machine falls behind.
public sealed partial class SlowMachineTests
{
    private const int Stopped = int.MaxValue;

    [Theory]
    [InlineData(16)]
    [InlineData(1000)]
    public void A_voter_catches_up_under_a_full_load_and_the_leader_then_returns_to_its_full_speed(int callers)
    {
        var machines = new ParallelMachines(callers);
        machines.Run(ms: 1000, followerMs: Stopped);
        Assert.InRange(machines.Lag, 900, 1100);

        Assert.InRange(machines.Run(ms: 3000, followerMs: 1), 0.78, 0.88);
        machines.Run(ms: 4000, followerMs: 1);

        Assert.InRange(machines.Lag, -100, 150);
        Assert.InRange(machines.Run(ms: 2000, followerMs: 1), 0.97, 1);
    }

    [Theory]
    [InlineData(2)]
    [InlineData(Stopped)]
    public void A_voter_that_cannot_catch_up_does_not_slow_the_leader_down(int followerMs) =>
        Assert.InRange(new ParallelMachines(callers: 16).Run(ms: 3000, followerMs), 0.97, 1);

    /// <summary>Three nodes whose workers apply one command a millisecond, each on its own processor.</summary>
    private sealed class ParallelMachines
    {
        private readonly TestCluster _cluster = TestCluster.Formed(
            3, machines: [new MachineRegistration(TestCluster.Machine, StateMachineDefinition.Of<HookedTally>())]);

        private readonly TestCall?[] _calls;
        private readonly TestNode _leader;
        private readonly TestNode _follower;

        public ParallelMachines(int callers)
        {
            (_calls, _leader, _follower) = (new TestCall?[callers], _cluster.Leader, _cluster.Nodes.First(static node => !node.Leads()));
            HookedTally.Hook = call => _cluster.Nodes.ForEach(node => node.TurnUs += call == "apply" ? 1000 : 0);
            Run(ms: 1000, followerMs: 1);
        }

        public long Lag => (long)_leader.Group()!.Applied - (long)_follower.Group()!.Applied;

        /// <summary>Returns the share of the time in which the leader's machine was busy.</summary>
        /// <param name="ms">How long.</param>
        /// <param name="followerMs">The time that one of the followers takes for a command.</param>
        public double Run(int ms, int followerMs)
        {
            int succeeded = 0;
            for (int now = 1; now <= ms; now++)
            {
                // A worker ends the command that it was given in the last millisecond.
                _cluster.Nodes.ForEach(node => AllowWork(node, turns: node != _follower || now % followerMs == 0 ? 1 : 0));
                _cluster.Scheduler.RunUntilIdle();
                _cluster.Nodes.ForEach(static node => AllowWork(node, turns: 0));
                succeeded += _calls.Count(static call => call is { IsComplete: true, Status: ReplyStatus.Ok });
                for (int at = 0; at < _calls.Length; at++)
                    _calls[at] = _calls[at] is { IsComplete: false } waiting ? waiting : _leader.Command(Tally.Add("b", 1));
                _cluster.RunFor(1);
            }

            return (double)succeeded / ms;
        }

        private static void AllowWork(TestNode node, int turns)
        {
            node.TurnUs = 0;
            node.Actors.Release();
            node.Actors.Hold(name =>
            {
                node.TurnUs = 0; // a turn begins
                return name.StartsWith("apply", StringComparison.Ordinal) && turns-- <= 0;
            });
        }
    }
}
