using ReplicatedState.Consensus;
using static ReplicatedState.Testing.CoreLevel.Violations;

namespace ReplicatedState.Testing.CoreLevel;

/// <summary>
/// Checks the invariants of the design against what an observer of all nodes knows. Each method is called where its invariant could be
/// violated, so that a whole run costs a small multiple of the cores' own work. I6 is checked by the hash of the state. I9 is checked in
/// three parts: quorums of consecutive configurations overlap, a leader has the stored votes of a quorum, and a committed entry is stored
/// by a quorum. I10 belongs to whole nodes, and I18 to <see cref="LeaseInvariants"/>.
/// </summary>
internal sealed class CoreInvariants(CommitLedger ledger, CoreNode[] nodes)
{
    private readonly LeaderInvariants _leaders = new(ledger, nodes);
    private readonly MembershipInvariants _members = new(ledger, nodes);

    /// <summary>Nodes whose log has changed its configurations in this step, whether or not their cores report it.</summary>
    private readonly bool[] _logChangedMembers = new bool[nodes.Length];

    /// <summary>After every step of a node.</summary>
    public void AfterStep(CoreNode node)
    {
        CoreStatus status = node.Core!.Status;
        CoreNode.Observation seen = node.Seen;
        CheckMonotonicity(node, status, seen);
        CheckConsistency(node, status);
        if (status.HardState.Commit > seen.Commit)
            Committed(node, status, seen.Commit);
        if (!ReferenceEquals(status.Configuration, seen.Configuration) || _logChangedMembers[node.Number])
            _members.ConfigurationChanged(node, status);
        _logChangedMembers[node.Number] = false;
        ulong leaderOf = seen.LeaderOfTerm;
        if (status.Role == RaftRole.Leader)
        {
            if (leaderOf != status.HardState.Term)
                _leaders.Elected(node, status);
            leaderOf = status.HardState.Term;
            _leaders.Leads(node, status);
        }

        node.Seen = new CoreNode.Observation(
            status.HardState.Term, status.HardState.Vote, status.HardState.Commit, leaderOf, status.Configuration);
    }

    /// <summary>I11: a restart loses nothing that was durable.</summary>
    public void AfterRestart(CoreNode node)
    {
        CoreStatus status = node.Core!.Status;
        Holds(status.HardState.Term == node.DurableHardState.Term, "I11", node, "restarts with another term than it had stored");
        Holds(status.HardState.Vote == node.DurableHardState.Vote, "I11", node, "restarts with another vote than it had stored");
        Holds(
            status.HardState.Commit >= node.DurableHardState.Commit, "I11", node, "restarts with a lower commit index than it had stored");
        Holds(status.Applied == node.DurableState.Index, "I11", node, "restarts with another applied index than its state has");
        node.Seen = new CoreNode.Observation(status.HardState.Term, status.HardState.Vote, 0, 0);
        node.Configurations.ReadFrom(node.Log);
        AfterStep(node);
    }

    /// <summary>An operation was handed over to be persisted: I2, I20, log time (I11), and P7.</summary>
    public void Taken(CoreNode node, Persist operation, ulong previousTerm, long previousLogTimeMs)
    {
        if (operation.TruncateFrom is { } from)
        {
            Holds(from > node.Seen.Commit, "I20", node, $"truncates from {from} although {node.Seen.Commit} is committed");
            Holds(from > node.Applied, "I20", node, $"truncates from {from} although {node.Applied} is applied");
        }

        if (operation.Snapshot is { } snapshot)
            Holds(
                snapshot.Index > node.Seen.Commit,
                "I20",
                node,
                $"replaces its log by a snapshot at {snapshot.Index} although {node.Seen.Commit} is committed");
        bool termOrVote = operation.HardState is { } hardState && (hardState.Term != node.Seen.Term || hardState.Vote != node.Seen.Vote);
        bool content = operation.Entries.Count > 0 || operation.TruncateFrom is not null || operation.Snapshot is not null;
        Holds(
            operation.MustSync || !(content || termOrVote),
            "P7",
            node,
            "hands over an operation that must be synced, without setting MustSync");
        foreach (ref readonly Entry entry in System.Runtime.InteropServices.CollectionsMarshal.AsSpan(operation.Entries))
        {
            Holds(
                ledger.Write(entry, previousTerm),
                "I2",
                node,
                $"writes an entry at {entry.Position} that differs from the one in another log");
            Holds(
                entry.LogTimeMs >= previousLogTimeMs,
                "I11",
                node,
                $"writes {entry.Position} with an earlier log time than the entry before it");
            previousTerm = entry.Term;
            previousLogTimeMs = entry.LogTimeMs;
        }

        LogPosition configuration = node.Configurations.CurrentPosition;
        node.Configurations.Follow(operation);
        _logChangedMembers[node.Number] |= node.Configurations.CurrentPosition != configuration;
    }

