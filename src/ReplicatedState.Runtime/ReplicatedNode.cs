using Microsoft.Extensions.Logging;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Administration;
using ReplicatedState.Runtime.Encryption;
using ReplicatedState.Runtime.Formation;
using ReplicatedState.Runtime.Groups;
using ReplicatedState.Runtime.Options;
using ReplicatedState.Runtime.Recovery;
using ReplicatedState.Runtime.Requests;
using ReplicatedState.Runtime.Scheduling;
using ReplicatedState.Runtime.Space;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Runtime.SystemGroup;
using ReplicatedState.Runtime.Telemetry;

namespace ReplicatedState.Runtime.Node;

/// <summary>One node of a cluster: everything between a client's call and its answer.</summary>
/// <remarks>
/// The node has no threads of its own: its parts are actors that the given scheduler runs. Calls are passed to <see cref="Submit"/> from
/// any thread and end on a thread of the node. A node is started once and stopped once.
/// </remarks>
public sealed partial class ReplicatedNode : IRequestSink, IDisposable
{
    private volatile NodeOptions _options;
    private readonly NodeServices _services;
    private readonly IReadOnlyList<MachineRegistration> _machines;
    private readonly Lock _gate = new();
    private readonly List<Action> _whenStopped = [];
    private long _startedAtMs;
    private volatile NodeParts? _parts;
    private volatile NodeState _state = NodeState.Created;

    /// <summary>Creates a node. Nothing happens before <see cref="Start"/>.</summary>
    /// <exception cref="InvalidConfigurationException">
    /// An option can't be used, or two machines have one name; the message names it.
    /// </exception>
    public ReplicatedNode(NodeOptions options, NodeServices services, IReadOnlyList<MachineRegistration> machines)
    {
        ArgumentNullException.ThrowIfNull(options);
        options.Validate();
        foreach (MachineRegistration machine in machines)
        {
            NodeOptions.Require(
                machine.Name.Length > 0 && machine.Name != SystemMachine.MachineName,
                $"a machine instance can't be called '{machine.Name}'");
            NodeOptions.Require(
                !EffectiveVersion.IsAmbiguous(machine.Definition.Manifest.Version),
                $"the machine '{machine.Definition.Manifest.Name}' can't have version {machine.Definition.Manifest.Version}: "
                + $"the numbers from {EffectiveVersion.AmbiguousMin} to {EffectiveVersion.AmbiguousMax} mean something else in the log");
            NodeOptions.Require(
                machines.Count(other => other.Name == machine.Name) == 1, $"two machine instances are called '{machine.Name}'");
        }

        _options = options;
        _services = services;
        _machines = machines;
    }

    /// <summary>Why the node stopped itself; null if it didn't.</summary>
    public NodeFailure? Failure => _parts?.Node.Failure;

    /// <summary>Null before the node has started.</summary>
    internal NodeIdentity? Identity => _parts?.Node.Identity;

    /// <summary>A stray names no cluster. A new client would stay with it, and refuse the right one.</summary>
    NodeIdentity? IRequestSink.Identity => _parts is { Supervisor.IsStray: true } ? Identity! with { ClusterGuid = null } : Identity;

    /// <inheritdoc/>
    void IRequestSink.CountRefused(NodeRequest request, ReplyStatus status) => _parts?.Calls.CountRefused(request, status);

    /// <summary>
    /// Locks and reads the data directory, formats an empty one, and starts to take part in the cluster. Returns without waiting for a
    /// leader.
    /// </summary>
    /// <exception cref="StorageFailedException">The data directory can't be used; the message says why and what to do.</exception>
    /// <exception cref="InvalidConfigurationException">The data directory belongs to a node of another name.</exception>
    public void Start()
    {
        lock (_gate)
        {
            if (_state != NodeState.Created)
                throw new InvalidOperationException("A node is started once.");
            _state = NodeState.Waiting;
        }

        DataDirectory directory = DataDirectory.Open(_services.Disk, _options.Storage.Path);
        ILogStore? store = null;
        try
        {
            if (new DistrustFiles(_services.Disk, directory.DistrustPath).LostEntries is { } lostEntries)
                throw new StorageFailedException(lostEntries);
            RecoveryMarkerFile.RefuseUnfinished(directory);
            string? noRoom = SpaceReserve.GiveUpWhereLow(directory, _options.Storage, _services.Entropy);
            NodeIdentity identity = IdentifyOrFormat(directory);
            if (identity.ClusterGuid is not null)
                new NodeLog(Logger).OpeningLog(_options.Name);
            var protection = DataProtection.Start(
                directory, identity, _options.Storage.MasterKeys, _services.OpenLogStore,
                plain => ClusterFormation.RefuseForgottenCluster(directory, plain, identity), _services.Entropy, EncryptionLog);
            store = protection.Over(_services.OpenLogStore(directory));
            ClusterFormation.RefuseForgottenCluster(directory, store, identity);
            LogOwner.Record(directory, identity);
            var parts = new NodeParts(_options, _services, _machines, directory, protection, store, identity, noRoom, OnClosed);
            _startedAtMs = _services.Clock.MonotonicMs;
            _parts = parts;
            Announce(parts);
            parts.Start();
        }
        catch
        {
            store?.Dispose();
            directory.Dispose();
            throw;
        }
    }

