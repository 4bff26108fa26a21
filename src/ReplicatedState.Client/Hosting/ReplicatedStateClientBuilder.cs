using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace ReplicatedState.Client;

/// <summary>Registers the typed clients of a cluster's machines.</summary>
public sealed class ReplicatedStateClientBuilder
{
    private readonly Func<IServiceProvider, ReplicatedStateClient> _client;

    /// <summary>Creates a builder. Its typed clients send their calls through the client that <paramref name="client"/> returns.</summary>
    public ReplicatedStateClientBuilder(IServiceCollection services, Func<IServiceProvider, ReplicatedStateClient> client)
    {
        Services = services;
        _client = client;
    }

    /// <summary>The service collection.</summary>
    public IServiceCollection Services { get; }

    /// <summary>Registers a machine's typed client, <c>I{Name}Client</c>, for dependency injection.</summary>
    /// <typeparam name="TMachine">The annotated class.</typeparam>
    /// <param name="instance">
    /// The name of the machine instance; null for the instance with the machine's own name. If you add several instances of one machine,
    /// request each with its name as the service key. Without a key, the first one is injected. If two clusters have an instance of
    /// the same name, the last registration wins: create the other typed client from its <see cref="ReplicatedStateClient"/>.
    /// </param>
    public ReplicatedStateClientBuilder AddStateMachine<TMachine>(string? instance = null)
        where TMachine : class, IReplicatedStateMachine<TMachine>
    {
        StateMachineDefinition definition = StateMachineDefinition.Of<TMachine>();
        string name = instance ?? definition.Manifest.Name;
        Services.AddKeyedSingleton(definition.ClientType, name, (provider, _) => definition.CreateClient(_client(provider).Machine(name)));
        Services.TryAddSingleton(definition.ClientType, provider => provider.GetRequiredKeyedService(definition.ClientType, name));
        return this;
    }
}
