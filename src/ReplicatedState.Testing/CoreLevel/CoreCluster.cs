using System.Buffers.Binary;
using ReplicatedState.Consensus;

namespace ReplicatedState.Testing.CoreLevel;

/// <summary>
/// A few cores with simulated disks and state machines. A host decides what happens next and makes one call at a time. After every call the
/// effects are carried out as in a real node, and the invariants are checked.
/// </summary>
/// <remarks>Not safe for concurrent use. Every method may throw <see cref="SimulationViolationException"/>.</remarks>
public sealed partial class CoreCluster
{
    private readonly CoreNode[] _nodes;
    private readonly ICoreClusterHost _host;
    private readonly VirtualClock _clock;
    private readonly SeededRandom _random;
    private readonly bool _clocksAgree;
    private readonly CoreInvariants _invariants;
    private readonly LeaseInvariants _leaseInvariants;
    private readonly AvailabilityInvariants _availability;
    private readonly ElectionInvariants _elections;
    private readonly SlabPool _payloads = new();
    private readonly Effects _effects = new();
    private readonly List<ProposalData> _batch = [];
    private ulong _commandsMade;

    /// <summary>Forms a group. Every log begins with the committed entry of term 1 that makes all nodes voters.</summary>
    /// <param name="nodes">The number of nodes. Their ids are 1, 2, ….</param>
    /// <param name="configOf">The configuration of a node's core.</param>
    /// <param name="host">Decides when things happen.</param>
    /// <param name="clock">The virtual clock.</param>
    /// <param name="random">The random numbers, for example for election timeouts.</param>
    /// <param name="spares">The number of additional nodes, with the next ids, that aren't members of the group.</param>
    /// <param name="clocksAgree">Whether the clocks of all nodes show the same time; otherwise each one starts at a random time.</param>
    public CoreCluster(
        int nodes,
        Func<RaftId, CoreConfig> configOf,
        ICoreClusterHost host,
        VirtualClock clock,
        SeededRandom random,
        int spares = 0,
        bool clocksAgree = false)
    {
        _clocksAgree = clocksAgree;
        _host = host;
        _clock = clock;
        _random = random;
        _nodes = new CoreNode[nodes + spares];
        for (int i = 0; i < _nodes.Length; i++)
            _nodes[i] = new CoreNode(i, configOf(new RaftId((ulong)i + 1)));
        Configuration = Configuration.Of(_nodes.Take(nodes).Select(n => n.Id));
        _invariants = new CoreInvariants(Ledger, _nodes);
        _leaseInvariants = new LeaseInvariants(Ledger, _nodes, clock);
        _availability = new AvailabilityInvariants(_nodes);
        _elections = new ElectionInvariants(Ledger, _nodes);
        Form();
    }

    /// <summary>The nodes, by number.</summary>
    public IReadOnlyList<CoreNode> Nodes => _nodes;

    /// <summary>All writes, commits and leaders of the run.</summary>
    public CommitLedger Ledger { get; } = new();

    /// <summary>The initial members.</summary>
    public Configuration Configuration { get; }

    /// <summary>Payloads that are still referenced, by logs, queues and messages.</summary>
    public int PayloadsOutstanding => _payloads.Outstanding;

    /// <summary>The node with an id.</summary>
    public CoreNode this[RaftId id] => _nodes[(int)id.Value - 1];

    /// <summary>Advances a node by one tick.</summary>
    public void Tick(CoreNode node)
    {
        Enter(node).Tick();
        Settle(node);
        _availability.Ticked(node);
    }

    /// <summary>Delivers a message. Does nothing if the node is down.</summary>
    public void Deliver(in Message message)
    {
        CoreNode node = this[message.To];
        if (!node.IsUp)
            return;
        RaftCore core = Enter(node);
        _availability.BeforeDelivery(node, message);
        CoreStatus before = core.Status;
        core.Step(message);
        if (message.Kind == MessageKind.PreVote)
            CoreInvariants.PreVoteLeavesNoTrace(node, before);
        _leaseInvariants.AfterDelivery(node, message, before.HardState);
        Settle(node);
        _availability.AfterDelivery(node, message);
    }

    /// <summary>Proposes a batch of commands, each with this number of bytes.</summary>
    public ProposeResult Propose(CoreNode node, int commands, int bytes)
    {
        Span<byte> content = stackalloc byte[Math.Max(bytes, sizeof(ulong))];
        for (int i = 0; i < commands; i++)
        {
            BinaryPrimitives.WriteUInt64LittleEndian(content, ++_commandsMade);
            _batch.Add(new ProposalData(EntryKind.Command, _payloads.Rent(content)));
        }

        RaftCore core = Enter(node);
        bool isHandingOver = !core.Status.TransferTarget.IsNone;
        ProposeResult result = core.Propose(System.Runtime.InteropServices.CollectionsMarshal.AsSpan(_batch));
        if (result.Outcome == ProposeOutcome.Accepted)
        {
            for (int i = 0; i < commands; i++)
                node.Proposals.Enqueue(new LogPosition(result.FirstIndex + (ulong)i, result.Term), result.FirstIndex + (ulong)i);
        }

        foreach (ProposalData proposal in _batch)
            proposal.Payload.Release();
        _batch.Clear();
        Settle(node);
        if (isHandingOver)
            AvailabilityInvariants.RefusesDuringTransfer(node, result.Outcome != ProposeOutcome.Accepted);
        return result;
    }

