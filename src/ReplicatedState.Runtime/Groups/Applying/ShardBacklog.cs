using ReplicatedState.Runtime.Node;

namespace ReplicatedState.Runtime.Groups;

/// <summary>The work in the logs of all groups that a shard leads, in the commands' own time. Owned by the shard.</summary>
/// <remarks>The groups share cores. They measure their waits for one, but a burst to all of them enters the logs before that.</remarks>
internal sealed class ShardBacklog(NodeContext node, int shards)
{
    private long _us;
    private int _busyGroups;

    /// <summary>The most work in one log. That is far more than a commit takes, so the machine doesn't run out of entries.</summary>
    public double GroupUsMax { get; } = node.Options.Raft.ElectionTimeoutMinMs * 1000.0 / 2;

    /// <summary>At least two, so that a group alone gets <see cref="GroupUsMax"/>.</summary>
    private int Cores => Math.Clamp(node.Options.Processors / shards, 2, ApplyWorkers.PromptMax);

    /// <summary>The most work for a group that has so much: half of what the others leave, or half of an equal share.</summary>
    public double ShareUs(long ownUs)
    {
        double allUs = Cores * GroupUsMax;
        return Math.Max(allUs - (_us - Counted(ownUs)), allUs / (_busyGroups - AsBusy(ownUs) + 1)) / 2;
    }

    /// <summary>The work of a group has changed.</summary>
    public void Replace(long beforeUs, long afterUs)
    {
        _us += Counted(afterUs) - Counted(beforeUs);
        _busyGroups += AsBusy(afterUs) - AsBusy(beforeUs);
    }

    private static int AsBusy(long us) => us >= ApplyBatch.SliceUsMax ? 1 : 0;

    /// <summary>A few very slow commands exceed the limit, but take only one core.</summary>
    private long Counted(long us) => Math.Min(us, (long)GroupUsMax);
}
