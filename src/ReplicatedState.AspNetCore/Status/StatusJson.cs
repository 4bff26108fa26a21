using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;
using ReplicatedState.AspNetCore.Administration;
using ReplicatedState.AspNetCore.Health;

namespace ReplicatedState.AspNetCore.Status;

/// <summary>Writes the responses of the HTTP interface without reflection.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower, WriteIndented = true)]
[JsonSerializable(typeof(StatusReport))]
[JsonSerializable(typeof(HealthReport))]
[JsonSerializable(typeof(ConsensusHealth))]
[JsonSerializable(typeof(NodeInfo))]
[JsonSerializable(typeof(NodeListReport))]
[JsonSerializable(typeof(LeadershipInfo))]
[JsonSerializable(typeof(ClusterStatusReport))]
[JsonSerializable(typeof(QuorumReport))]
[JsonSerializable(typeof(NodeChangeReport))]
[JsonSerializable(typeof(NodeRemovalReport))]
[JsonSerializable(typeof(TransferReport))]
[JsonSerializable(typeof(SnapshotReport))]
[JsonSerializable(typeof(ChangeReport))]
[JsonSerializable(typeof(DrainReport))]
[JsonSerializable(typeof(ComparisonReport))]
[JsonSerializable(typeof(UpgradeReport))]
[JsonSerializable(typeof(ActivationReport))]
[JsonSerializable(typeof(Runtime.Administration.LogPage))]
internal sealed partial class StatusJson : JsonSerializerContext
{
    /// <summary>Writes quotation marks and non-ASCII text unescaped, because operators read the output.</summary>
    public static StatusJson Readable { get; } = new(new JsonSerializerOptions
    {
        PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower,
        WriteIndented = true,
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping
    });
}