    /// <summary>Requests a linearizable read from a node.</summary>
    public void Read(CoreNode node, ReadMode mode)
    {
        var context = new ReadContext(node.Id, (ulong)node.Incarnation, ++node.ReadSequence);
        node.Reads.Add(context, Ledger.LastAcknowledged);
        RaftCore core = Enter(node);
        bool isHandingOver = !core.Status.TransferTarget.IsNone;
        core.RequestRead(context, mode);
        Settle(node);
        if (isHandingOver)
            AvailabilityInvariants.RefusesDuringTransfer(node, !node.Reads.ContainsKey(context));
    }

    /// <summary>Makes a node read its clocks, without any other event.</summary>
    public void Wake(CoreNode node)
    {
        Enter(node);
        Settle(node);
    }

    /// <summary>Transfers leadership, as an operator does.</summary>
    public void Transfer(CoreNode node, RaftId target)
    {
        Enter(node).TransferLeadership(target);
        Settle(node);
    }

    /// <summary>Makes a leader step down, as an operator does.</summary>
    public void StepDown(CoreNode node)
    {
        Enter(node).StepDown();
        Settle(node);
    }

    /// <summary>Changes the members, as an operator does.</summary>
    public ConfigResult Reconfigure(CoreNode node, ConfigChange change, ulong expectedConfigIndex)
    {
        ConfigResult result = Enter(node).ProposeConfig(change, expectedConfigIndex);
        Settle(node);
        return result;
    }

    /// <summary>Makes a node campaign without waiting for its timer.</summary>
    public void Campaign(CoreNode node)
    {
        Enter(node).Campaign();
        Settle(node);
    }

    /// <summary>Reports to a node that its transport can't reach another one.</summary>
    public void ReportUnreachable(CoreNode node, RaftId peer)
    {
        Enter(node).ReportUnreachable(peer);
        Settle(node);
    }

    /// <summary>Stops all nodes and releases all references, so that every payload which is still outstanding was leaked.</summary>
    public void Dispose()
    {
        foreach (CoreNode node in _nodes)
        {
            if (node.IsUp)
                Crash(node, 0);
            node.Durable.Clear();
            node.OldDisk?.Original.Clear();
        }
    }

    private void Form()
    {
        Payload members = _payloads.Rent(ConfigurationCodec.Encode(Configuration));
        var first = new Entry(1, 1, EntryKind.Config, 0, members);
        Ledger.Write(first, 0);
        Ledger.Commit(first.Position, 1);
        foreach (CoreNode node in _nodes)
        {
            if (Configuration.IsMember(node.Id))
            {
                node.Durable.Append(first);
                node.DurableHardState = new HardState(1, RaftId.None, 1);
            }

            Restart(node);
        }

        members.Release();
    }

    private RaftCore Enter(CoreNode node)
    {
        RaftCore core = node.Core ?? throw new InvalidOperationException($"{node} is down");
        core.Clock = node.Clock.Read(_clock);
        if (node.StallWatch?.IsStall(core.Clock, out int missedTicks) == true)
        {
            core.OnClockStall(missedTicks);
            _availability.Stalled(node);
            Settle(node); // the messages about the stall are sent before the core gets any other input
        }

        return core;
    }

    private void Settle(CoreNode node)
    {
        RaftCore core = node.Core!;
        while (core.HasEffects)
        {
            core.TakeEffects(_effects);
            Execute(node);
        }

        _invariants.AfterStep(node);
        _leaseInvariants.AfterStep(node);
        _availability.AfterStep(node);
        _elections.AfterStep(node);
    }

    private void Execute(CoreNode node)
    {
        if (_effects.LostEntries is { } lost && !DetectsOldDisk(node))
            throw new SimulationViolationException(
                "core",
                string.Create(
                    System.Globalization.CultureInfo.InvariantCulture,
                    $"{node.Id} holds entries up to {lost.Last} only, after it acknowledged {lost.Acknowledged}"));
        if (_effects.Persist is { } operation)
            Queue(node, operation);
        foreach (Message message in _effects.SendNow)
        {
            _availability.OnSend(node, message);
            Send(node, message);
        }

        if (_effects.ApplyThrough > _effects.ApplyAfter)
        {
            CoreInvariants.HandedOut(node, _effects.ApplyAfter);
            node.ApplyThrough = _effects.ApplyThrough;
            _host.OnApplyQueued(node);
        }

        foreach (ConfirmedRead read in _effects.Reads)
        {
            CoreInvariants.AnswersOnce(node, node.Reads.Remove(read.Context, out ulong mustSee));
            CoreInvariants.ReadAnswered(node, read, mustSee);
            if (read.Index > node.Applied)
                node.ConfirmedReads.Add(read);
            else
                node.ReadsServed++;
        }

        foreach (ReadContext context in _effects.ReadsFailed)
            CoreInvariants.AnswersOnce(node, node.Reads.Remove(context));
        foreach (SnapshotNeed need in _effects.SnapshotNeeds)
        {
            Invariant.Holds(node.Log.Snapshot.Index >= need.AtLeast, "the executor has the snapshot that compaction relied on");
            _host.OnSnapshotNeeded(node, need.Follower, node.Log.Snapshot);
        }
    }

    private void Send(CoreNode node, in Message message)
    {
        CoreInvariants.Sent(node, message);
        if (node.OldDisk is null) // TryLoseWrites delivers the messages of a node on an old disk itself
            _host.OnSent(node, message);
    }
}
