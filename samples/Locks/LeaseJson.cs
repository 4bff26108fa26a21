using System.Text.Json.Serialization;

namespace LocksSample;

/// <summary>JSON without reflection, for Native AOT.</summary>
[JsonSerializable(typeof(Lease))]
internal sealed partial class LeaseJson : JsonSerializerContext;
