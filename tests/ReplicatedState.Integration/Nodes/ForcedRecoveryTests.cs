using BankSample;
using ReplicatedState.Client;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Storage.ZoneTree;

namespace ReplicatedState.Integration.Nodes;

public sealed class ForcedRecoveryTests
{
    [Fact]
    public async Task The_last_of_three_nodes_is_recovered_with_every_acknowledged_transfer_and_refuses_a_former_member()
    {
        await using var nodes = new BankTrio();
        await nodes.StartAllAsync();
        Guid[] ids = [.. Enumerable.Range(0, 60).Select(_ => Guid.NewGuid())];
        Account to;
        await using (ReplicatedStateClient client = nodes.Connect())
        {
            IBankClient bank = BankTrio.BankOf(client);
            Account from = await bank.OpenAsync("from", 1_000_000);
            to = await bank.OpenAsync("to", 0);
            await Parallel.ForEachAsync(
                ids, async (id, _) => await bank.TransferAsync(new Transfer(id, from.Number, to.Number, 1), CancellationToken.None));
        }

        int survivor = await nodes.LeaderAsync();
        int old = (survivor + 1) % 3;
        int gone = (survivor + 2) % 3;
        Assert.Equal(3, (await Rsctl.RunAsync("recover", "force-new-cluster", "--data", nodes.DataOf(survivor), "--yes")).ExitCode);
        for (int node = 0; node < 3; node++)
        {
            nodes.Process(node).Kill();
            await nodes.Process(node).EndsAsync();
        }

        Directory.Delete(nodes.DataOf(gone), recursive: true);
        Assert.Equal(2, (await Rsctl.RunAsync("recover", "force-new-cluster", "--dry-run")).ExitCode);
        Assert.Equal(1, (await Rsctl.RunAsync("recover", "force-new-cluster", "--data", nodes.DataOf(gone), "--yes")).ExitCode);
        HearOfTerm(nodes.DataOf(survivor), 4711);
        (int exitCode, string said) = await Rsctl.RunAsync("recover", "force-new-cluster", "--data", nodes.DataOf(survivor), "--dry-run");
        Assert.True(exitCode == 0, said);
        Assert.Contains("becomes the only member of epoch 1", said, StringComparison.Ordinal);
        // survivors are compared by the last terms of their logs, so this term must not be printed
        Assert.DoesNotContain("4711", said, StringComparison.Ordinal);
        Assert.Equal(4, (await Rsctl.RunAsync("recover", "force-new-cluster", "--data", nodes.DataOf(survivor))).ExitCode);
        (exitCode, said) = await Rsctl.RunAsync("recover", "force-new-cluster", "--data", nodes.DataOf(survivor), "--yes");
        Assert.True(exitCode == 0, said);

        nodes.Start(survivor);
        await nodes.ReadyAsync(survivor);
        await AssertServesAsync(nodes, ids, to);
        nodes.Start(old);
        await nodes.Process(old).SaysAsync("recovered by force");
        await AssertServesAsync(nodes, ids, to);
        Assert.Equal(survivor, await nodes.LeaderAsync());
        var cluster = (await BankProcess.StatusAsync(nodes.HttpPortOf(survivor)))!.Value.GetProperty("cluster");
        Assert.Equal((1, 1), (cluster.GetProperty("total_nodes").GetInt32(), cluster.GetProperty("epoch").GetInt32()));
    }

    /// <summary>Raises the node's term, as a vote request before the outage would.</summary>
    private static void HearOfTerm(string data, ulong term)
    {
        using ZoneTreeLogStore store = ZoneTreeLogStore.Open(LocalDisk.ForThisSystem(), Path.Combine(data, "raft"));
        StoredGroup stored = store.Load(GroupId.System);
        var last = new Entry[1];
        Assert.Equal(1, store.Read(GroupId.System, stored.LastIndex, last, long.MaxValue));
        store.Write(GroupId.System, Persist.OfForcedEntries(stored.HardState with { Term = term }, last, replaceFrom: stored.LastIndex));
    }

    private static async Task AssertServesAsync(BankTrio nodes, Guid[] ids, Account to)
    {
        await using ReplicatedStateClient client = nodes.Connect();
        IBankClient bank = BankTrio.BankOf(client);
        Assert.All(await bank.ExecutionsAsync(ids), times => Assert.Equal(1, times));
        Assert.Equal(ids.Length, await bank.BalanceAsync(to.Number));
    }
}
