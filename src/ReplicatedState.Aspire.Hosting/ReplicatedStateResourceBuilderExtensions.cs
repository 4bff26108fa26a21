using Aspire.Hosting.ApplicationModel;
using Aspire.Hosting.Dotnet;

namespace Aspire.Hosting;

/// <summary>Adds clusters to an Aspire application, for development and tests on one computer.</summary>
public static class ReplicatedStateResourceBuilderExtensions
{
    /// <summary>Adds a cluster whose nodes run the project at a path. Aspire builds it once for all of them.</summary>
    /// <param name="builder">The app host's builder.</param>
    /// <param name="name">The name of the resource, and the <c>cluster_id</c>.</param>
    /// <param name="projectPath">The service's project file or its directory. A relative path starts at the app host.</param>
    /// <param name="nodes">The number of nodes; 1 or more.</param>
    /// <param name="pathPrefix">The path at which the project calls <c>MapReplicatedState</c>.</param>
    /// <exception cref="DistributedApplicationException">The application is being published.</exception>
    public static IResourceBuilder<ReplicatedStateResource<DotnetProjectResource>> AddReplicatedState(
        this IDistributedApplicationBuilder builder,
        [ResourceName] string name,
        string projectPath,
        int nodes = 3,
        string pathPrefix = "/consensus")
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(projectPath);
        var cluster = new ReplicatedStateResource<DotnetProjectResource>(name, DataOf(builder, name));
        return Cluster.Add(builder, cluster, nodes, pathPrefix, node => NodeProject.Add(builder, node, projectPath));
    }

    /// <summary>Adds a cluster of the referenced project that is named like the cluster, or else of the app host's only project.</summary>
    /// <param name="builder">The app host's builder.</param>
    /// <param name="name">The name of the resource, and the <c>cluster_id</c>.</param>
    /// <param name="nodes">The number of nodes; 1 or more.</param>
    /// <param name="pathPrefix">The path at which the project calls <c>MapReplicatedState</c>.</param>
    /// <exception cref="DistributedApplicationException">The project isn't clear, or the application is being published.</exception>
    public static IResourceBuilder<ReplicatedStateResource> AddReplicatedState(
        this IDistributedApplicationBuilder builder, [ResourceName] string name, int nodes = 3, string pathPrefix = "/consensus") =>
        Cluster.Add(
            builder,
            new ReplicatedStateResource(name, DataOf(builder, name)),
            nodes,
            pathPrefix,
            node => NodeProject.AddFound(builder, name, node));

    /// <summary>Adds a cluster whose nodes run <typeparamref name="TProject"/>.</summary>
    /// <inheritdoc cref="AddReplicatedState(IDistributedApplicationBuilder, string, int, string)"/>
    public static IResourceBuilder<ReplicatedStateResource> AddReplicatedState<TProject>(
        this IDistributedApplicationBuilder builder, [ResourceName] string name, int nodes = 3, string pathPrefix = "/consensus")
        where TProject : IProjectMetadata, new() =>
        Cluster.Add(
            builder,
            new ReplicatedStateResource(name, DataOf(builder, name)),
            nodes,
            pathPrefix,
            node => NodeProject.AddReferenced<TProject>(builder, node));

    /// <summary>Keeps the nodes' data in another directory than <c>data/{name}</c>. A relative path starts at the app host.</summary>
    public static IResourceBuilder<ReplicatedStateResource<TNode>> WithDataDirectory<TNode>(
        this IResourceBuilder<ReplicatedStateResource<TNode>> cluster, string path)
        where TNode : IResourceWithEndpoints, IResourceWithEnvironment
    {
        ArgumentNullException.ThrowIfNull(cluster);
        ArgumentException.ThrowIfNullOrWhiteSpace(path);
        cluster.Resource.DataDirectory = Path.GetFullPath(path, cluster.ApplicationBuilder.AppHostDirectory);
        return cluster;
    }

    /// <inheritdoc cref="WithDataDirectory{TNode}"/>
    public static IResourceBuilder<ReplicatedStateResource> WithDataDirectory(
        this IResourceBuilder<ReplicatedStateResource> cluster, string path)
    {
        cluster.WithDataDirectory<ProjectResource>(path);
        return cluster;
    }

    /// <summary>Configures each node like any project, for example with environment variables or references.</summary>
    public static IResourceBuilder<ReplicatedStateResource<TNode>> WithNodes<TNode>(
        this IResourceBuilder<ReplicatedStateResource<TNode>> cluster, Action<IResourceBuilder<TNode>> configure)
        where TNode : IResourceWithEndpoints, IResourceWithEnvironment
    {
        ArgumentNullException.ThrowIfNull(cluster);
        ArgumentNullException.ThrowIfNull(configure);
        foreach (TNode node in cluster.Resource.Nodes)
            configure(cluster.ApplicationBuilder.CreateResourceBuilder(node));
        return cluster;
    }

    /// <inheritdoc cref="WithNodes{TNode}"/>
    public static IResourceBuilder<ReplicatedStateResource> WithNodes(
        this IResourceBuilder<ReplicatedStateResource> cluster, Action<IResourceBuilder<ProjectResource>> configure)
    {
        cluster.WithNodes<ProjectResource>(configure);
        return cluster;
    }

    private static string DataOf(IDistributedApplicationBuilder builder, string name)
    {
        ArgumentNullException.ThrowIfNull(builder);
        return Path.Combine(builder.AppHostDirectory, "data", name);
    }
}