    /// <summary>I13: no message of term t is sent before t is durable, and no message promises what isn't durable.</summary>
    public static void Sent(CoreNode node, in Message message)
    {
        bool hypothetical = message.Kind == MessageKind.PreVote || (message.Kind == MessageKind.PreVoteResponse && !message.Reject);
        HardState durable = node.DurableHardState;
        Holds(
            hypothetical || message.Term <= durable.Term,
            "I13",
            node,
            $"sends {message.Kind} of term {message.Term} while term {durable.Term} is durable");
        switch (message.Kind)
        {
            case MessageKind.Vote:
                Holds(
                    durable.Term == message.Term && durable.Vote == node.Id,
                    "I13",
                    node,
                    $"asks for votes in term {message.Term} before its own is durable");
                break;
            case MessageKind.VoteResponse when !message.Reject:
                Holds(
                    durable.Term == message.Term && durable.Vote == message.To,
                    "I13",
                    node,
                    $"grants {message.To} a vote in term {message.Term} that isn't durable");
                break;
            case MessageKind.AppendResponse when !message.Reject:
                Holds(
                    message.Log.Index <= node.Durable.LastIndex,
                    "I13",
                    node,
                    $"acknowledges {message.Log.Index} while {node.Durable.LastIndex} is durable");
                break;
        }
    }

    /// <summary>I11: within a term a stored vote never changes.</summary>
    public static void Stored(CoreNode node, HardState before, HardState now)
    {
        Holds(now.Term >= before.Term, "I11", node, $"stores term {now.Term} after {before.Term}");
        Holds(
            now.Term > before.Term || before.Vote.IsNone || now.Vote == before.Vote,
            "I11",
            node,
            $"stores a second vote in term {now.Term}");
        Holds(now.Commit >= before.Commit, "I11", node, $"stores commit index {now.Commit} after {before.Commit}");
    }

    /// <summary>I7 and I6: entries are applied without gaps, and the state is the same on all nodes.</summary>
    public void Applied(CoreNode node, ulong index, TraceHash state)
    {
        Holds(index == node.Applied + 1, "I7", node, $"applies {index} after {node.Applied}");
        Holds(index <= node.Durable.LastIndex, "I12", node, $"applies {index} while {node.Durable.LastIndex} is durable");
        Holds(ledger.Apply(index, state), "I6", node, $"has another state after applying {index} than the first node that applied it");
    }

    /// <summary>I10, as far as the log shows it: a read sees every write that was acknowledged before the read was requested.</summary>
    public static void ReadAnswered(CoreNode node, ConfirmedRead read, ulong mustSee) =>
        Holds(
            read.Index >= mustSee,
            "I10",
            node,
            $"answers a read at {read.Index} although {mustSee} was acknowledged before the read was requested");

    /// <summary>I16: every request is answered once.</summary>
    public static void AnswersOnce(CoreNode node, bool wasPending) => Holds(wasPending, "I16", node, "answers a read that isn't pending");

    /// <summary>I17: a pre-vote request doesn't change the receiver.</summary>
    public static void PreVoteLeavesNoTrace(CoreNode node, in CoreStatus before)
    {
        CoreStatus after = node.Core!.Status;
        Holds(
            before.Role == after.Role && before.HardState == after.HardState && before.Leader == after.Leader && before.Last == after.Last,
            "I17", node, "is changed by a pre-vote request");
    }

