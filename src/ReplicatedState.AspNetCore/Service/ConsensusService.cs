using System.Buffers;
using System.Text.Json;
using System.Text.Json.Nodes;
using ReplicatedState.AspNetCore.Administration;
using ReplicatedState.AspNetCore.Calls;
using ReplicatedState.AspNetCore.Configuration;
using ReplicatedState.AspNetCore.Health;
using ReplicatedState.AspNetCore.InProcess;
using ReplicatedState.Json;
using ReplicatedState.Runtime.Node;

namespace ReplicatedState.AspNetCore.Service;

/// <summary>The node of this process, for one of its groups.</summary>
internal sealed class ConsensusService(ConsensusParts parts, string? group) : IConsensusService
{
    private static readonly JsonDocumentOptions Deep = new() { MaxDepth = 1_000 };

    public LeaderWork LeaderWork => parts.LeaderWork;

    /// <summary>Whether the application has begun to stop, which ends watches before it ends hosted services.</summary>
    public bool IsStopping => parts.Client.Options.WatchesEnd.IsCancellationRequested;

    /// <inheritdoc/>
    public string NodeId => parts.Configuration.NodeName;

    /// <inheritdoc/>
    public bool IsLeader => Leadership.IsLeader;

    /// <inheritdoc/>
    public string? Leader => Leadership.LeaderId;

    /// <inheritdoc/>
    public ulong Term => Leadership.Term;

    /// <inheritdoc/>
    public string Role => Leadership.CurrentRole;

    private LeadershipInfo Leadership => parts.Cluster.Leadership(group);

    /// <inheritdoc/>
    public IConsensusService ForGroup(string group)
    {
        ArgumentException.ThrowIfNullOrEmpty(group);
        return new ConsensusService(parts, group);
    }

    /// <inheritdoc/>
    public async ValueTask<ConsensusResult> ApplyAsync(
        string command, JsonObject? payload = null, string? idempotencyKey = null, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(command);
        (JsonCalls calls, IStateMachineChannel channel) = Machine();
        JsonCall call = calls.Command(command);
        if (idempotencyKey is not null)
            channel = channel.WithIdempotencyKey(idempotencyKey);
        using ReplyBuffer reply = await channel.CommandAsync(Encode(channel, call, payload), cancellationToken).ConfigureAwait(false);
        return new ConsensusResult { Result = Decode(call, reply), Index = reply.Index, Term = reply.Term };
    }

    /// <inheritdoc/>
    public async ValueTask<ConsensusResult> ReadAsync(
        string? query, JsonObject? payload = null, ReadConsistency? consistency = null, CancellationToken cancellationToken = default)
    {
        (JsonCalls calls, IStateMachineChannel channel) = Machine();
        JsonCall call = calls.Query(query);
        RequestBuffer request = Encode(channel, call, payload);
        ReadConsistency level = consistency ?? call.DefaultConsistency;
        if (call.IsPaged)
            return await ReadPagesAsync(call, channel.QueryPagesAsync(request, level, cancellationToken)).ConfigureAwait(false);
        using ReplyBuffer reply = await channel.QueryAsync(request, level, cancellationToken).ConfigureAwait(false);
        return new ConsensusResult { Result = Decode(call, reply), Index = reply.Index };
    }

