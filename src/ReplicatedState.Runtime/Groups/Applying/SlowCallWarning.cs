using ReplicatedState.Batches;
using ReplicatedState.Runtime.Apply;
using ReplicatedState.Runtime.Node;

namespace ReplicatedState.Runtime.Groups;

/// <summary>Names a call that held the shard for so long that it may have caused an election.</summary>
/// <remarks>Its next runs go to the worker (<see cref="CallTimes"/>), so the warning needs no limit.</remarks>
internal sealed class SlowCallWarning(NodeContext node, string group, StateMachineManifest? manifest)
{
    private readonly long _fromUs = node.Options.Raft.ElectionTimeoutMinMs * 1000L / 2;

    /// <summary>The shard has applied an entry.</summary>
    public void OnApplied(ulong index, AppliedCommand? command, bool hasFiredTimers, long elapsedUs)
    {
        if (elapsedUs < _fromUs || manifest is null)
            return;
        string call = command switch
        {
            null => "the entry",
            { Id: BatchFormat.Id } => "the batch at entry",
            { Id: var id } => $"the command {NameOf(id, manifest.Commands)} at entry",
        };
        node.Log.HeldShard(group, $"{call} {index}{(hasFiredTimers ? ", with the timers before it," : "")}", elapsedUs / 1000);
    }

    /// <summary>The shard has answered a query.</summary>
    public void OnAnswered(uint id, long elapsedUs)
    {
        if (elapsedUs >= _fromUs && manifest is not null)
            node.Log.HeldShard(group, $"the query {NameOf(id, manifest.Queries)}", elapsedUs / 1000);
    }

    private static string NameOf(uint id, IReadOnlyList<ManifestMember> members) =>
        members.FirstOrDefault(member => member.Id == id) is { } known ? $"'{known.Name}'" : $"with the id {id}";
}
