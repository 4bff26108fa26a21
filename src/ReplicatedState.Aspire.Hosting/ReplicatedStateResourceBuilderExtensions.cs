using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Aspire.Hosting;

/// <summary>Adds clusters to an Aspire application, for development and tests on one computer.</summary>
public static class ReplicatedStateResourceBuilderExtensions
{
    private const string Http = ReplicatedStateResource.HttpEndpoint;
    private const string Peer = ReplicatedStateResource.PeerEndpoint;

    /// <summary>Adds a cluster of the referenced project that is named like the cluster, or else of the app host's only project.</summary>
    /// <param name="builder">The app host's builder.</param>
    /// <param name="name">The name of the resource, and the <c>cluster_id</c>.</param>
    /// <param name="nodes">The number of nodes; 1 or more.</param>
    /// <param name="pathPrefix">The path at which the project calls <c>MapReplicatedState</c>.</param>
    /// <exception cref="DistributedApplicationException">The project isn't clear, or the application is being published.</exception>
    public static IResourceBuilder<ReplicatedStateResource> AddReplicatedState(
        this IDistributedApplicationBuilder builder, [ResourceName] string name, int nodes = 3, string pathPrefix = "/consensus") =>
        AddCluster(builder, name, nodes, pathPrefix, node => NodeProject.AddFound(builder, name, node));

    /// <summary>Adds a cluster whose nodes run <typeparamref name="TProject"/>.</summary>
    /// <inheritdoc cref="AddReplicatedState(IDistributedApplicationBuilder, string, int, string)"/>
    public static IResourceBuilder<ReplicatedStateResource> AddReplicatedState<TProject>(
        this IDistributedApplicationBuilder builder, [ResourceName] string name, int nodes = 3, string pathPrefix = "/consensus")
        where TProject : IProjectMetadata, new() =>
        AddCluster(builder, name, nodes, pathPrefix, node => NodeProject.Add<TProject>(builder, node));

    /// <summary>Keeps the nodes' data in another directory than <c>data/{name}</c>. A relative path starts at the app host.</summary>
    public static IResourceBuilder<ReplicatedStateResource> WithDataDirectory(
        this IResourceBuilder<ReplicatedStateResource> cluster, string path)
    {
        ArgumentNullException.ThrowIfNull(cluster);
        ArgumentException.ThrowIfNullOrWhiteSpace(path);
        cluster.Resource.DataDirectory = Path.GetFullPath(path, cluster.ApplicationBuilder.AppHostDirectory);
        return cluster;
    }

    /// <summary>Configures each node like any project, for example with environment variables or references.</summary>
    public static IResourceBuilder<ReplicatedStateResource> WithNodes(
        this IResourceBuilder<ReplicatedStateResource> cluster, Action<IResourceBuilder<ProjectResource>> configure)
    {
        ArgumentNullException.ThrowIfNull(cluster);
        ArgumentNullException.ThrowIfNull(configure);
        foreach (ProjectResource node in cluster.Resource.Nodes)
            configure(cluster.ApplicationBuilder.CreateResourceBuilder(node));
        return cluster;
    }

    private static IResourceBuilder<ReplicatedStateResource> AddCluster(
        IDistributedApplicationBuilder builder,
        string name,
        int nodes,
        string pathPrefix,
        Func<string, IResourceBuilder<ProjectResource>> add)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentException.ThrowIfNullOrEmpty(name);
        ArgumentOutOfRangeException.ThrowIfLessThan(nodes, 1);
        ArgumentNullException.ThrowIfNull(pathPrefix);
        if (builder.ExecutionContext.IsPublishMode)
            throw new DistributedApplicationException(
                $"The cluster '{name}' can't be published, because its nodes would have no lasting disks. Deploy it separately, and call "
                + $"AddConnectionString(\"{name}\") instead if ExecutionContext.IsPublishMode is true.");

        var resource = new ReplicatedStateResource(name, Path.Combine(builder.AppHostDirectory, "data", name));
        string check = $"{name}_majority";
        IResourceBuilder<ReplicatedStateResource> cluster = builder.AddResource(resource)
            .WithInitialState(new CustomResourceSnapshot { ResourceType = "ReplicatedState", Properties = [] })
            .WithHealthCheck(check)
            .OnInitializeResource(static (started, initialize, _) =>
                initialize.Notifications.PublishUpdateAsync(started, static state => state with { State = KnownResourceStates.Running }));
        builder.Services.AddHealthChecks().Add(new HealthCheckRegistration(
            check, services => new MajorityCheck(resource, services.GetRequiredService<ResourceNotificationService>()), null, null));
        resource.Nodes = [.. Enumerable.Range(1, nodes).Select(number => add($"{name}-{number}").Resource)];
        builder.Eventing.Subscribe<BeforeStartEvent>((_, _) => RefuseDataOfMoreNodes(resource));
        return cluster.WithNodes(node => Configure(node, resource, $"/{pathPrefix.Trim('/')}".TrimEnd('/')));
    }

    /// <summary>The members are stored with the data, so fewer nodes might wait for a majority for ever.</summary>
    private static Task RefuseDataOfMoreNodes(ReplicatedStateResource cluster)
    {
        string further = Path.Combine(cluster.DataDirectory, $"{cluster.Name}-{cluster.Nodes.Count + 1}");
        return Directory.Exists(further)
            ? throw new DistributedApplicationException(
                $"The data of the cluster '{cluster.Name}' is that of more nodes than {cluster.Nodes.Count}. "
                + $"Delete {cluster.DataDirectory}, or only {further} if that member was removed.")
            : Task.CompletedTask;
    }

    /// <summary>The endpoints have no proxy, which would accept connections for a stopped node and so hide its loss.</summary>
    private static void Configure(IResourceBuilder<ProjectResource> node, ReplicatedStateResource cluster, string prefix) => node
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