    /// <summary>
    /// Takes over those options that can change while the node runs (<see cref="NodeOptions.Adjust"/>). The others keep their values. Any
    /// thread, after <see cref="Start"/>.
    /// </summary>
    /// <exception cref="InvalidConfigurationException">An option can't be used; nothing has changed. The message names it.</exception>
    public void Adjust(NodeOptions wanted)
    {
        lock (_gate)
        {
            NodeOptions adjusted = _options.Adjust(wanted);
            adjusted.Validate();
            if (_parts is { Node.IsStopped: false })
                _parts.Protection.Rotate(adjusted.Storage.EncryptionKey, EncryptionLog);
            _options = adjusted;
            if (_parts is { } parts)
                parts.Node.Options = adjusted;
        }
    }

    /// <inheritdoc/>
    public void Submit(NodeRequest request)
    {
        ArgumentNullException.ThrowIfNull(request);
        if (_parts is { Node.IsStopped: false } parts)
            parts.Calls.Submit(request);
        else
            CallIntake.Refuse(request, ReplyStatus.NodeStopped, StopSentence);
    }

    /// <summary>
    /// Why the other nodes would misread what this process encodes for a machine; null if they understand it. Any thread.
    /// </summary>
    /// <param name="machine">The instance's name; null for the only one.</param>
    public string? WhyMisunderstood(string? machine) => _parts?.Groups.Find(machine)?.Parts.Machine.Difference;

    /// <summary>Requests an operation from one group. Any thread.</summary>
    public void Carry(GroupOperation operation)
    {
        ArgumentNullException.ThrowIfNull(operation);
        if (_parts is not { Node.IsStopped: false } parts)
            operation.Complete(null, StopSentence);
        else if (parts.Groups.Find(operation.Machine) is not { } replica)
            operation.Complete(null, $"This node runs no group '{operation.Machine}'.");
        else if (!replica.Shard.TryPost(ShardMail.Operation(replica, operation)))
            operation.Complete(null, parts.Node.IsStopped ? StopSentence : "The group's queue is full.");
    }

    /// <summary>Requests a change of the cluster. Any thread. <see cref="ClusterAdmin"/> offers the same with methods to await.</summary>
    public void Administer(AdministrationRequest request)
    {
        ArgumentNullException.ThrowIfNull(request);
        if (_parts is { Node.IsStopped: false } parts)
            parts.Administer(request);
        else
            request.Complete(new AdministrationOutcome(AdministrationStatus.NodeStopped, StopSentence));
    }

    /// <summary>Transfers leadership and stops. Returns at once. Commands that arrive meanwhile are redirected or refused.</summary>
    /// <param name="stopped">Called when everything is closed, on a thread of the node.</param>
    public void Stop(Action? stopped = null)
    {
        NodeParts? parts;
        lock (_gate)
        {
            parts = _parts;
            if (parts is null || _state is NodeState.Stopped or NodeState.Failed)
            {
                parts = null;
            }
            else
            {
                if (stopped is not null)
                    _whenStopped.Add(stopped);
                if (_state == NodeState.Stopping)
                    return;
                _state = NodeState.Stopping;
                parts.Node.IsLeaving = true;
            }
        }

        if (parts is null)
            stopped?.Invoke();
        else
            parts.Shards.PostToAll(ShardMail.HandOver());
    }

    /// <summary>
    /// Stops at once, without transferring leadership. This is like a crash, except that all calls end. Does nothing on a node that has
    /// stopped.
    /// </summary>
    public void Dispose()
    {
        if (_parts is { Node: { IsStopped: false } node })
            node.Stop();
    }

    private NodeIdentity IdentifyOrFormat(DataDirectory directory)
    {
        if (directory.ReadIdentity() is { } identity)
        {
            NodeOptions.Require(
                identity.Name == _options.Name,
                $"the data directory {directory.Path} belongs to the node '{identity.Name}', and node_id says '{_options.Name}'");
            LogOwner.Require(directory, identity);
            // The identity is written again, because it has to be durable before the node uses it. An earlier run may have ended after a
            // rename that only the cache holds.
            directory.WriteIdentity(identity);
            return identity;
        }

        var formatted = new NodeIdentity(null, 0, new RaftId(_services.Entropy.DrawUInt64()), _options.Name);
        directory.WriteIdentity(formatted);
        return formatted;
    }

    internal NodeParts RunningParts => _parts is { Node.IsStopped: false } parts ? parts : throw new NodeStoppedException(StopSentence);

    /// <summary>What an operator can read of the node's data; null before the start.</summary>
    internal NodeData? Data => _parts?.Data;

    private ILogger Logger => new NodeScopeLogger(_services.Loggers.CreateLogger("ReplicatedState.Node"), _options);

    private EncryptionLog EncryptionLog => new(Logger);

    private string StopSentence => _parts?.Node.StopSentence
        ?? $"Node {_options.Name} has not been started. It starts with its host, so call it later, as from a BackgroundService.";

    /// <summary>Has the leader confirm a barrier. It ends with a reply in any case. Any thread.</summary>
    internal void Confirm(GroupReplica replica, QueryBarrier barrier) => _parts!.Calls.Post(replica, barrier);

    /// <summary>Closes everything when all shards are done, on the last one's thread.</summary>
    private void OnClosed()
    {
        NodeParts parts = _parts!;
        parts.Close();
        Action[] callbacks;
        lock (_gate)
        {
            _state = parts.Node.Failure is null ? NodeState.Stopped : NodeState.Failed;
            callbacks = [.. _whenStopped];
        }

        if (parts.Node.Failure is { } failure)
        {
            Failed?.Invoke(failure);
            CallBack(OnFailed, failure);
        }

        foreach (Action callback in callbacks)
            CallBack(callback);
    }
}
