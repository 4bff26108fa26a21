using System.Runtime.InteropServices;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Apply;
using ReplicatedState.Runtime.Requests;

namespace ReplicatedState.Runtime.Groups;

/// <summary>
/// The time that each of a machine's commands has taken lately, the size of its results, and the sums of both in a leader's log. Owned by
/// the shard.
/// </summary>
/// <remarks>An average of all entries would let a burst of a slow command enter the log whole, after a time of quick ones.</remarks>
internal sealed class CommandCosts(GroupMachineSlot machine, CallCost handOver, ShardBacklog shard, CallTimes times)
{
    /// <summary>So many calls of a command enter the log before its time is known.</summary>
    private const int UnknownMax = 64;

    /// <summary>Smaller results don't count, because a node never drops them.</summary>
    private const int LargeResultThreshold = 64 * 1024;

    private const ulong None = ulong.MaxValue;
    private readonly Dictionary<uint, Command> _byId = [];

    /// <summary>The first entry that counts as backlog. Those before it come from an earlier leadership.</summary>
    private ulong _firstIndex = None;

    /// <summary>This group's part of the shard's backlog.</summary>
    private long _ownUs;

    /// <summary>Spares most machines a lookup for each call.</summary>
    private bool _hadLargeResult;

    /// <inheritdoc cref="ShardBacklog.GroupUsMax"/>
    public double BacklogUsMax => shard.GroupUsMax;

    /// <summary>The expected time of the commands that this leader has proposed and not applied yet.</summary>
    public double BacklogUs { get; private set; }

    /// <summary>The expected bytes of their large results.</summary>
    public long BacklogResultBytes { get; private set; }

    /// <summary>The expected time of the commands that may follow now.</summary>
    public double RoomUs
    {
        get
        {
            // Quick commands always find room. The share doesn't include the waits, as the backlog does.
            double shareUs = Math.Max(UnknownUs, shard.ShareUs(_ownUs));
            double maxUs = Math.Min(BacklogUsMax, _ownUs == 0 ? shareUs : shareUs * BacklogUs / _ownUs);

            // A few commands at a time would take a sync each.
            return maxUs - BacklogUs < maxUs / 8 ? 0 : maxUs - BacklogUs;
        }
    }

    private double UnknownUs => BacklogUsMax / UnknownMax;

    /// <summary>Adds an entry's part of the waits to its own time. On a worker, each slice waits for those of other groups.</summary>
    public double WithHandOvers(double entryUs) =>
        machine.IsQuick ? entryUs : entryUs + (handOver.AverageUs * Math.Min(1, entryUs / ApplyBatch.SliceUsMax));

    /// <summary>The expected time of a call.</summary>
    public double UsOf(NodeRequest call) => call.Kind == RequestKind.Command ? WithHandOvers(OwnUsOf(Find(call.CommandId))) : 0;

    /// <summary>The expected time of some calls.</summary>
    public double UsOf(ReadOnlySpan<NodeRequest> calls)
    {
        double us = 0;
        foreach (NodeRequest call in calls)
            us += UsOf(call);
        return us;
    }

    /// <summary>The expected size of a call's result if that is large, otherwise 0.</summary>
    public int ResultBytesOf(NodeRequest call) =>
        _hadLargeResult && call.Kind == RequestKind.Command ? Find(call.CommandId).LargeResultBytes : 0;

    /// <summary>Whether any of some calls is expected to have a large result.</summary>
    public bool HasLargeResult(ReadOnlySpan<NodeRequest> calls)
    {
        for (int at = 0; _hadLargeResult && at < calls.Length; at++)
        {
            if (ResultBytesOf(calls[at]) > 0)
                return true;
        }

        return false;
    }

    /// <summary>Whether an entry has a command that isn't known to be quick enough for the shard.</summary>
    public bool NeedsWorker(in Entry entry)
    {
        if (entry.Kind != EntryKind.Command)
            return false;
        try
        {
            // All batches count as one command. Looking at each of their commands would slow small batches by a seventh.
            return times.NeedsWorker(GroupMachine.ReadCommandId(CommandEnvelope.Read(entry.Payload.Memory).Command));
        }
        catch (InvalidCommandException)
        {
            return false; // the machine halts at this entry, and says why
        }
    }

