using ReplicatedState.Runtime.Node;

namespace ReplicatedState.Runtime.Groups;

/// <summary>The work in the logs of all groups that a shard leads, in the commands' own time. Owned by the shard.</summary>
/// <remarks>The groups share cores. They measure their waits for one, but a burst to all of them enters the logs before that.</remarks>
internal sealed class ShardBacklog(NodeContext node, int shards)
{
    private long _us;

    /// <summary>The most work in one log. That is far more than a commit takes, so the machine doesn't run out of entries.</summary>
    public double GroupUsMax => node.Options.Raft.ElectionTimeoutMinMs * 1000.0 / 2;

    /// <summary>At least two, so that a group alone gets <see cref="GroupUsMax"/>.</summary>
    private int Cores => Math.Clamp(node.Options.Processors / shards, 2, ApplyWorkers.PromptMax);

    /// <summary>The most work for a group that has so much: half of what the others leave, so that some is left for the next one.</summary>
    public double ShareUs(long ownUs) => ((Cores * GroupUsMax) - (_us - ownUs)) / 2;

    /// <summary>The work of a group has changed.</summary>
    public void Add(long us) => _us += us;
}
