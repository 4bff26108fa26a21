using System.Text.RegularExpressions;
using k8s.Models;

namespace ReplicatedState.Integration.Nodes.Deployment;

/// <summary>Does for the pods of a manifest what the kubelet and the cluster's DNS do.</summary>
internal sealed partial class Pods(Manifest manifest, Image image, ContainerHost host)
{
    private const string Namespace = "sales";
    private readonly Dictionary<int, Container> _running = [];
    private readonly Dictionary<int, string> _claims = [];

    public Container this[int ordinal] => _running[ordinal];

    public string DnsName(int ordinal) => $"{Name(ordinal)}.{manifest.Set.Spec.ServiceName}.{Namespace}.svc";

    /// <summary>Starts a pod at a new address, and waits for its startup probe.</summary>
    public async Task StartAsync(int ordinal)
    {
        V1PodSecurityContext security = manifest.Pod.SecurityContext;
        List<(string, string)> mounts = [];
        foreach (V1VolumeMount mount in manifest.Node.VolumeMounts)
        {
            string volume = await host.NewVolumeAsync(security.FsGroup ?? 0);
            if (mount.Name == manifest.Set.Spec.VolumeClaimTemplates.Single().Metadata.Name)
                volume = _claims[ordinal] = _claims.GetValueOrDefault(ordinal, volume);
            else
                Assert.NotNull(manifest.Pod.Volumes.Single(declared => declared.Name == mount.Name).EmptyDir);
            mounts.Add((volume, mount.MountPath));
        }

        // The runtime derives this limit from that of the container.
        string heap = $"DOTNET_GCHeapHardLimit={manifest.Node.Resources.Limits["memory"].ToInt64() / 4 * 3:x}";
        _running[ordinal] = await host.StartAsync(
            DnsName(ordinal), image.With([.. Variables(ordinal), heap]) with { User = security.RunAsUser!.Value }, mounts);
        await this[ordinal].UntilAsync("the startup probe", () => ProbeAsync(ordinal, manifest.Node.StartupProbe));
    }

    public Task<bool> IsLiveAsync(int ordinal) => ProbeAsync(ordinal, manifest.Node.LivenessProbe);

    public Task<bool> IsReadyAsync(int ordinal) => ProbeAsync(ordinal, manifest.Node.ReadinessProbe);

    public Task ReadyAsync(params int[] ordinals) =>
        Task.WhenAll(ordinals.Select(ordinal => this[ordinal].UntilAsync("the readiness probe", () => IsReadyAsync(ordinal))));

    public Task PreStopAsync(int ordinal) => this[ordinal].ExecAsync(manifest.Node.Lifecycle.PreStop.Exec.Command);

    public void DeleteClaim(int ordinal) => _claims.Remove(ordinal);

    [GeneratedRegex(@"\$\((\w+)\)")]
    private static partial Regex Reference();

    private string Name(int ordinal) => $"{manifest.Set.Metadata.Name}-{ordinal}";

    private Task<bool> ProbeAsync(int ordinal, V1Probe probe) =>
        this[ordinal].AnswersAsync(probe.HttpGet.Path, manifest.PortOf(probe.HttpGet.Port.Value));

    private IEnumerable<string> Variables(int ordinal)
    {
        Dictionary<string, string> earlier = [];
        foreach (V1EnvVar variable in manifest.Node.Env)
        {
            earlier[variable.Name] = variable.ValueFrom?.FieldRef.FieldPath switch
            {
                null => Reference().Replace(variable.Value, match => earlier[match.Groups[1].Value]),
                "metadata.name" => Name(ordinal),
                "metadata.namespace" => Namespace,
                "status.podIP" => host.NextAddress,
                string other => throw new NotSupportedException(other),
            };
        }

        return earlier.Select(static variable => $"{variable.Key}={variable.Value}");
    }
}
