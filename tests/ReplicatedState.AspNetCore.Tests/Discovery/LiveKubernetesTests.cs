using System.Security.Cryptography;
using ReplicatedState.AspNetCore.Discovery;
using ReplicatedState.AspNetCore.Tests.Security;
using ReplicatedState.Integration;
using ReplicatedState.Integration.Nodes;

namespace ReplicatedState.AspNetCore.Tests.Discovery;

/// <summary>Against a real API server, without nodes and controllers. Debian has none.</summary>
[Trait("Category", "Live")]
public sealed class LiveKubernetesTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("kubernetes-").FullName;
    private readonly TestAuthority _authority = new();
    private readonly int _port = Ports.Take();

    [Fact]
    public async Task The_server_accepts_the_manifest_and_the_documented_role_lets_a_pod_list_and_watch()
    {
        ChildProcess.Require("etcd", "kube-apiserver", "kubectl");
        string store = $"http://127.0.0.1:{Ports.Take()}";
        await using ChildProcess etcd = StartEtcd(store);
        await using ChildProcess server = StartServer(store);
        await Eventually.HoldsAsync(
            "the server", async () => await Record.ExceptionAsync(() => KubectlAsync("get --raw /readyz")) is null, () => server.Output);
        await KubectlAsync("create namespace prod");
        await KubectlAsync("label namespace prod pod-security.kubernetes.io/warn=restricted");
        const string Manifest = "templates/ReplicatedState.Templates/content/replicated-service/deploy/kubernetes.yaml";
        await KubectlAsync($"apply --validate=strict --warnings-as-errors -f {Manifest}");
        var strategies = new List<string>();
        foreach (string patch in Repository.Read("docs/containers.md").Split("\nkubectl patch statefulset shop ").Skip(1))
        {
            await KubectlAsync($"patch statefulset replicated-service {patch.Split('\n')[0]}");
            await KubectlAsync($"apply -f {Manifest}");
            strategies.Add((await KubectlAsync("get statefulset replicated-service -o jsonpath={.spec.updateStrategy.type}")).Trim());
        }

        Assert.Equal(["OnDelete", "RollingUpdate"], strategies);

        string[] commands =
            [.. Repository.Read("docs/discovery.md").Split("\nkubectl ").Skip(1).Select(static rest => rest.Split('\n')[0])];
        await KubectlAsync(commands[0]);
        using KubernetesDiscovery provider = await InPodAsync();
        HttpRequestException refusal = await Assert.ThrowsAsync<HttpRequestException>(() => provider.FindAsync(default));
        Assert.Contains("answers 403: endpointslices.discovery.k8s.io is forbidden", refusal.Message, StringComparison.Ordinal);
        foreach (string command in commands[1..])
            await KubectlAsync(command.Replace("NAMESPACE", "prod", StringComparison.Ordinal));
        await Eventually.HoldsAsync(
            "the role", async () => await Record.ExceptionAsync(() => provider.FindAsync(default)) is null, () => server.Output);

        Task<bool> change = provider.WaitForChangeAsync(default);
        await File.WriteAllTextAsync(In("slice.yaml"), """
            apiVersion: discovery.k8s.io/v1
            kind: EndpointSlice
            metadata: { name: first, labels: { kubernetes.io/service-name: shop-nodes } }
            addressType: IPv4
            endpoints: [{ addresses: [192.0.2.1], conditions: { ready: false } }]
            """);
        Assert.False(change.IsCompleted);
        await KubectlAsync($"apply -f '{In("slice.yaml")}'");
        Assert.True(await change.WaitAsync(Eventually.Patience));
        Assert.Equal(["192.0.2.1:7"], await provider.FindAsync(default));
    }

    public void Dispose()
    {
        _authority.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    private string In(string name) => Path.Combine(_folder, name);

    private Task<string> KubectlAsync(string arguments) => ChildProcess.ShellAsync(
        $"kubectl --kubeconfig=/dev/null --cache-dir='{In("cache")}' --server=https://127.0.0.1:{_port} --token=admin "
        + $"--certificate-authority='{_authority.CaFile}' --namespace=prod {arguments}");

    private async Task<KubernetesDiscovery> InPodAsync()
    {
        await KubectlAsync($"create token shop > '{In("token")}'");
        await File.WriteAllTextAsync(In("namespace"), "prod");
        File.Copy(_authority.CaFile, In("ca.crt"));
        var account = new ServiceAccount(_folder, name => name == "KUBERNETES_SERVICE_HOST" ? "127.0.0.1" : $"{_port}");
        return new KubernetesDiscovery(new DiscoverySection { ServiceName = "shop-nodes" }, 7, account);
    }

    private ChildProcess StartEtcd(string url)
    {
        string peer = $"http://127.0.0.1:{Ports.Take()}";
        return new ChildProcess(
            "etcd", _folder, $"--listen-client-urls={url}", $"--advertise-client-urls={url}", $"--listen-peer-urls={peer}",
            $"--initial-advertise-peer-urls={peer}", $"--initial-cluster=default={peer}");
    }

    private ChildProcess StartServer(string store)
    {
        using var signer = RSA.Create(2048);
        File.WriteAllText(In("signer.pem"), signer.ExportRSAPrivateKeyPem());
        File.WriteAllText(In("users.csv"), "admin,admin,1,system:masters\n");
        string certificate = _authority.Issue("server.pem", ["kubernetes"]);
        return new ChildProcess(
            "kube-apiserver", _folder, $"--etcd-servers={store}", "--bind-address=127.0.0.1", $"--secure-port={_port}",
            "--advertise-address=127.0.0.1", "--endpoint-reconciler-type=none", "--service-cluster-ip-range=10.96.0.0/24",
            $"--tls-cert-file={certificate}", $"--tls-private-key-file={certificate}", "--token-auth-file=users.csv",
            "--authorization-mode=RBAC", "--service-account-issuer=https://kubernetes.default.svc",
            "--service-account-key-file=signer.pem", "--service-account-signing-key-file=signer.pem");
    }
}
