using System.Text.Json;
using System.Text.Json.Serialization;

namespace ReplicatedState.AspNetCore.Service;

/// <summary>A <see cref="ConsensusEvent"/> over HTTP.</summary>
internal sealed record EventReport(
    string Kind, long Sequence, DateTimeOffset Time, string NodeId, string? Group, ulong? Term, ulong? Index, string? Reason)
{
    public static EventReport Of(ConsensusEvent change) => new(
        JsonNamingPolicy.SnakeCaseLower.ConvertName(change.Kind.ToString()),
        change.Sequence,
        change.Time,
        change.NodeId,
        change.Group,
        change.Term,
        change.Index,
        change.Reason);
}

/// <summary>Writes an event on one line, as server-sent events need it.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(EventReport))]
internal sealed partial class EventJson : JsonSerializerContext;
