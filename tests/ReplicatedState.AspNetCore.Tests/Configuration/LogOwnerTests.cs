using ReplicatedState.AspNetCore.Tests.Observability;
using ReplicatedState.Runtime.Recovery;
using ReplicatedState.Runtime.Storage;

namespace ReplicatedState.AspNetCore.Tests.Configuration;

public sealed class LogOwnerTests
{
    private const string Refusal = "belongs to another node";

    [Theory]
    [InlineData("journal")]
    [InlineData("zonetree")]
    public async Task A_member_refuses_the_log_of_another_member_and_both_start_with_their_own(string type)
    {
        await using var first = new ObservedNode("n1") { Keys = { ["storage.type"] = type } };
        await using var second = new ObservedNode("n2") { Keys = { ["storage.type"] = type } };
        first.Keys["peers"] = second.Keys["peers"] = $"n1={first.PeerAddress},n2={second.PeerAddress}";
        await Task.WhenAll(first.StartAsync(), second.StartAsync());
        await first.Stock.PutAsync(7);
        await Task.WhenAll(first.StopAsync(), second.StopAsync());
        SwapLogs(first, second);

        Assert.Matches($"{Refusal}.*OWNER says \"n2 .*node.json says \"n1 ", await RefusalOf(first));
        Assert.Matches($"{Refusal}.*OWNER says \"n1 .*node.json says \"n2 ", await RefusalOf(second));

        SwapLogs(first, second);
        await Task.WhenAll(first.StartAsync(), second.StartAsync());
        Assert.Equal(7, await second.Stock.LastAsync());
    }

    [Theory]
    [InlineData("journal", false)]
    [InlineData("journal", true)]
    [InlineData("zonetree", false)]
    [InlineData("zonetree", true)]
    public async Task The_log_of_a_namesake_in_another_cluster_is_refused_before_it_is_changed(string type, bool encrypts)
    {
        await using ObservedNode node = await StoppedNodeAsync(type, stock: 7), namesake = await StoppedNodeAsync(type, stock: 8);
        SwapLogs(node, namesake);
        if (encrypts)
            Encrypt(node);
        string[] before = FilesOfLog(node);

        Assert.Contains(Refusal, await RefusalOf(node), StringComparison.Ordinal);
        Assert.Equal(before, FilesOfLog(node));
    }

    [Theory]
    [InlineData("journal", false)]
    [InlineData("journal", true)]
    [InlineData("zonetree", false)]
    [InlineData("zonetree", true)]
    public async Task A_log_that_an_earlier_release_or_the_encryption_has_written_gets_its_owner(string type, bool encrypts)
    {
        await using ObservedNode node = await StoppedNodeAsync(type, stock: 7);
        string file = Path.Combine(LogOf(node), "OWNER");
        string owner = await File.ReadAllTextAsync(file);
        if (encrypts)
            Encrypt(node);
        else
            File.Move(file, $"{file}.new"); // as after a crash

        await node.StartAsync();

        Assert.Equal(7, await node.Stock.LastAsync());
        Assert.Equal(owner, await File.ReadAllTextAsync(file));
    }

    [Theory]
    [InlineData("journal")]
    [InlineData("zonetree")]
    public async Task The_owner_alone_is_no_log(string type)
    {
        await using ObservedNode node = await StoppedNodeAsync(type, stock: 7);
        Directory.Move(LogOf(node), $"{LogOf(node)}.old");
        File.Copy(Path.Combine($"{LogOf(node)}.old", "OWNER"), Path.Combine(Directory.CreateDirectory(LogOf(node)).FullName, "OWNER"));

        Assert.Contains("its log is missing", await RefusalOf(node), StringComparison.Ordinal);
        Assert.Single(FilesOfLog(node));
    }

    [Fact]
    public async Task A_recovery_by_force_refuses_the_log_of_another_node()
    {
        await using ObservedNode node = await StoppedNodeAsync("journal", stock: 7), other = await StoppedNodeAsync("journal", stock: 8);
        SwapLogs(node, other);

        StorageFailedException refusal = Assert.Throws<StorageFailedException>(
            () => ForcedRecovery.Open(node.Computer, node.Data, static data => JournalLogStore.Open(data.Disk, data.LogPath)));

        Assert.Contains(Refusal, refusal.Message, StringComparison.Ordinal);
    }

    private static async Task<ObservedNode> StoppedNodeAsync(string type, int stock)
    {
        var node = new ObservedNode("n1") { Keys = { ["storage.type"] = type } };
        await node.StartAsync();
        await node.Stock.PutAsync(stock);
        await node.StopAsync();
        return node;
    }

    private static async Task<string> RefusalOf(ObservedNode node) =>
        (await Assert.ThrowsAsync<StorageFailedException>(() => node.StartAsync())).Message;

    private static void Encrypt(ObservedNode node) =>
        (node.Keys["security.enable_encryption"], node.Keys["security.encryption_key"]) = ("true", new string('1', 64));

    private static void SwapLogs(ObservedNode one, ObservedNode other)
    {
        Directory.Move(LogOf(one), $"{LogOf(one)}.aside");
        Directory.Move(LogOf(other), LogOf(one));
        Directory.Move($"{LogOf(one)}.aside", LogOf(other));
    }

    private static string[] FilesOfLog(ObservedNode node) =>
    [
        .. Directory.GetFiles(LogOf(node), "*", SearchOption.AllDirectories)
            .Order(StringComparer.Ordinal)
            .Select(static path => $"{path} {Crc32C.Of(File.ReadAllBytes(path))}"),
    ];

    private static string LogOf(ObservedNode node) => Path.Combine(node.Data, "raft");
}
