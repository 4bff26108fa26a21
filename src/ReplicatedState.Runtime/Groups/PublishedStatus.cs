using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Node;

namespace ReplicatedState.Runtime.Groups;

/// <summary>A group's status for other threads. At rest it is written only when it is read, so that a tick allocates nothing.</summary>
internal sealed class PublishedStatus(StatusReport report, RaftCore core, CallStatistics calls, Shard shard, NodeContext node)
{
    private volatile GroupStatus? _last;
    private volatile bool _isOld;
    private volatile bool _isWanted;
    private CoreStatus _lastOfCore;
    private Configuration? _announced;
    private long _writtenAtMs;
    private bool _hadCaughtUp;

    /// <summary>The last written status. What follows from role, term, members and indexes is at most a tick old. Any thread.</summary>
    public GroupStatus Last => _last!;

    /// <summary>A quiescent group doesn't tick, but it answers local queries. So its status is old after a heartbeat interval.</summary>
    private bool IsOld => _isOld || node.Clock.MonotonicMs - Volatile.Read(ref _writtenAtMs) >= node.Options.Raft.HeartbeatIntervalMs;

    /// <summary>Returns a status that is at most a tick old, or the last one if the shard is in a long turn. Any thread.</summary>
    public GroupStatus Read()
    {
        if (!IsOld)
            return Last;
        _isWanted = true;
        if (!shard.TryEnterTurn())
            return Last;
        try
        {
            return IsOld && !node.IsStopped ? Write(stateHash: null) : Last;
        }
        finally
        {
            shard.Turn.Exit();
        }
    }

    /// <summary>Writes the status, with the hash of the state if it was taken.</summary>
    public GroupStatus Write(UInt128? stateHash)
    {
        _lastOfCore = core.Status;
        _last = report.Write(stateHash);
        _isOld = _isWanted = false;
        Volatile.Write(ref _writtenAtMs, node.Clock.MonotonicMs);
        node.OnStatusPublished();
        return _last;
    }

    /// <summary>A tick has passed.</summary>
    public void OnTick(long nowMs)
    {
        calls.Read(nowMs); // takes the samples for the rates
        if (!_hadCaughtUp && (_hadCaughtUp = report.HasCaughtUp))
            node.OnCaughtUp(Write(stateHash: null));
        else if (_isWanted || core.Status != _lastOfCore)
            Write(stateHash: null);
        else
            _isOld = true;
        if (_announced != Last.Configuration)
        {
            _announced = Last.Configuration;
            node.OnConfigurationChanged(Last);
        }
    }
}
