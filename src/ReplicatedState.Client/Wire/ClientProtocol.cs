using System.Globalization;
using Grpc.Core;

namespace ReplicatedState.Client.Wire;

/// <summary>The names from <c>client.proto</c>, and the gRPC methods that this client calls.</summary>
internal static class ClientProtocol
{
    public const string ServiceName = "replicatedstate.client.v1.StateMachines";

    /// <summary>The number of the repeated field of <c>RequestBatch</c> and <c>ReplyBatch</c>.</summary>
    public const int BatchItem = 1;

    /// <summary><c>KIND_CANCEL</c>. The stream handles it, so it is no kind of call.</summary>
    public const byte CancelKind = 7;

    /// <summary>The maximum size in bytes of a message with several calls. A larger call is sent in a message of its own.</summary>
    public const int BatchSizeTarget = 64 * 1024;

    /// <summary>
    /// The header in which each side of a <c>Call</c> announces the maximum size of a call or result that it accepts, in bytes. A larger
    /// message would end the stream, and with it every other call.
    /// </summary>
    public const string MessageSizeHeader = "max-message-size";

    /// <summary>
    /// The header with which a node says that the dialled address may lead to another node on the next connection. Its value is the number
    /// of members, which may share that address. Earlier releases send 1.
    /// </summary>
    public const string GatewayHeader = "consensus-gateway";

    /// <summary>The header of a member's own client, whose calls no node forwards. An outdated name could lead them in a circle.</summary>
    public const string MemberHeader = "consensus-member";

    /// <summary>The header in which a node names its <c>cluster_id</c>.</summary>
    public const string ClusterHeader = "consensus-cluster-id";

    /// <summary>The header in which a node names its <see cref="ClusterIdentity"/>.</summary>
    public const string IdentityHeader = "consensus-cluster-identity";

    /// <summary>The header with which a node says that it reads no call of this stream, for the reason <see cref="Full"/>.</summary>
    public const string FullHeader = "consensus-full";

    /// <summary>Why a node refuses a further client.</summary>
    public const string Full = "The node has the maximum number of client connections (transport.max_connections).";

    /// <summary>Why a node refuses a call while too many bytes wait for its client.</summary>
    public const string SlowClient = "The client reads its replies slower than it asks.";

    /// <summary>A node never refuses a result of up to this many bytes for that reason.</summary>
    public const int SmallResultMax = 4096;

    /// <summary>The largest result that comes with changed members. A larger one might exceed the message size with them.</summary>
    public const int ResultWithMembersMax = 4096;

    /// <summary>The stream of calls.</summary>
    public static StreamName Call { get; } = new(ServiceName, "Call");

    /// <summary>Creates this side's header.</summary>
    public static Metadata Accept(int messageSizeMax) =>
        new() { { MessageSizeHeader, messageSizeMax.ToString(CultureInfo.InvariantCulture) } };

    /// <summary>Returns the maximum size that the other side announced; null if its release doesn't announce one.</summary>
    public static int? AcceptedBy(Metadata headers) => SizeIn(headers.GetValue(MessageSizeHeader));

    /// <summary>Returns the size in a <see cref="MessageSizeHeader"/>; null if there is none.</summary>
    public static int? SizeIn(string? header) =>
        int.TryParse(header, NumberStyles.None, CultureInfo.InvariantCulture, out int size) ? size : null;
}
