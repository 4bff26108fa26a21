using System.Buffers;
using System.Collections.Immutable;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Transport;

namespace ReplicatedState.Runtime.Wire;

/// <summary>
/// What two nodes tell each other when a stream is opened: their identities, their clusters, and the protocol versions that they support.
/// </summary>
/// <param name="Cluster">The cluster's GUID; null for a node that belongs to none yet.</param>
/// <param name="Epoch">The cluster's epoch.</param>
/// <param name="Node">The RaftId.</param>
/// <param name="ClusterLabel">The configured <c>cluster_id</c>.</param>
/// <param name="Name">The node's name.</param>
/// <param name="PeerAddress">The address for other nodes.</param>
/// <param name="HttpAddress">The address for HTTP clients; may be empty.</param>
/// <param name="WireMin">The oldest version of the wire protocol that it supports.</param>
/// <param name="WireMax">The newest version of the wire protocol that it supports.</param>
/// <param name="PeerNames">The configured members, including the node itself, sorted by ordinal.</param>
/// <param name="Machines">The machines of its binary.</param>
/// <param name="Refusal">In answers: why the stream is refused; null if it is accepted.</param>
internal sealed record Greeting(
    Guid? Cluster,
    uint Epoch,
    RaftId Node,
    string ClusterLabel,
    string Name,
    string PeerAddress,
    string HttpAddress,
    byte WireMin,
    byte WireMax,
    IReadOnlyList<string> PeerNames,
    IReadOnlyList<MachineVersion> Machines,
    string? Refusal = null)
{
    /// <summary>Its <c>transport.max_message_size</c>; 0 if its release doesn't send it.</summary>
    public int MessageBytesMax { get; init; }

    /// <summary>
    /// The addresses at which it last met other nodes. Two nodes that moved while they weren't connected find each other through a third
    /// one.
    /// </summary>
    public IReadOnlyList<NodePlace> Others { get; init; } = [];

    /// <summary>Its <c>advertise_client</c>; empty if it has none, or its release doesn't send it.</summary>
    public string ClientAddress { get; init; } = "";

    /// <summary>Its <c>labels</c>.</summary>
    public ImmutableSortedDictionary<string, string> Labels { get; init; } = NoLabels;

    /// <summary>Whether its release knows frames of kind <see cref="FrameKind.NodeHeartbeat"/>.</summary>
    public bool ReadsNodeHeartbeats { get; init; }

    /// <summary>The name of the node that it dials; empty in other greetings, or if its release doesn't send it.</summary>
    public string ExpectedName { get; init; } = "";

    /// <summary>In a received greeting, the id that it knows for that node; none if it knows none.</summary>
    public RaftId ExpectedId { get; private init; }

    private static readonly ImmutableSortedDictionary<string, string> NoLabels =
        ImmutableSortedDictionary.Create<string, string>(StringComparer.Ordinal);

    private const int ListMax = 1024;
    private const int GreetingBytesMax = 256 * 1024;

    /// <summary>
    /// Shapes only serve to name the difference between two binaries. If there are too many, only the fact that the binaries differ is
    /// reported.
    /// </summary>
    private const int ShapeBytesMax = 64 * 1024;
    private const int ShapesMax = 4096;
    private const int ShapeNameMax = 500;

    /// <summary>Encodes the greeting as a frame of the given kind.</summary>
    public void Write(FrameKind kind, IBufferWriter<byte> into, RaftId to = default)
    {
        using FrameBuffer frame = FrameHeader.RentFrame();
        var writer = new WireWriter(frame);
        writer.Text(ClusterLabel);
        writer.Text(Name);
        writer.Text(PeerAddress);
        writer.Text(HttpAddress);
        writer.Byte(WireMin);
        writer.Byte(WireMax);
        writer.Varint((ulong)PeerNames.Count);
        foreach (string peer in PeerNames)
            writer.Text(peer);
        writer.Varint((ulong)Machines.Count);
        foreach (MachineVersion machine in Machines)
        {
            writer.Text(machine.Name);
            writer.Varint((ulong)machine.Version);
            writer.UInt64(machine.SchemaHash);
        }

        writer.Text(Refusal ?? "");

        // These fields follow the end of the original greeting. Older nodes skip them, and this node skips what newer nodes write behind
        // them.
        bool writesHeartbeats = ReadsNodeHeartbeats || ExpectedName.Length > 0;
        bool writesPlacement = ClientAddress.Length > 0 || Labels.Count > 0 || writesHeartbeats;
        if (writesPlacement || MessageBytesMax > 0 || Machines.Any(static machine => machine.EncodingHash != 0))
        {
            WriteEncodings(writer);
            writer.Varint((ulong)MessageBytesMax);
            writer.Varint((ulong)Others.Count);
            foreach (NodePlace other in Others)
            {
                writer.UInt64(other.Node.Value);
                writer.Text(other.Name);
                writer.Text(other.Address);
            }
        }

        if (writesPlacement)
            WritePlacement(writer);
        if (writesHeartbeats)
            writer.Bool(ReadsNodeHeartbeats);
        if (ExpectedName.Length > 0)
            writer.Text(ExpectedName);
        new FrameHeader(FrameHeader.VersionMin, kind, Cluster ?? Guid.Empty, Epoch, Node, to).Seal(frame);
        into.Write(frame.Written.Span);
    }

    /// <summary>Decodes a greeting.</summary>
    /// <exception cref="WireFormatException">The bytes are no greeting of that kind.</exception>
    public static Greeting Read(FrameKind kind, in ReadOnlySequence<byte> frame)
    {
        FrameHeader header = FrameHeader.Open(frame, GreetingBytesMax, out ReadOnlySequence<byte> body);
        if (header.Kind != kind)
            throw new WireFormatException($"A stream opens with a frame of kind {kind}, not {header.Kind}.");
        if (header.From.IsNone)
            throw new WireFormatException("A greeting comes from a node, and this one names none.");
        var reader = new WireReader(body);
        string label = reader.Text("The cluster's label");
        string name = reader.Text("The node's name");
        string peerAddress = reader.Text("The address");
        string httpAddress = reader.Text("The HTTP address");
        byte wireMin = reader.Byte();
        byte wireMax = reader.Byte();
        var peers = new string[reader.Count(ListMax, "The number of peers")];
        for (int i = 0; i < peers.Length; i++)
            peers[i] = reader.Text("A peer's name");
        var machines = new MachineVersion[reader.Count(ListMax, "The number of machines")];
        for (int i = 0; i < machines.Length; i++)
            machines[i] = new MachineVersion(
                reader.Text("A machine's name"), reader.Count(int.MaxValue, "A machine's version"), reader.UInt64());
        string refusal = reader.Text("The refusal");
        if (!reader.End)
            ReadEncodings(ref reader, machines);
        int messageBytesMax = reader.End ? 0 : reader.Count(int.MaxValue, "The largest message");
        var others = new NodePlace[reader.End ? 0 : reader.Count(ListMax, "The number of other nodes")];
        for (int i = 0; i < others.Length; i++)
            others[i] = new NodePlace(
                new RaftId(reader.UInt64()), reader.Text("Another node's name"), reader.Text("Another node's address"));
        return new Greeting(
            header.Cluster == Guid.Empty ? null : header.Cluster,
            header.Epoch,
            header.From,
            label,
            name,
            peerAddress,
            httpAddress,
            wireMin,
            wireMax,
            peers,
            machines,
            refusal.Length == 0 ? null : refusal)
        {
            MessageBytesMax = messageBytesMax,
            Others = others,
            ClientAddress = reader.End ? "" : reader.Text("The address for clients"),
            Labels = reader.End ? NoLabels : ReadLabels(ref reader),
            ReadsNodeHeartbeats = !reader.End && reader.Bool(),
            ExpectedName = reader.End ? "" : reader.Text("The dialled node's name"),
            ExpectedId = header.To,
        };
    }

    private void WritePlacement(WireWriter writer)
    {
        writer.Text(ClientAddress);
        writer.Varint((ulong)Labels.Count);
        foreach ((string name, string value) in Labels)
        {
            writer.Text(name);
            writer.Text(value);
        }
    }

    private static ImmutableSortedDictionary<string, string> ReadLabels(ref WireReader reader)
    {
        ImmutableSortedDictionary<string, string> labels = NoLabels;
        for (int left = reader.Count(ListMax, "The number of labels"); left > 0; left--)
            labels = labels.SetItem(reader.Text("A label's name"), reader.Text("A label's value"));
        return labels;
    }

    private void WriteEncodings(WireWriter writer)
    {
        int room = ShapeBytesMax;
        foreach (MachineVersion machine in Machines)
        {
            writer.UInt64(machine.EncodingHash);
            writer.Bool(machine.IsEstablished);
            int bytes = machine.Shapes.Sum(static shape => (4 * shape.Type.Length) + 16);
            bool isShown = bytes <= room
                && machine.Shapes.Count <= ShapesMax
                && machine.Shapes.All(static shape => shape.Type.Length <= ShapeNameMax);
            writer.Varint(isShown ? (ulong)machine.Shapes.Count : 0);
            if (!isShown)
                continue;
            room -= bytes;
            foreach (ManifestShape shape in machine.Shapes)
            {
                writer.Text(shape.Type);
                writer.Varint((ulong)shape.Members);
                writer.UInt64(shape.Hash);
            }
        }
    }

    private static void ReadEncodings(ref WireReader reader, MachineVersion[] machines)
    {
        for (int i = 0; i < machines.Length; i++)
        {
            ulong hash = reader.UInt64();
            bool isEstablished = reader.Bool();
            int count = reader.Count(ShapesMax, "The number of shapes");
            ManifestShape[] shapes = count == 0 ? [] : new ManifestShape[count];
            for (int at = 0; at < shapes.Length; at++)
                shapes[at] = new ManifestShape(
                    reader.Text("A type's name"), reader.Count(int.MaxValue, "The number of members"), reader.UInt64());
            machines[i] = machines[i] with { EncodingHash = hash, IsEstablished = isEstablished, Shapes = shapes };
        }
    }
}
