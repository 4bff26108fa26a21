using System.Runtime.InteropServices;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Requests;

namespace ReplicatedState.Runtime.Groups;

/// <summary>The time that each of a machine's commands has taken lately, and the work in a leader's log. Owned by the shard.</summary>
/// <remarks>An average of all entries would let a burst of a slow command enter the log whole, after a time of quick ones.</remarks>
internal sealed class CommandCosts(NodeContext node, GroupMachineSlot machine, CallCost handOver)
{
    /// <summary>So many calls of a command enter the log before its time is known.</summary>
    private const int UnknownMax = 64;

    private readonly Dictionary<uint, Command> _byId = [];
    private bool _hasProposed;

    /// <summary>The most work in the log. That is far more than a commit takes, so the machine doesn't run out of entries.</summary>
    public double BacklogUsMax => node.Options.Raft.ElectionTimeoutMinMs * 1000.0 / 2;

    /// <summary>The expected time of the commands that this leader has proposed and not applied yet.</summary>
    public double BacklogUs
    {
        get
        {
            double us = 0;
            foreach (Command command in _byId.Values)
                us += command.Unapplied * UsOf(command);
            return us;
        }
    }

    private double UnknownUs => BacklogUsMax / UnknownMax;

    /// <summary>Adds an entry's part of the waits to its own time. On a worker, each slice waits for those of other groups.</summary>
    public double WithHandOvers(double entryUs) =>
        machine.IsQuick ? entryUs : entryUs + (handOver.AverageUs * Math.Min(1, entryUs / ApplyBatch.SliceUsMax));

    /// <summary>The expected time of a call.</summary>
    public double UsOf(NodeRequest call) => call.Kind == RequestKind.Command ? UsOf(Find(call.CommandId)) : 0;

    /// <summary>The expected time of some calls.</summary>
    public double UsOf(ReadOnlySpan<NodeRequest> calls)
    {
        double us = 0;
        foreach (NodeRequest call in calls)
            us += UsOf(call);
        return us;
    }

    /// <summary>Calls have entered the log.</summary>
    public void OnAppended(ReadOnlySpan<NodeRequest> calls)
    {
        _hasProposed = true;
        foreach (NodeRequest call in calls)
        {
            if (call.Kind == RequestKind.Command)
                Find(call.CommandId).Unapplied++;
        }
    }

    /// <summary>An entry was applied. One without a command has no id.</summary>
    public void OnApplied(uint? id, long elapsedUs)
    {
        if (id is null)
            return;
        Command command = Find(id.Value);

        // The first call may have waited for the compiler.
        command.Count(command.Cost.IsKnown ? elapsedUs : Math.Min(elapsedUs, (long)UnknownUs));
        command.Unapplied = Math.Max(0, command.Unapplied - 1);
    }

    /// <summary>Forgets the backlog, because another leader may replace its entries.</summary>
    public void ForgetBacklog()
    {
        if (!_hasProposed)
            return;
        _hasProposed = false;
        foreach (Command command in _byId.Values)
            command.Unapplied = 0;
    }

    private double UsOf(Command command) => WithHandOvers(command.Cost.IsKnown ? command.Cost.AverageUs : UnknownUs);

    private Command Find(uint id) => CollectionsMarshal.GetValueRefOrAddDefault(_byId, id, out _) ??= new Command();

    private sealed class Command
    {
        /// <summary>So many calls in a row, each so many times slower than the average, are a change of the load and not a pause.</summary>
        private const int Change = 4;

        private (int Calls, long Us) _slower;

        public CallCost Cost { get; } = new();

        public int Unapplied { get; set; }

        public void Count(long elapsedUs)
        {
            _slower = elapsedUs > Change * Cost.AverageUs ? (_slower.Calls + 1, _slower.Us + elapsedUs) : default;
            Cost.Count(1, elapsedUs);
            if (_slower.Calls < Change)
                return;

            // An instance with a small share of the cores would need minutes to correct its average.
            Cost.Reset();
            Cost.Count(_slower.Calls, _slower.Us);
            _slower = default;
        }
    }
}
