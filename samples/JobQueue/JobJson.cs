using System.Text.Json.Serialization;

namespace JobQueueSample;

/// <summary>JSON without reflection, for Native AOT.</summary>
[JsonSourceGenerationOptions(UseStringEnumConverter = true)]
[JsonSerializable(typeof(Job))]
internal sealed partial class JobJson : JsonSerializerContext;
