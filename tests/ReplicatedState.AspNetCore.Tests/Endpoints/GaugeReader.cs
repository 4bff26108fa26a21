using System.Buffers;
using MessagePack;
using ReplicatedState.AspNetCore.InProcess;
using ReplicatedState.Client;
using ReplicatedState.Integration;
using ReplicatedState.Runtime.Groups;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Requests;
using ReplicatedState.Runtime.Scheduling;

namespace ReplicatedState.AspNetCore.Tests.Endpoints;

/// <summary>Reads a gauge through <see cref="SharedReads"/> alone. The typed client wouldn't show which path a query took.</summary>
internal sealed class GaugeReader(ReplicatedNode node, IGaugeClient client, IClock clock, Action<GroupReplica, QueryBarrier> confirm)
{
    private readonly SharedReads _reads = new(() => node.TakingQueries("gauge"), confirm, clock);

    public static long LevelOf(EndpointReply reply)
    {
        Assert.Equal((Delivery.Answered, ReplyStatus.Ok), (reply.Delivery, reply.Status));
        using ReplyBuffer body = reply.Body;
        return new MessagePackReader(body.Bytes).ReadInt64();
    }

    public Task<EndpointReply>? TryBegin(int how = Gauge.Plain, CancellationToken token = default)
    {
        var query = new ArrayBufferWriter<byte>();
        var writer = new MessagePackWriter(query);
        GaugeWire.LevelQuery.Write(ref writer, how);
        writer.Flush();
        return _reads.TryBegin(query.WrittenMemory, Eventually.Patience, token)?.Task.AsTask();
    }

    /// <summary>Begins a query as soon as the node allows it. A machine has to prove quick, and again after an interruption.</summary>
    public async Task<Task<EndpointReply>> BeginAsync(int how = Gauge.Plain, CancellationToken token = default)
    {
        using var patience = new CancellationTokenSource(Eventually.Patience);
        Task<EndpointReply>? reply;
        while ((reply = TryBegin(how, token)) is null)
        {
            await client.LevelAsync(Gauge.Plain, cancellationToken: patience.Token);

            // Waits for the machine's lock. The thread that answered may still hold it, and the next query would give up.
            _ = node.RunningParts.Groups.Find("gauge")!.Parts.Machine.HasApplied(1);
        }

        return reply;
    }
}
