using System.Buffers;
using System.Numerics;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Administration;
using ReplicatedState.Runtime.Formation;
using ReplicatedState.Runtime.Groups;
using ReplicatedState.Runtime.Peers;
using ReplicatedState.Runtime.Snapshots;
using ReplicatedState.Runtime.Transport;
using ReplicatedState.Runtime.Wire;

namespace ReplicatedState.Runtime;

/// <summary>Decodes the frames of other nodes once, and passes them to the shards or actors that they concern. Any thread.</summary>
internal sealed class FrameRouter(
    ShardSet shards,
    GroupDirectory groups,
    InboundFramePool frames,
    SnapshotWorker snapshots,
    ClusterFormation formation,
    Administrator administrator,
    NodeHeartbeats heartbeats) : IFrameRouter
{
    /// <inheritdoc/>
    public void Route(in FrameHeader header, in ReadOnlySequence<byte> body)
    {
        switch (header.Kind)
        {
            case FrameKind.Messages:
                Dispatch(header, body);
                break;
            case FrameKind.NodeHeartbeat:
                heartbeats.OnHeartbeat(header.From, body);
                break;
            case FrameKind.Formation:
                formation.OnOffer(FormationOffer.Read(header, body));
                break;
            case FrameKind.Snapshot:
                var reader = new WireReader(body);
                snapshots.OnMessage(header.From, SnapshotMessage.Read(ref reader));
                break;
            case FrameKind.Report:
                ReplicaReport report = ReplicaReport.Read(body);
                if (groups.Find(report.Group) is { } replica)
                    replica.Shard.TryPost(ShardMail.Report(replica, header.From, report));
                break;
            case FrameKind.Verdict:
                Verdict verdict = Verdict.Read(body);
                if (groups.Find(verdict.Group) is { } judged)
                    judged.Shard.TryPost(ShardMail.Verdict(judged, header.From, verdict));
                break;
            case FrameKind.Administration:
                var message = new WireReader(body);
                administrator.OnMessage(header.From, AdministrationMessage.Read(ref message));
                break;
            default:
                throw new WireFormatException($"A frame of kind {(byte)header.Kind} doesn't belong on an open stream.");
        }
    }

    /// <inheritdoc/>
    public void OnUnreachable(RaftId node) => shards.PostToAll(ShardMail.Unreachable(node));

    private void Dispatch(in FrameHeader header, in ReadOnlySequence<byte> body)
    {
        InboundFrame frame = frames.Rent();
        frame.Decode(body, header.From, header.To);
        ReadOnlySpan<Shard> all = shards.All;
        if (all.Length == 1)
        {
            frame.SharedBy(1);
            Deliver(all[0], frame);
            return;
        }

        ulong concerned = 0;
        foreach (ref readonly Message message in frame.Messages)
            concerned |= 1UL << shards.IndexOf(message.Group);
        frame.SharedBy(BitOperations.PopCount(concerned));
        for (int i = 0; i < all.Length; i++)
        {
            if ((concerned & (1UL << i)) != 0)
                Deliver(all[i], frame);
        }
    }

    /// <summary>Drops the frame if the shard can't keep up, as a network would.</summary>
    private static void Deliver(Shard shard, InboundFrame frame)
    {
        if (!shard.TryPost(frame))
            frame.Release();
    }
}
