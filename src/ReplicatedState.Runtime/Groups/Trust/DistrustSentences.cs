using System.Globalization;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Runtime.SystemGroup;
using ReplicatedState.Runtime.Wire;

namespace ReplicatedState.Runtime.Groups;

/// <summary>The messages for operators and callers about a state that isn't trusted.</summary>
internal sealed class DistrustSentences(NodeContext node, ClusterGroup group, OwnHashes own, DistrustFiles files)
{
    public string Minority(in Verdict verdict) => string.Create(
        CultureInfo.InvariantCulture,
        $"{Who} is in quarantine: at entry {verdict.At.Index} {What(verdict.Hash)} {Own(verdict)}, and {verdict.At.Hash:x32} on the "
        + $"voters that decide. A command did here what it didn't do there: it depends on more than its arguments, its context and the "
        + $"state, or the hardware failed. The node votes and stores, and answers nothing of the group. {WayOut}");

    public string NoMajority(in Verdict verdict) => string.Create(
        CultureInfo.InvariantCulture,
        $"{Who} is in quarantine: at entry {verdict.At.Index} {What(verdict.Hash)} {Own(verdict)}, "
        + $"the voters differ, and no majority is known to have the same. It isn't known which state is right, so none of them answers. "
        + $"Decide which voter's state to keep, stop that node, delete {files.PathOf(group.Id)} there, and start it again: "
        + $"the others reinstall from it. It applies its log anew, so a command that isn't deterministic may give yet another result.");

    public string Doubt(in Verdict verdict, string other) => string.Create(
        CultureInfo.InvariantCulture,
        $"{Who} answers nothing for now: at entry {verdict.At.Index} its {(verdict.Hash == HashKind.Apply ? "apply hash" : "state")} "
        + $"differs from that of '{other}', and it isn't known yet what a majority of the voters has. Start the voters that are down. "
        + $"If one is gone for good, remove it by force before you add another: an empty node can't decide.");

    public string NoHandover() =>
        $"{Who} is in quarantine, and refuses its vote to a candidate that lacks entries which are compacted here. It can't send its state "
        + "in their place. If no leader comes, start the voters that are down.";

    private string Who => $"Group {group.Id} ('{group.Name}') on '{node.Options.Name}'";

    private string WayOut => node.Options.Raft.ReinstallQuarantined
        ? "Its state is reinstalled from a snapshot of the leader's; nothing has to be done. If it comes back here, look for the command."
        : $"raft.reinstall_quarantined is off: set it and restart. {Advice.ReplaceNode}";

    private static string What(HashKind hash) => hash == HashKind.Apply ? "its apply hash is" : "the hash of its state is";

    private string Own(in Verdict verdict) =>
        own.At(verdict.Hash, verdict.At.Index) is { } hash ? hash.ToString("x32", CultureInfo.InvariantCulture) : "another one";
}