    /// <inheritdoc/>
    public ValueTask<NodeInfo> AddNodeAsync(string nodeId, string address, int port, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(nodeId);
        if (Uri.CheckHostName(address) == UriHostNameType.Unknown)
            throw new ArgumentException($"'{address}' is no host name or IP address.", nameof(address));
        ArgumentOutOfRangeException.ThrowIfLessThan(port, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(port, 65_535);
        return parts.Changes.AddAsync(nodeId, address, port, asLearner: false, ClusterChanges.DefaultTimeout, cancellationToken);
    }

    /// <inheritdoc/>
    public ValueTask RemoveNodeAsync(string nodeId, bool force = false, CancellationToken cancellationToken = default) =>
        parts.Changes.RemoveAsync(nodeId, force, ClusterChanges.DefaultTimeout, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<LeadershipInfo> TransferLeadershipAsync(string nodeId, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(nodeId);
        return parts.Changes.TransferAsync(nodeId, group, ClusterChanges.DefaultTimeout, cancellationToken);
    }

    /// <inheritdoc/>
    public ValueTask<LeadershipInfo> StepDownAsync(CancellationToken cancellationToken = default) =>
        parts.Changes.TransferAsync(target: null, group, ClusterChanges.DefaultTimeout, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<SnapshotInfo> SnapshotAsync(CancellationToken cancellationToken = default) =>
        parts.Changes.TakeSnapshotAsync(group, ClusterChanges.SnapshotTimeout, cancellationToken);

    /// <inheritdoc/>
    public ClusterInfo GetClusterInfo() => parts.Cluster.Describe(group);

    /// <inheritdoc/>
    public ConsensusStats GetStats()
    {
        NodeStatus status = parts.Node.Status;
        return parts.Stats.Describe(status, parts.Cluster.Find(status, group), isNamed: group is not null, parts.Stats.Sizes.Measure());
    }

    /// <inheritdoc/>
    public ConsensusHealth GetHealthStatus() => parts.HealthReporter.Report();

    /// <inheritdoc/>
    public ValueTask HealthCheckAsync(CancellationToken cancellationToken = default) =>
        parts.Health.ReadinessFailure() is { } reason
            ? ValueTask.FromException(new NodeNotReadyException(reason))
            : ValueTask.CompletedTask;

    /// <inheritdoc/>
    public IAsyncEnumerable<LeadershipInfo> WatchLeadershipAsync(CancellationToken cancellationToken = default) =>
        parts.Feed.LeadershipAsync(group, cancellationToken);

    /// <inheritdoc/>
    public IAsyncEnumerable<IReadOnlyList<NodeInfo>> WatchMembershipAsync(CancellationToken cancellationToken = default) =>
        parts.Feed.MembersAsync(cancellationToken);

    /// <inheritdoc/>
    public IAsyncEnumerable<ConsensusEvent> WatchEventsAsync(CancellationToken cancellationToken = default) =>
        parts.Feed.EventsAsync(cancellationToken);

    private (JsonCalls Calls, IStateMachineChannel Channel) Machine()
    {
        MachineRegistration machine = parts.Machines.Find(group);
        return (machine.Definition.Json, parts.Client.Client.Machine(machine.Name));
    }

    private static RequestBuffer Encode(IStateMachineChannel channel, JsonCall call, JsonObject? payload)
    {
        if (payload is null)
            return CallService.Encode(channel, call, default);
        var text = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(text, new JsonWriterOptions { MaxDepth = Deep.MaxDepth }))
            payload.WriteTo(json);
        using JsonDocument document = JsonDocument.Parse(text.WrittenMemory, Deep);
        return CallService.Encode(channel, call, document.RootElement);
    }

    private static JsonElement Decode(JsonCall call, ReplyBuffer reply) =>
        ElementOf(json => call.WriteResult(new ReadOnlySequence<byte>(reply.Bytes), json));

    private static async ValueTask<ConsensusResult> ReadPagesAsync(JsonCall call, IAsyncEnumerable<ReplyBuffer> pages)
    {
        var text = new ArrayBufferWriter<byte>();
        ulong index = 0;
        var json = new Utf8JsonWriter(text, JsonAnswer.Options);
        await using (json.ConfigureAwait(false))
        {
            json.WriteStartArray();
            await foreach (ReplyBuffer page in pages.ConfigureAwait(false))
            {
                using (page)
                    call.WriteItems(new ReadOnlySequence<byte>(page.Bytes), json);
                index = page.Index;
            }

            json.WriteEndArray();
        }

        return new ConsensusResult { Result = Parse(text), Index = index };
    }

    private static JsonElement ElementOf(Action<Utf8JsonWriter> write)
    {
        var text = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(text, JsonAnswer.Options))
            write(json);
        return Parse(text);
    }

    private static JsonElement Parse(ArrayBufferWriter<byte> text)
    {
        using JsonDocument document = JsonDocument.Parse(text.WrittenMemory, Deep);
        return document.RootElement.Clone();
    }
}
