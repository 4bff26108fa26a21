using Microsoft.Extensions.Configuration;

namespace ReplicatedState.AspNetCore.Observability;

/// <summary>
/// Offers <c>observability.tracing.service_name</c> as the setting that OpenTelemetry reads, so the library needs no reference to it.
/// </summary>
/// <param name="options">Reads the options. It is called when OpenTelemetry asks, after the application has added all its sources.</param>
internal sealed class ServiceNameSource(Func<ConsensusOptions> options) : ConfigurationProvider, IConfigurationSource
{
    /// <inheritdoc/>
    public IConfigurationProvider Build(IConfigurationBuilder builder) => this;

    /// <inheritdoc/>
    public override bool TryGet(string key, out string? value)
    {
        value = key == "OTEL_SERVICE_NAME" ? options().Observability.Tracing.ServiceName : null;
        return value is { Length: > 0 };
    }

    /// <inheritdoc/>
    public override void Set(string key, string? value)
    {
        // The other providers keep what the application sets.
    }
}
