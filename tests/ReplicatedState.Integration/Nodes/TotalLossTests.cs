using System.Security.Cryptography;
using System.Text.Json.Nodes;

namespace ReplicatedState.Integration.Nodes;

/// <summary>Encryption, backups and restores on real processes, as the manual describes them.</summary>
public sealed class TotalLossTests(RsctlCluster cluster) : IClassFixture<RsctlCluster>
{
    private readonly SortedDictionary<long, string> _acknowledged = [];

    private string Key => $"file:{cluster.PathOf("master.key")}";

    private string Backups => cluster.PathOf("backups");

    [Fact]
    [Trait("Category", "Long")]
    public async Task A_cluster_is_encrypted_loses_all_disks_and_is_back_at_the_chosen_index()
    {
        await WriteAsync("n1");
        await cluster.RunAsync("snapshot", "take", "--node", "n1").SucceedsAsync();
        await EncryptAsync();
        await WriteAsync("n1");
        long chosen = _acknowledged.Keys.SkipLast(7).Last();

        Task<JsonNode> saving = cluster.RunAsync("backup", "create", Backups, "-o", "json").JsonAsync();
        await WriteAsync("n2");
        Assert.NotNull((await saving)["key_id"]);
        await cluster.RunAsync("snapshot", "save", cluster.PathOf("snapshots")).SucceedsAsync();
        foreach (string name in RsctlCluster.Founders)
            await cluster.KillAsync(name);
        Assert.Empty(FilesWithSecrets(""));
        await OfflineCommandsWorkAsync();
        foreach (string name in RsctlCluster.Founders)
            Directory.Delete(cluster.PathOf(name), recursive: true);

        Assert.Contains("equal", await WithKeyAsync("backup", "drill", Backups, "--assembly", Build.KeyValuePath));
        await WithKeyAsync(
            "backup", "restore", Backups, "--data", cluster.PathOf("n1"), "--node", "n1", "--to-index", $"{chosen}", "--epoch", "7");
        Assert.Matches("(?i)\"epoch\": ?7\\b", await File.ReadAllTextAsync(Path.Combine(cluster.PathOf("n1"), "node.json")));
        Assert.Empty(FilesWithSecrets(""));
        await RebuildAsync();

        await cluster.KillAsync("n1");
        await cluster.SetAsync("n2", "the cluster", "works");
        foreach ((long index, string key) in _acknowledged)
            Assert.Equal(index <= chosen ? $"value of {key}" : null, await cluster.GetAsync("n3", key));
    }

    private async Task EncryptAsync()
    {
        await File.WriteAllTextAsync(cluster.PathOf("master.key"), Convert.ToBase64String(RandomNumberGenerator.GetBytes(32)) + "\n");
        cluster.Settings = [("CONSENSUS_SECURITY__ENABLE_ENCRYPTION", "true"), ("CONSENSUS_ENCRYPTION_KEY", Key)];
        await WriteAsync("n1");
        foreach (string name in RsctlCluster.Founders)
        {
            await cluster.GetAsync(name, "waits for all entries");
            await cluster.KillAsync(name);
            Assert.NotEmpty(FilesWithSecrets(name));
            cluster.Start(name, RsctlCluster.Founders);
            await cluster.Process(name).SaysAsync("The log and all snapshots are encrypted");
            await cluster.ReadyAsync(name);
        }
    }

    private async Task OfflineCommandsWorkAsync()
    {
        string data = cluster.PathOf("n1");
        await cluster.RunAsync("log", "dump", "--data", data).FailsAsync(1, "The encryption key is missing");
        await WithKeyAsync("recover", "force-new-cluster", "--data", data, "--yes");
        Assert.Contains("Set(\"secret", await WithKeyAsync("log", "dump", "--data", data, "--arguments"));
        Assert.Contains("Set", await WithKeyAsync("snapshot", "inspect", Directory.GetFiles(Path.Combine(data, "snap", "1"), "*.snap")[0]));
    }

    private async Task RebuildAsync()
    {
        foreach (string name in RsctlCluster.Founders)
            cluster.Start(name, RsctlCluster.Founders);
        await cluster.ReadyAsync("n1");
        foreach (string name in RsctlCluster.Founders.Skip(1))
        {
            await cluster.Process(name).SaysAsync("listens to peers");
            await cluster.RunAsync("member", "add", name, cluster.AddressOf(name)).SucceedsAsync();
            await cluster.ReadyAsync(name);
        }
    }

    private Task<string> WithKeyAsync(params string[] arguments) =>
        cluster.RunAsync([.. arguments, "--encryption-key", Key]).SucceedsAsync();

    private async Task WriteAsync(string node)
    {
        string[] keys = [.. Enumerable.Range(_acknowledged.Count, 20).Select(static number => $"secret {number}")];
        foreach ((string key, long index) in keys.Zip(await Task.WhenAll(keys.Select(k => cluster.SetAsync(node, k, $"value of {k}")))))
            _acknowledged.Add(index, key);
    }

    private IEnumerable<string> FilesWithSecrets(string folder) =>
        Directory.GetFiles(cluster.PathOf(folder), "*", SearchOption.AllDirectories)
            .Where(static file => File.ReadAllBytes(file).AsSpan().IndexOf("secret "u8) >= 0);
}
