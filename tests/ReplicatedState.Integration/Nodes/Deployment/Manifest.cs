using k8s;
using k8s.Models;

namespace ReplicatedState.Integration.Nodes.Deployment;

/// <summary>The objects in the template's manifest for Kubernetes.</summary>
internal sealed record Manifest(V1Service Nodes, V1Service Callers, V1PodDisruptionBudget Budget, V1StatefulSet Set)
{
    public V1PodSpec Pod => Set.Spec.Template.Spec;

    public V1Container Node => Pod.Containers.Single();

    public static string PathIn(string source) => Path.Combine(source, "deploy", "kubernetes.yaml");

    public static Manifest Of(string source) => Parse(File.ReadAllText(PathIn(source)));

    /// <summary>Refuses unknown fields.</summary>
    public static Manifest Parse(string yaml)
    {
        List<object> all = KubernetesYaml.LoadAllFromString(yaml, strict: true);
        Assert.Equal(4, all.Count);
        return new Manifest((V1Service)all[0], (V1Service)all[1], (V1PodDisruptionBudget)all[2], (V1StatefulSet)all[3]);
    }

    public int PortOf(string name) => Node.Ports.Single(port => port.Name == name).ContainerPort;
}
