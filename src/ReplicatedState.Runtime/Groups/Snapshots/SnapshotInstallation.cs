using System.Globalization;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Apply;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Snapshots;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Runtime.SystemGroup;

namespace ReplicatedState.Runtime.Groups;

/// <summary>Replaces this replica's state with that of a snapshot: from the disk when the group is opened, or from the leader.</summary>
/// <remarks>
/// A leader sends its snapshot when its log no longer reaches back far enough, and when this replica's state is missing or wrong. A
/// snapshot may be unreadable. The log above it is complete, so the node continues to vote and store. It lacks the state, which another
/// node may have, or which a corrected binary may be able to read.
/// </remarks>
internal sealed class SnapshotInstallation(
    NodeContext node,
    ClusterGroup group,
    ClusterView view,
    RaftCore core,
    GroupLog log,
    GroupMachineSlot machine,
    MachineSource? machines,
    MachineLoans loans,
    ApplyLoop apply,
    SnapshotBacklog backlog,
    LogCompaction compaction,
    ReplicaTrust trust,
    ProposalWaiters waiters,
    ILogStore logStore,
    SnapshotStore store,
    SnapshotWorker files,
    GroupStorage storage)
{
    private Install? _install;
    private ulong _readableFrom;
    private int _unreadables;
    private long _askAfterMs;

    /// <summary>Snapshots that were received from a leader and installed.</summary>
    public long Installed { get; private set; }

    /// <summary>The index of the snapshot that is being read; null if there is none.</summary>
    public ulong? Reading => _install?.Meta.Index;

    /// <summary>Reads the state that the disk has from an earlier run.</summary>
    public void Open(SnapshotMeta snapshot) => Begin(new Install(RaftId.None, snapshot) { IsDurable = true });

    /// <summary>Asks for a snapshot, because the disk has none, and this binary has dropped the version that the log begins with.</summary>
    public void OpenWithoutState()
    {
        _readableFrom = 1;
        string sentence = string.Create(
            CultureInfo.InvariantCulture,
            $"Group {group.Id} ('{group.Name}') on '{node.Options.Name}' has no state yet, because its log begins at machine version "
            + $"{group.Genesis.MachineVersion}, and this binary's OldestVersion is {machines!.Manifest.OldestVersion}. "
            + $"That is normal for a new member: the node takes the state from another one. If no node has a state, install a build "
            + $"with the migration, activate its version unless that is in effect, and take a snapshot on each node. The log is kept.");
        machine.LoseState(sentence, applied: 0);
        node.Log.WaitsForState(sentence);
    }

    /// <summary>A snapshot has arrived from the leader. The core decides whether its log needs it.</summary>
    public void OnReceived(ReceivedSnapshot received)
    {
        if (_install is not null)
            return;
        if (core.OnSnapshotReceived(received.From, received.File.Header.Meta))
            Begin(new Install(received.From, received.File.Header.Meta) { File = received.File });
        else
            TryReinstall(received);
    }

    /// <summary>The core has replaced its log by the snapshot, in an operation that is being written.</summary>
    public void OnLogReplaced(ulong token, SnapshotMeta snapshot)
    {
        Invariant.Holds(_install is { } install && install.Meta.Index == snapshot.Index, "only a snapshot that arrived is installed");
        _install.Token = token;
        waiters.OnSnapshotInstalled(snapshot.Index);
    }

    /// <summary>An operation of the core is durable; true if the state was replaced now.</summary>
    public bool OnPersisted(ulong token)
    {
        if (_install is not { } install || install.Token == 0 || install.Token > token)
            return false;
        install.IsDurable = true;
        return TryFinish();
    }

    /// <summary>The worker has read the snapshot.</summary>
    public void OnRestored(SnapshotRestore restored)
    {
        Invariant.Holds(_install is not null, "a snapshot is read only for an installation");
        _install.Restored = restored;
    }

    /// <summary>True if the snapshot whose metadata is now durable is the one that replaces only the state.</summary>
    public bool TryRecord(SnapshotMeta snapshot)
    {
        if (_install is not { IsReinstall: true, IsDurable: false } install || install.Meta.Index != snapshot.Index)
            return false;
        log.SetSnapshot(snapshot);
        install.IsDurable = true;
        return true;
    }

    /// <summary>
    /// Replaces the state as soon as the log that belongs to it is durable (P9), the new state has been read, and the old one isn't lent.
    /// True if the state was replaced or dropped.
    /// </summary>
    public bool TryFinish()
    {
        if (_install is not { IsDurable: true, Restored: { } restored } install || machine.IsLent)
            return false;
        if (restored.LacksRoom)
        {
            ReadWithoutOldState(install);
            return true;
        }

        _install = null;
        apply.IsSuspended = false;
        apply.AwaitsStateHash = false; // a hash of the new state would have an index that the leader never compares
        SnapshotMeta meta = install.Meta;
        if (restored.Machine is { } state)
            machine.Fill(state);
        else if (restored.Flaw is null)
            machine.Skip(meta.Index);
        if (restored.Flaw is not null)
            OnUnreadable(meta, restored);
        apply.Extend(meta.Index);
        backlog.Reset(restored.Bytes, node.Clock.MonotonicMs);
        core.OnApplied(meta.Index);

        // Also behind an unreadable one from the leader: a start reads only the recorded file, and the leader may send one after another.
        // At a start, older files are those that the last run didn't get to delete.
        if (!install.From.IsNone || restored.Flaw is null)
            files.DeleteOlder(group.Id, meta.Position);
        if (!install.From.IsNone && machine.WhyUnreadable is null)
        {
            Installed++;
            node.Heap?.OnDropped(restored.Bytes); // the old state, whose size isn't known
            node.OnReplicaChanged(new ReplicaChange(ReplicaChangeKind.SnapshotInstalled, group.Name, meta.Index));
            node.Log.SnapshotInstalled(group.Id, group.Name, meta.Index, install.From, view.NameOf(install.From));
            trust.OnStateReplaced(meta.Index);
            if (install.IsReinstall)
                compaction.OnReinstalled(meta.Index);
        }

        // The members and groups in the system group's snapshot take effect now, because no later entry has to mention them again.
        if (group.Id == GroupId.System)
            view.Replace(((SystemMachine)machine.Machine!.Machine).State);
        return true;
    }

    /// <summary>The lowest index of a snapshot that this replica needs from the leader; 0 if it needs none.</summary>
    public ulong Wanted(long nowMs)
    {
        if (_install is not null || nowMs < Math.Max(_askAfterMs, trust.ReinstallAfterMs) || machine.Difference is not null)
            return 0;

        // The store takes no snapshot that is older than one whose record is on its way.
        return machine.WhyUnreadable is not null ? _readableFrom : trust.WantedSnapshot(Math.Max(log.Snapshot.Index, storage.LastRecord));
    }

    private void Begin(Install install)
    {
        _install = install;
        apply.IsSuspended = true;
        ILogStore? wholeLog = install.From.IsNone && log.Base.Index == 0 ? logStore : null;
        loans.Give(new SnapshotRestore(store, group.Id, machines, install.Meta, install.File, wholeLog)
        {
            LastIndex = log.LastIndex,
            Guard = machine.IsFilled && group.Id != GroupId.System ? node.Heap : null,
        });
    }

    /// <summary>The snapshot is on record, so the replica goes on as after a restart: it votes and stores, and has no state yet.</summary>
    private void ReadWithoutOldState(Install install)
    {
        install.Restored = null;
        machine.Drop();
        node.Log.DropsOldState(group.Id, group.Name, install.Meta.Index);
        loans.Give(new SnapshotRestore(store, group.Id, machines, install.Meta, install.File, wholeLog: null)
        {
            LastIndex = log.LastIndex,
            Collector = node.Heap,
        });
    }

    /// <summary>
    /// Installs a state from the leader although the log is complete: only the state is replaced, and the committed entries above it are
    /// applied again. The snapshot's metadata is persisted first, as for a snapshot of this replica's own state, so that a crash leaves
    /// either the old or the new one.
    /// </summary>
    private void TryReinstall(ReceivedSnapshot received)
    {
        SnapshotMeta meta = received.File.Header.Meta;
        ulong wanted = Wanted(core.Clock.MonotonicMs);
        if (wanted == 0 || meta.Index < wanted || meta.Index > apply.Through || meta.Index < log.Base.Index
            || received.From != core.Status.Leader || log.TermAt(meta.Index) != meta.Term)
            return;
        bool isOnRecord = meta.Index == log.Snapshot.Index;
        if (!isOnRecord)
            storage.RecordSnapshot(meta);
        Begin(new Install(received.From, meta) { File = received.File, IsReinstall = true, IsDurable = isOnRecord });
    }

    private void OnUnreadable(SnapshotMeta meta, SnapshotRestore restored)
    {
        if (restored.Machine is not null)
        {
            compaction.OnUnreadable(meta.Index);
            node.Log.ReplaysWholeLog(group.Id, group.Name, meta.Index, restored.Flaw!);
            return;
        }

        _readableFrom = restored.IsDamaged ? meta.Index : meta.Index + 1;
        if (_unreadables++ > 0)
            _askAfterMs = core.Clock.MonotonicMs + ReplicaTrust.ReinstallPauseMs(node.Options.Raft, _unreadables);
        string sentence = string.Create(
            CultureInfo.InvariantCulture,
            $"Group {group.Id} ('{group.Name}') on '{node.Options.Name}' has no state, "
            + $"because its snapshot behind entry {meta.Index} can't be read: {ApplicationText.Shorten(restored.Flaw!)}. "
            + $"The node votes and stores, answers nothing of the group, and takes the state from a node that has it. "
            + $"Where none has, install a binary that can read the snapshot, and restart: the snapshot and the log are kept.");
        machine.LoseState(sentence, meta.Index);
        node.Log.StateUnreadable(sentence);
    }

    /// <summary>
    /// A snapshot that replaces the state. It comes from a leader or, if <paramref name="from"/> is none, from the disk when the group is
    /// opened.
    /// </summary>
    private sealed class Install(RaftId from, SnapshotMeta meta)
    {
        public RaftId From { get; } = from;

        public SnapshotMeta Meta { get; } = meta;

        /// <summary>Its file, if it was just received and checked.</summary>
        public StoredSnapshot? File { get; init; }

        /// <summary>True if only the state is replaced, because the log holds everything above it.</summary>
        public bool IsReinstall { get; init; }

        /// <summary>The token of the operation that persists its metadata; 0 until the core has issued that operation.</summary>
        public ulong Token { get; set; }

        /// <summary>True when that operation is durable.</summary>
        public bool IsDurable { get; set; }

        /// <summary>The state, once it has been read.</summary>
        public SnapshotRestore? Restored { get; set; }
    }
}
