using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Aspire.Hosting;

/// <summary>Adds a cluster and its nodes to an application, with their endpoints, settings and health checks.</summary>
internal static class Cluster
{
    private const string Http = ReplicatedStateResource.HttpEndpoint;
    private const string Peer = ReplicatedStateResource.PeerEndpoint;

    public static IResourceBuilder<TCluster> Add<TCluster, TNode>(
        IDistributedApplicationBuilder builder, TCluster resource, int nodes, string pathPrefix, Func<string, IResourceBuilder<TNode>> add)
        where TCluster : ReplicatedStateResource<TNode>
        where TNode : IResourceWithEndpoints, IResourceWithEnvironment
    {
        string name = resource.Name;
        ArgumentOutOfRangeException.ThrowIfLessThan(nodes, 1);
        ArgumentNullException.ThrowIfNull(pathPrefix);
        if (builder.ExecutionContext.IsPublishMode)
            throw new DistributedApplicationException(
                $"The cluster '{name}' can't be published, because its nodes would have no lasting disks. Deploy it separately, and call "
                + $"AddConnectionString(\"{name}\") instead if ExecutionContext.IsPublishMode is true.");

        string check = $"{name}_majority";
        IResourceBuilder<TCluster> cluster = builder.AddResource(resource)
            .WithInitialState(new CustomResourceSnapshot { ResourceType = "ReplicatedState", Properties = [] })
            .WithHealthCheck(check)
            .OnInitializeResource(static (started, initialize, _) =>
                initialize.Notifications.PublishUpdateAsync(started, static state => state with { State = KnownResourceStates.Running }));
        string[] names = [.. Enumerable.Range(1, nodes).Select(number => $"{name}-{number}")];
        builder.Services.AddHealthChecks().Add(new HealthCheckRegistration(
            check, services => new MajorityCheck(names, services.GetRequiredService<ResourceNotificationService>()), null, null));
        resource.Nodes = [.. names.Select(node => add(node).Resource)];
        builder.Eventing.Subscribe<BeforeStartEvent>((_, _) => RefuseDataOfMoreNodes(resource));
        cluster.WithNodes(node => Configure(node, resource, $"/{pathPrefix.Trim('/')}".TrimEnd('/')));
        return cluster;
    }

    /// <summary>The members are stored with the data, so fewer nodes might wait for a majority for ever.</summary>
    private static Task RefuseDataOfMoreNodes<TNode>(ReplicatedStateResource<TNode> cluster)
        where TNode : IResourceWithEndpoints, IResourceWithEnvironment
    {
        string further = Path.Combine(cluster.DataDirectory, $"{cluster.Name}-{cluster.Nodes.Count + 1}");
        return Directory.Exists(further)
            ? throw new DistributedApplicationException(
                $"The data of the cluster '{cluster.Name}' is that of more nodes than {cluster.Nodes.Count}. "
                + $"Delete {cluster.DataDirectory}, or only {further} if that member was removed.")
            : Task.CompletedTask;
    }

    /// <summary>The endpoints have no proxy, which would accept connections for a stopped node and so hide its loss.</summary>
    private static void Configure<TNode>(IResourceBuilder<TNode> node, ReplicatedStateResource<TNode> cluster, string prefix)
        where TNode : IResourceWithEndpoints, IResourceWithEnvironment => node
        .WithParentRelationship(cluster)
        .WithHttpEndpoint(name: Http, isProxied: false)
        .WithEndpoint(name: Peer, scheme: "tcp", env: "CONSENSUS_BIND_PORT", isProxied: false)
        .WithHttpHealthCheck($"{prefix}/health/ready", endpointName: Http)
        .WithUrlForEndpoint(Http, _ => new ResourceUrlAnnotation { Url = $"{prefix}/ui/", DisplayText = "Dashboard" })
        .WithEnvironment(context =>
        {
            Dictionary<string, object> variables = context.EnvironmentVariables;
            variables["DOTNET_ENVIRONMENT"] = node.ApplicationBuilder.Environment.EnvironmentName;
            variables["CONSENSUS_NODE_ID"] = node.Resource.Name;
            variables["CONSENSUS_CLUSTER_ID"] = cluster.Name;
            variables["CONSENSUS_PEERS"] = cluster.Peers;
            variables["CONSENSUS_BIND_ADDR"] = "127.0.0.1";
            variables["CONSENSUS_ADVERTISE_HTTP"] = node.GetEndpoint(Http).Property(EndpointProperty.HostAndPort);
            variables["CONSENSUS_STORAGE_PATH"] = Path.Combine(cluster.DataDirectory, node.Resource.Name);
        });
}
