using System.Reflection;
using Aspire.Hosting.ApplicationModel;
using Aspire.Hosting.Dotnet;

namespace Aspire.Hosting;

/// <summary>Adds a node's project: by its path, or by the class that <c>Aspire.AppHost.Sdk</c> generates for a reference.</summary>
internal static class NodeProject
{
    public static IResourceBuilder<DotnetProjectResource> Add(IDistributedApplicationBuilder builder, string node, string path) =>
        builder.AddDotnetProject(node, path, ExcludeEndpoints);

#pragma warning disable CS0618 // Only AddProject gives the ProjectResource that the overloads without a path promise.
    public static IResourceBuilder<ProjectResource> AddReferenced<TProject>(IDistributedApplicationBuilder builder, string node)
        where TProject : IProjectMetadata, new() => builder.AddProject<TProject>(node, ExcludeEndpoints);
#pragma warning restore CS0618

    /// <summary>Adds the project that is named like the cluster, or else the only one.</summary>
    public static IResourceBuilder<ProjectResource> AddFound(IDistributedApplicationBuilder builder, string cluster, string node) =>
        typeof(NodeProject).GetMethod(nameof(AddReferenced))!
            .MakeGenericMethod(Find(cluster, builder.AppHostAssembly))
            .CreateDelegate<Func<IDistributedApplicationBuilder, string, IResourceBuilder<ProjectResource>>>()
            .Invoke(builder, node);

    /// <summary>With the project's own endpoints, all nodes would listen on the same ports.</summary>
    private static void ExcludeEndpoints(ProjectResourceOptions options) =>
        options.ExcludeLaunchProfile = options.ExcludeKestrelEndpoints = true;

    private static Type Find(string cluster, Assembly? appHost)
    {
        Type[] projects = [.. (appHost?.GetTypes() ?? []).Where(static type =>
            type.Namespace == "Projects" && type.IsAssignableTo(typeof(IProjectMetadata)))];
        Type[] named = [.. projects.Where(project => IsNamed(project, cluster))];
        if ((named.Length > 0 ? named : projects) is [Type found])
            return found;
        throw new DistributedApplicationException(
            $"The project of the cluster '{cluster}' isn't clear: the app host references "
            + $"[{string.Join(", ", projects.Select(static project => project.Name).Order(StringComparer.Ordinal))}]. "
            + $"Give its path: AddReplicatedState(\"{cluster}\", \"../YourService\").");
    }

    /// <summary>The cluster "order-book" matches OrderBook, and Shop.OrderBook, whose class is Shop_OrderBook.</summary>
    private static bool IsNamed(Type project, string cluster)
    {
        string[] parts = project.Name.Split('_');
        string wanted = cluster.Replace("-", "", StringComparison.Ordinal);
        return wanted.Equals(parts[^1], StringComparison.OrdinalIgnoreCase)
            || wanted.Equals(string.Concat(parts), StringComparison.OrdinalIgnoreCase);
    }
}
