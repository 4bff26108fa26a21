using ReplicatedState.Batches;
using ReplicatedState.Runtime.Apply;
using ReplicatedState.Runtime.Node;

namespace ReplicatedState.Runtime.Groups;

/// <summary>Names a group's calls that take half an election timeout or more. Any thread.</summary>
internal sealed class SlowCallLog(NodeContext node, string group, StateMachineManifest? manifest)
{
    private readonly long _fromUs = node.Options.Raft.ElectionTimeoutMinMs * 1000L / 2;
    private readonly Lock _gate = new();
    private readonly OnceAMinute _report = new();
    private (string? Name, long EndedUs) _last;

    /// <summary>Creates the times of commands that callers send.</summary>
    public CallTimes Commands() => new((id, us) => OnRun("command", manifest?.Commands, id, us));

    /// <summary>Creates the times of commands that timers run.</summary>
    public CallTimes Timers() => new((id, us) => OnRun("timer", manifest?.Commands, id, us));

    /// <summary>Creates the times of queries.</summary>
    public CallTimes Queries() => new((id, us) => OnRun("query", manifest?.Queries, id, us));

    /// <summary>The shard has applied an entry or answered a query, and the times have counted it.</summary>
    /// <remarks>The call's next runs go to the worker, so this warning needs no limit.</remarks>
    public void OnShard(long elapsedUs)
    {
        if (elapsedUs < _fromUs || manifest is null)
            return;
        string? name;
        lock (_gate)
            name = _last.EndedUs > node.Clock.MonotonicUs - elapsedUs ? _last.Name : null;
        node.Log.HeldShard(group, name ?? "an entry or a query", elapsedUs / 1000);
    }

    private void OnRun(string kind, IReadOnlyList<ManifestMember>? members, uint id, long elapsedUs)
    {
        if (elapsedUs < _fromUs || members is null)
            return;
        string name = NameOf(kind, members, id);
        long nowUs = node.Clock.MonotonicUs;
        lock (_gate)
            _last = (name, nowUs);
        if (_report.IsDue(nowUs))
            node.Log.SlowCall(group, name, elapsedUs / 1000);
    }

    private static string NameOf(string kind, IReadOnlyList<ManifestMember> members, uint id) =>
        members.FirstOrDefault(member => member.Id == id) is { } known ? $"the {kind} '{known.Name}'"
        : id == BatchFormat.Id ? "a batch of commands"
        : $"the {kind} with the id {id}";
}