    /// <summary>I7: a range of entries that is handed out begins where the last one ended.</summary>
    public static void HandedOut(CoreNode node, ulong after) =>
        Holds(
            after == node.ApplyThrough,
            "I7",
            node,
            $"hands out entries after {after}, although the last one before was {node.ApplyThrough}");

    private static void CheckMonotonicity(CoreNode node, in CoreStatus status, CoreNode.Observation seen)
    {
        HardState now = status.HardState;
        Holds(now.Term >= seen.Term, "I11", node, $"goes back from term {seen.Term} to {now.Term}");
        Holds(now.Term > seen.Term || seen.Vote.IsNone || now.Vote == seen.Vote, "I11", node, $"votes twice in term {now.Term}");
        Holds(now.Commit >= seen.Commit, "I11", node, $"lowers its commit index from {seen.Commit} to {now.Commit}");
    }

    private static void CheckConsistency(CoreNode node, in CoreStatus status)
    {
        Holds(
            status.HardState.Commit <= status.Last.Index,
            "I12",
            node,
            $"has committed {status.HardState.Commit} of a log that ends at {status.Last}");
        Holds(
            status.Applied <= status.HardState.Commit,
            "I12",
            node,
            $"has applied {status.Applied} while {status.HardState.Commit} is committed");
        Holds(
            node.Durable.Snapshot.Index <= node.Applied,
            "I12",
            node,
            $"has applied {node.Applied} below its snapshot at {node.Durable.Snapshot.Index}");
        Holds(status.Last == node.Log.Last, "I12", node, $"reports that its log ends at {status.Last}, but it ends at {node.Log.Last}");
        // What the core takes for durable must be on the disk, entry for entry. Overlapping appends could cause an ABA error here.
        if (status.Durable.Index >= node.Durable.Base.Index)
            Holds(
                node.Durable.Covers(status.Durable),
                "I13",
                node,
                $"reports {status.Durable} as durable, but its disk ends at {node.Durable.Last}");
        Holds(
            status.Role is RaftRole.Follower or RaftRole.Leader || MembershipInvariants.MayCampaign(node, status),
            "I9",
            node,
            $"campaigns, though it is no voter of {status.Configuration}");
    }

    /// <summary>I4, I5 and I8.</summary>
    private void Committed(CoreNode node, in CoreStatus status, ulong seenCommit)
    {
        ulong commit = status.HardState.Commit;
        ulong from = Math.Max(seenCommit, node.Log.Base.Index) + 1;
        if (node.Log.Base.Index > seenCommit && node.Log.Base.Index <= commit)
            Holds(
                node.Log.Base.Index <= ledger.LastCommitted && ledger.TermAt(node.Log.Base.Index) == node.Log.Base.Term,
                "I4", node, $"has a snapshot at {node.Log.Base} that differs from the entry committed there");
        for (ulong index = from; index <= commit; index++)
        {
            LogPosition position = node.Log[index].Position;
            if (index <= ledger.LastCommitted)
                Holds(
                    ledger.TermAt(index) == position.Term,
                    "I4",
                    node,
                    $"commits {position}, although {ledger.TermAt(index)}/{index} was committed there");
            else
                ledger.Commit(position, status.HardState.Term);
        }

        if (status.Role != RaftRole.Leader)
            return;
        LogPosition last = node.Log[commit].Position;
        Holds(last.Term == status.HardState.Term, "I8", node, $"commits {last} by counting in term {status.HardState.Term}");
        // The commit may have caused a change of the configuration in the same step. Then the previous configuration applies.
        bool stored = IsStored(last, status.Configuration) || (node.Seen.Configuration is { } before && IsStored(last, before));
        Holds(stored, "I5", node, $"commits {last}, which isn't on the disks of a quorum of {status.Configuration}");
    }

    private bool IsStored(LogPosition position, Configuration configuration) =>
        Majorities.Have(configuration, id => nodes[(int)id.Value - 1].Durable.Covers(position));
}
