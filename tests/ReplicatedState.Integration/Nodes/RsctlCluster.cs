using System.Net.Http.Json;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json.Nodes;
using ReplicatedState.AspNetCore.Tests.Security;

namespace ReplicatedState.Integration.Nodes;

/// <summary>Three processes of the key-value sample with certificates and keys. Each test leaves them as a healthy cluster.</summary>
public sealed class RsctlCluster : IAsyncLifetime
{
    internal const string AdminKey = "the-key-of-the-administrator";
    internal const string ViewerKey = "@the-key-of-the-dashboard";
    internal static readonly string[] Founders = ["n1", "n2", "n3"];
    private readonly string _directory = Directory.CreateTempSubdirectory("rsctl ").FullName;
    private readonly Dictionary<string, (int Peer, int Http)> _ports = [];
    private readonly Dictionary<string, BankProcess> _processes = [];
    private readonly HttpClient _http;

    public RsctlCluster()
    {
        var trust = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        trust.CustomTrustStore.ImportFromPemFile(Authority.CaFile);
        _http = new HttpClient(new SocketsHttpHandler { SslOptions = { CertificateChainPolicy = trust } });
        _http.DefaultRequestHeaders.Add("X-API-Key", AdminKey);
        File.WriteAllText(PathOf("key"), AdminKey + "\r\n", new UTF8Encoding(encoderShouldEmitUTF8Identifier: true));
    }

    internal TestAuthority Authority { get; } = new();

    /// <summary>Further variables for the nodes that are started next.</summary>
    internal (string, string)[] Settings { get; set; } = [];

    internal (string, string)[] Environment =>
    [
        ("RSCTL_ENDPOINT", string.Join(',', Founders.Select(EndpointOf))),
        ("RSCTL_CA_FILE", Authority.CaFile),
        ("RSCTL_API_KEY_FILE", PathOf("key")),
    ];

    public async ValueTask InitializeAsync()
    {
        foreach (string name in Founders)
            Start(name, Founders);
        foreach (string name in Founders)
            await ReadyAsync(name);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (BankProcess process in _processes.Values)
            await process.DisposeAsync();
        Directory.Delete(_directory, recursive: true);
        _http.Dispose();
        Authority.Dispose();
    }

    internal string PathOf(string name) => Path.Combine(_directory, name);

    internal string EndpointOf(string name) => $"127.0.0.1:{PortsOf(name).Http}";

    internal string AddressOf(string name) => $"127.0.0.1:{PortsOf(name).Peer}";

    internal BankProcess Process(string name) => _processes[name];

    internal Task<Rsctl.Result> RunAsync(params string[] arguments) => Rsctl.RunWithAsync(Environment, arguments);

    internal void Start(string name, params string[] peers)
    {
        File.WriteAllText(PathOf($"{name}.yaml"), $$"""
            consensus:
              node_id: {{name}}
              http_port: {{PortsOf(name).Http}}
              storage: { path: '{{PathOf(name)}}', low_space: 0 }
              security: { enable_mtls: true, cert_file: '{{Authority.Issue($"{name}.pem", [name])}}', ca_file: '{{Authority.CaFile}}' }
              admin_api:
                enable_auth: true
                api_key: {{AdminKey}}
                users: { deploy: { role: operator }, dashboard: { role: viewer, api_key: '{{ViewerKey}}' } }
            """);
        _processes[name] = BankProcess.StartProgram(
            Build.KeyValuePath,
            ["--config", PathOf($"{name}.yaml")],
            [("CONSENSUS_PEERS", string.Join(',', peers.Select(peer => $"{peer}={AddressOf(peer)}"))), .. Settings]);
    }

    internal async Task KillAsync(string name)
    {
        _processes.Remove(name, out BankProcess? process);
        await process!.DisposeAsync();
    }

    internal Task ReadyAsync(string name) =>
        Eventually.HoldsAsync($"{name} to be ready", () => IsReadyAsync(name), () => Process(name).Output);

    internal async Task<bool> IsReadyAsync(string name)
    {
        try
        {
            using HttpResponseMessage answer = await _http.GetAsync($"https://{EndpointOf(name)}/consensus/health/ready");
            return answer.IsSuccessStatusCode;
        }
        catch (HttpRequestException)
        {
            return false;
        }
    }

    /// <summary>Returns the index of the entry.</summary>
    internal async Task<long> SetAsync(string node, string key, string value) =>
        (long)(await PostAsync(node, "apply", new { type = "Set", payload = new { key, value } }))["index"]!;

    internal async Task<string?> GetAsync(string node, string key) => (string?)(await PostAsync(node, "read", new { key }))["result"];

    private async Task<JsonNode> PostAsync(string node, string route, object body)
    {
        using HttpResponseMessage answer = await _http.PostAsJsonAsync($"https://{EndpointOf(node)}/consensus/{route}", body);
        string text = await answer.Content.ReadAsStringAsync();
        Assert.True(answer.IsSuccessStatusCode, text);
        return JsonNode.Parse(text)!;
    }

    private (int Peer, int Http) PortsOf(string name)
    {
        if (!_ports.TryGetValue(name, out (int, int) ports))
            _ports[name] = ports = (Ports.Take(), Ports.Take());
        return ports;
    }
}
