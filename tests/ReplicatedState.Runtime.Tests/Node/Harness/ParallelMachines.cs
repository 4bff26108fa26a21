using ReplicatedState.Runtime.Administration;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Tests.Apply.Harness;

namespace ReplicatedState.Runtime.Tests.Node.Harness;

/// <summary>Three nodes that each have a processor of their own. Their instances take turns at it, for one command a millisecond.</summary>
internal sealed class ParallelMachines
{
    private readonly TestCluster _cluster;
    private readonly TestCall?[] _calls;
    private readonly TestNode _leader;
    private readonly TestNode _follower;
    private readonly string[] _workers;
    private readonly Dictionary<TestNode, int> _turns = [];
    private bool _hasApplied;
    private long _commandUs = 1000;
    private long _pauseUs;

    public ParallelMachines(int callers, int instances = 1)
    {
        _cluster = TestCluster.Formed(3, machines: [.. Enumerable.Range(0, instances).Select(
            static i => new MachineRegistration(i == 0 ? TestCluster.Machine : $"other{i}", StateMachineDefinition.Of<HookedTally>()))]);
        (_calls, _leader, _follower) = (new TestCall?[callers], _cluster.Leader, _cluster.Nodes.First(static node => !node.Leads()));
        _cluster.RunFor(1000);
        foreach (string machine in Machines.Where(machine => !_leader.Leads(machine)))
            _cluster.Nodes.Single(node => node.Leads(machine)).Carry(GroupOperationKind.TransferLeadership, _leader.Name, machine);
        _cluster.RunUntil(() => Machines.All(_leader.Leads));
        _workers = [.. Machines.Select(machine => $"apply {_leader.Group(machine)!.Group}")];
        HookedTally.Hook = call =>
        {
            _hasApplied |= call == "apply";
            _cluster.Nodes.ForEach(node => node.TurnUs += call == "apply" ? _commandUs : 0);
        };
        Run(ms: 1000, followerMs: 1);
    }

    /// <summary>The commands that one of the followers lags by.</summary>
    public long Lag => Machines.Sum(machine => (long)_leader.Group(machine)!.Applied - (long)_follower.Group(machine)!.Applied);

    private IEnumerable<string> Machines => _cluster.Machines.Select(static machine => machine.Name);

    /// <summary>Returns the share of the time in which the leader's processor was busy.</summary>
    /// <param name="ms">How long.</param>
    /// <param name="followerMs">The time that one of the followers takes for a command.</param>
    public double Run(int ms, int followerMs)
    {
        int succeeded = 0;
        for (int now = 1; now <= ms; now++)
        {
            foreach (TestNode node in _cluster.Nodes.Where(node => node != _follower || now % followerMs == 0))
                EndOneCommand(node);
            succeeded += _calls.Count(static call => call is { IsComplete: true, Status: ReplyStatus.Ok });
            for (int at = 0; at < _calls.Length; at++)
            {
                if (_calls[at] is not { IsComplete: false })
                    _calls[at] = _leader.Command(Tally.Add("b", 1), machine: _cluster.Machines[at % _workers.Length].Name);
            }

            _cluster.RunFor(1);
        }

        return (double)succeeded / ms;
    }

    /// <summary>The leader's next command seems to take so long.</summary>
    public void PauseLeader(int ms) => _pauseUs = ms * 1000;

    private static void Allow(TestNode node, Predicate<string> worker)
    {
        node.Actors.Release();
        node.Actors.Hold(name =>
        {
            node.TurnUs = 0; // a turn begins
            return name.StartsWith("apply", StringComparison.Ordinal) && !worker(name);
        });
    }

    /// <summary>A worker ends the command that it was given in an earlier millisecond.</summary>
    private void EndOneCommand(TestNode node)
    {
        (_hasApplied, _commandUs) = (false, 1000 + (node == _leader ? _pauseUs : 0));
        for (int tried = 0; tried < _workers.Length && !_hasApplied; tried++)
        {
            string next = _workers[(_turns[node] = _turns.GetValueOrDefault(node) + 1) % _workers.Length];
            Allow(node, name => name == next && !_hasApplied);
            _cluster.Scheduler.RunUntilIdle();
        }

        _pauseUs = node == _leader && _hasApplied ? 0 : _pauseUs;
        Allow(node, static _ => false);
        _cluster.Nodes.ForEach(static each => each.TurnUs = 0);
    }
}
