using System.Collections.Concurrent;
using BankSample;
using ReplicatedState.Client;

namespace ReplicatedState.Integration.Nodes;

/// <summary>A process under load on a real file system. It is alone, so no other node can give back what it loses.</summary>
public sealed class RealDiskTests : IDisposable
{
    private readonly Volume _volume = new();
    private readonly ConcurrentQueue<Guid> _acknowledged = [];
    private readonly int _peerPort = Ports.Take();
    private readonly int _httpPort = Ports.Take();

    public static TheoryData<string> Stores => ["zonetree", "journal"];

    public void Dispose() => _volume.Dispose();

    [Theory]
    [MemberData(nameof(Stores))]
    public async Task A_full_disk_stops_the_node_with_a_message_and_loses_no_acknowledged_command(string store)
    {
        _volume.MountTmpfs();
        string filler = Path.Combine(_volume.MountPoint, "filler");
        await using (BankProcess node = await StartAndVerifyAsync(store, snapshotThreshold: 10_000))
        {
            await File.WriteAllBytesAsync(filler, new byte[new DriveInfo(_volume.MountPoint).AvailableFreeSpace - (12 << 20)]);
            await LoadUntilExitAsync(node, commandBytes: 64 * 1024, faultAfter: 1, () => { });
            AssertStoppedItself(node);
        }

        File.Delete(filler);
        await using BankProcess again = await StartAndVerifyAsync(store);
    }

    [Theory]
    [MemberData(nameof(Stores))]
    public async Task A_file_system_that_is_shut_down_stops_the_node_and_loses_no_acknowledged_command(string store)
    {
        _volume.MountExt4();

        // The containers of other tests keep copies of all mounts, as this process does.
        await using var container = BankProcess.StartCommand(["unshare", "--mount", "sh", "-c", "echo ready; exec cat"]);
        await container.SaysAsync("ready");
        await using (BankProcess node = await StartAndVerifyAsync(store))
        {
            await LoadUntilExitAsync(node, commandBytes: 500, faultAfter: 250, _volume.CutPower);
            AssertStoppedItself(node);
        }

        _volume.PowerOn();
        await using BankProcess again = await StartAndVerifyAsync(store);
    }

    [Theory]
    [MemberData(nameof(Stores))]
    public async Task A_node_that_is_killed_again_and_again_loses_no_acknowledged_command(string store)
    {
        int kills = int.TryParse(Environment.GetEnvironmentVariable("REAL_DISK_KILLS"), out int wanted) ? wanted : 3;
        for (int kill = 0; kill < kills; kill++)
        {
            await using BankProcess node = await StartAndVerifyAsync(store);
            await LoadUntilExitAsync(node, commandBytes: 500, faultAfter: 1 + ((kill + 1) * 101 % 250), node.Kill);
        }

        await using BankProcess again = await StartAndVerifyAsync(store);
    }

    private static void AssertStoppedItself(BankProcess node)
    {
        Assert.True(node.ExitCode == 1, node.Output);
        Assert.Contains("The node stops:", node.Output, StringComparison.Ordinal);
        Assert.DoesNotContain("Unhandled exception", node.Output, StringComparison.Ordinal);
    }

    private async Task LoadUntilExitAsync(BankProcess node, int commandBytes, int faultAfter, Action fault)
    {
        await using ReplicatedStateClient client = Connect();
        using var ended = new CancellationTokenSource();
        IBankClient bank = BankTrio.BankOf(client);
        Task load = Task.WhenAll(Enumerable.Range(0, 8).Select(async _ =>
        {
            while (true)
            {
                _acknowledged.Enqueue((await bank.OpenAsync(new string('x', commandBytes), 1, ended.Token)).Number);
                if (Interlocked.Decrement(ref faultAfter) == 0)
                    fault();
            }
        }));
        await node.EndsAsync();
        await ended.CancelAsync();
        Exception end = await Assert.ThrowsAnyAsync<Exception>(() => load);
        Assert.True(faultAfter <= 0 && end is OperationCanceledException or ConsensusException, $"{end}\n{node.Output}");
    }

    private async Task<BankProcess> StartAndVerifyAsync(string store, int snapshotThreshold = 100)
    {
        string data = Path.Combine(_volume.MountPoint, "data");
        BankProcess node = BankProcess.Start(
            ["node", "n1", "--data", data, "--peers", $"n1=127.0.0.1:{_peerPort}", "--http-port", $"{_httpPort}", "--with-parent"],
            ("CONSENSUS_STORAGE__TYPE", store),
            ("CONSENSUS_STORAGE__LOW_SPACE", "0"), // the check would refuse writes long before the disk is full
            ("CONSENSUS_RAFT__SNAPSHOT_THRESHOLD", $"{snapshotThreshold}"),
            ("CONSENSUS_RAFT__TRAILING_LOGS", "10"));
        try
        {
            await Eventually.HoldsAsync(
                "the node to be ready", async () => node.HasExited || await BankProcess.IsReadyAsync(_httpPort), () => node.Output);
            if (node.HasExited)
            {
                await node.EndsAsync();
                Assert.Fail($"The node didn't start: {node.Output}");
            }

            await using ReplicatedStateClient client = Connect();
            IBankClient bank = BankTrio.BankOf(client);
            foreach (Guid[] accounts in _acknowledged.Chunk(64))
                Assert.All(await Task.WhenAll(accounts.Select(account => bank.BalanceAsync(account).AsTask())), b => Assert.Equal(1, b));
            return node;
        }
        catch
        {
            await node.DisposeAsync();
            throw;
        }
    }

    private ReplicatedStateClient Connect() =>
        new(new ReplicatedStateClientOptions { CallTimeout = Eventually.Patience, Endpoints = { $"127.0.0.1:{_peerPort}" } });
}
