using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using ReplicatedState.Client;

// The namespace in which callers look for AddX methods.
namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Registers a client for a cluster that runs in other processes.</summary>
public static class ReplicatedStateClientServiceCollectionExtensions
{
    /// <summary>
    /// Registers a <see cref="ReplicatedStateClient"/>, which is created on first use. Returns a builder for the typed clients of its
    /// machines.
    /// </summary>
    /// <remarks>
    /// To use several clusters in one process, call this once for each, and add each cluster's machines to the builder of its call.
    /// </remarks>
    /// <param name="services">The services of any host; ASP.NET Core isn't required.</param>
    /// <param name="configure">
    /// Sets the options. It must add at least one node to <see cref="ReplicatedStateClientOptions.Endpoints"/>.
    /// </param>
    public static ReplicatedStateClientBuilder AddReplicatedStateClient(
        this IServiceCollection services, Action<ReplicatedStateClientOptions> configure)
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentNullException.ThrowIfNull(configure);
        object cluster = new();
        services.AddKeyedSingleton(cluster, (provider, _) =>
        {
            var options = new ReplicatedStateClientOptions
            {
                WatchesEnd = provider.GetService<IHostApplicationLifetime>()?.ApplicationStopping ?? default
            };
            configure(options);
            return new ReplicatedStateClient(options, provider.GetService<ILoggerFactory>());
        });
        var unkeyed = ServiceDescriptor.Singleton(provider => provider.GetRequiredKeyedService<ReplicatedStateClient>(cluster));
        services.Add(unkeyed);
        return new ReplicatedStateClientBuilder(services, provider =>
        {
            // The container disposes in reverse order of resolution, once for each registration. If the unkeyed one were resolved later,
            // the client would be disposed before the services that use this typed client.
            if (services.LastOrDefault(IsUnkeyedClient) == unkeyed)
                _ = provider.GetService<ReplicatedStateClient>();
            return provider.GetRequiredKeyedService<ReplicatedStateClient>(cluster);
        });
    }

    private static bool IsUnkeyedClient(ServiceDescriptor service) =>
        service.ServiceType == typeof(ReplicatedStateClient) && !service.IsKeyedService;
}