    /// <summary>Calls have entered the log, from an index on.</summary>
    public void OnAppended(ulong firstIndex, ReadOnlySpan<NodeRequest> calls)
    {
        _firstIndex = Math.Min(_firstIndex, firstIndex);
        foreach (NodeRequest call in calls)
        {
            if (call.Kind == RequestKind.Command)
                Find(call.CommandId).Unapplied++;
        }

        Publish();
    }

    /// <summary>An entry was applied. <see cref="Publish"/> follows after the last one of a slice.</summary>
    public void OnApplied(ulong index, AppliedCommand? applied, long elapsedUs)
    {
        if (applied is not (var id, var status, var timersUs, var resultBytes))
            return;
        Command command = Find(id);
        if (index >= _firstIndex)
            command.Unapplied = Math.Max(0, command.Unapplied - 1);
        if (status is null)
            return;
        command.Count(elapsedUs);
        command.CountResult(resultBytes);
        _hadLargeResult |= resultBytes > LargeResultThreshold;
        times.Count(id, status.Value, elapsedUs - timersUs);
    }

    /// <summary>Sums the backlog up, for this group and for its shard.</summary>
    public void Publish()
    {
        if (_firstIndex == None)
            return;
        (double ownUs, BacklogUs, BacklogResultBytes) = (0, 0, 0);
        foreach (Command command in _byId.Values)
        {
            double us = OwnUsOf(command);
            (ownUs, BacklogUs) = (ownUs + (command.Unapplied * us), BacklogUs + (command.Unapplied * WithHandOvers(us)));
            BacklogResultBytes += (long)command.Unapplied * command.LargeResultBytes;
        }

        shard.Replace(_ownUs, (long)ownUs);
        _ownUs = (long)ownUs;
    }

    /// <summary>Forgets the backlog, because another leader may replace its entries, or the group ends.</summary>
    public void ForgetBacklog()
    {
        if (_firstIndex == None)
            return;
        foreach (Command command in _byId.Values)
            command.Unapplied = 0;
        Publish();
        _firstIndex = None;
    }

    private double OwnUsOf(Command command) => command.Cost.IsKnown ? command.Cost.AverageUs : UnknownUs;

    private Command Find(uint id) => CollectionsMarshal.GetValueRefOrAddDefault(_byId, id, out _) ??= new Command();

    private sealed class Command
    {
        /// <summary>So many calls in a row, each so many times slower than the average, are a change of the load and not a pause.</summary>
        private const int Change = 4;

        /// <summary>Each smaller result takes this part off the estimate, so a large one is forgotten after about a hundred.</summary>
        private const int ResultFading = 32;

        private (int Calls, long Us) _slower;
        private bool _hasRunTwice;
        private int _resultBytes;

        public CallCost Cost { get; } = new();

        public int Unapplied { get; set; }

        public int LargeResultBytes => _resultBytes > LargeResultThreshold ? _resultBytes : 0;

        /// <summary>A larger result counts at once, because too low an estimate loses results, and too high a one only some time.</summary>
        public void CountResult(int bytes) => _resultBytes = Math.Max(bytes, _resultBytes - (_resultBytes / ResultFading));

        public void Count(long elapsedUs)
        {
            // The first call may have waited for the compiler, so the second one replaces it.
            if (!_hasRunTwice)
            {
                _hasRunTwice = Cost.IsKnown;
                Cost.Restart(1, elapsedUs);
                return;
            }

            _slower = elapsedUs > Change * Cost.AverageUs ? (_slower.Calls + 1, _slower.Us + elapsedUs) : default;
            Cost.Count(1, elapsedUs);
            if (_slower.Calls < Change)
                return;

            // An instance with a small share of the cores would need minutes to correct its average.
            Cost.Restart(_slower.Calls, _slower.Us);
            _slower = default;
        }
    }
}
