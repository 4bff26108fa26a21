using System.Reflection;
using Aspire.Hosting.ApplicationModel;

namespace Aspire.Hosting;

/// <summary>Adds a node's project, by the class that Aspire generates for each reference of the app host.</summary>
internal static class NodeProject
{
    /// <summary>Adds a project without its own endpoints, because all nodes would listen on the same ports.</summary>
    public static IResourceBuilder<ProjectResource> Add<TProject>(IDistributedApplicationBuilder builder, string node)
        where TProject : IProjectMetadata, new() =>
        builder.AddProject<TProject>(node, static options => options.ExcludeLaunchProfile = options.ExcludeKestrelEndpoints = true);

    /// <summary>Adds the project that is named like the cluster, or else the only one.</summary>
    /// <remarks>If it were added by its path, Aspire would build it for all nodes at once, into the same folder.</remarks>
    public static IResourceBuilder<ProjectResource> AddFound(IDistributedApplicationBuilder builder, string cluster, string node) =>
        typeof(NodeProject).GetMethod(nameof(Add))!
            .MakeGenericMethod(Find(cluster, builder.AppHostAssembly))
            .CreateDelegate<Func<IDistributedApplicationBuilder, string, IResourceBuilder<ProjectResource>>>()
            .Invoke(builder, node);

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
            + $"Name it: AddReplicatedState<Projects.YourService>(\"{cluster}\").");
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
