using ReplicatedState.Runtime.Tests.Node.Harness;

namespace ReplicatedState.Runtime.Tests.Node;

// Callers keep the leader's machine busy all the time, and a follower's machine falls behind.
public sealed partial class SlowMachineTests
{
    private const int Stopped = int.MaxValue;

    [Theory]
    [InlineData(16, 1)]
    [InlineData(1000, 1)]
    [InlineData(400, 4)]
    public void A_voter_catches_up_under_a_full_load_and_the_leader_then_returns_to_its_full_speed(int callers, int instances)
    {
        var machines = new ParallelMachines(callers, instances);
        machines.Run(ms: 1000, followerMs: Stopped);
        Assert.InRange(machines.Lag, 900, 1100);

        Assert.InRange(machines.Run(ms: 3000, followerMs: 1), 0.78, 0.88);
        machines.Run(ms: 4000, followerMs: 1);

        Assert.InRange(machines.Lag, -100, 150);
        Assert.InRange(machines.Run(ms: 2000, followerMs: 1), 0.97, 1);
    }

    [Fact]
    public void A_pause_of_the_leader_does_not_tie_it_to_a_voter_that_cannot_catch_up()
    {
        var machines = new ParallelMachines(callers: 400, instances: 2);
        machines.Run(ms: 1000, followerMs: 2);

        machines.PauseLeader(ms: 150);
        machines.Run(ms: 3000, followerMs: 2);

        Assert.InRange(machines.Run(ms: 2000, followerMs: 2), 0.97, 1);
    }

    [Theory]
    [InlineData(2)]
    [InlineData(Stopped)]
    public void A_voter_that_cannot_catch_up_does_not_slow_the_leader_down(int followerMs) =>
        Assert.InRange(new ParallelMachines(callers: 16).Run(ms: 3000, followerMs), 0.97, 1);
}
