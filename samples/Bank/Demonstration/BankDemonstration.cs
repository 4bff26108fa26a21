using System.Diagnostics;
using System.Globalization;
using BankSample.Display;
using ReplicatedState.Client;

namespace BankSample.Demonstration;

/// <summary>
/// Runs the demonstration. Clients make transfers on a cluster of processes while the leader is killed. The killed node restarts and
/// catches up by snapshot. Then all nodes are stopped and started again from disk, and the transfers are audited.
/// </summary>
internal sealed class BankDemonstration(DemonstrationOptions options, IDisplay display, BankCluster cluster)
{
    private const int AccountCount = 64;
    private const long Deposit = 100_000;
    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan DisplayInterval = TimeSpan.FromMilliseconds(250);
    private readonly Findings _findings = new();
    private readonly List<Guid> _accounts = [];
    private IReadOnlyList<SentTransfer> _sent = [];
    private TimeSpan _failover;
    private double _writesPerSecond;
    private long _snapshotsInstalled;

    /// <summary>Runs the whole demonstration.</summary>
    /// <returns>The findings, which the caller prints.</returns>
    /// <exception cref="DemonstrationFailedException">The demonstration couldn't be finished.</exception>
    public async Task<Findings> RunAsync(CancellationToken cancellationToken)
    {
        display.WriteLine($"Starting {cluster.Nodes.Count} nodes.");
        cluster.Start();
        await AwaitLeaderAsync("the first leader", cancellationToken);
        await using (ReplicatedStateClient client = Connect())
        {
            IBankClient bank = new BankClient(client.Machine("bank"));
            await OpenAccountsAsync(bank, cancellationToken);
            await MakeTransfersAsync(bank, cancellationToken);
            await TransferOverHttpAsync(cancellationToken);
            await AwaitEqualReplicasAsync(cancellationToken);
            RecordAudit("before the restart", await Audit.OfAsync(bank, _sent, cancellationToken));
        }

        await RestartEverythingAsync(cancellationToken);
        NodeStatus[] replicas;
        await using (ReplicatedStateClient client = Connect())
        {
            Audit audit = await Audit.OfAsync(new BankClient(client.Machine("bank")), _sent, cancellationToken);
            RecordAudit("after the restart", audit);
            replicas = await AwaitEqualReplicasAsync(cancellationToken);
            RecordResults(audit, replicas);
        }

        await StopEverythingAsync();
        CheckLogs();
        return _findings;
    }

    private ReplicatedStateClient Connect()
    {
        var clientOptions = new ReplicatedStateClientOptions();
        foreach (string endpoint in cluster.Endpoints)
            clientOptions.Endpoints.Add(endpoint);
        return new ReplicatedStateClient(clientOptions);
    }

    private async Task<NodeStatus> AwaitLeaderAsync(string what, CancellationToken cancellationToken)
    {
        NodeStatus?[] statuses = await cluster.WaitAsync(
            what, StartTimeout, statuses => BankCluster.LeaderOf(statuses) is not null, cancellationToken);
        NodeStatus leader = BankCluster.LeaderOf(statuses)!;
        display.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{leader.Name} is the leader in term {leader.Term}."));
        return leader;
    }

    private async Task OpenAccountsAsync(IBankClient bank, CancellationToken cancellationToken)
    {
        for (int i = 0; i < AccountCount; i++)
            _accounts.Add((await bank.OpenAsync($"customer {i + 1}", Deposit, cancellationToken)).Number);
        display.WriteLine($"{AccountCount} accounts are open, with {Deposit} each.");
    }

    private async Task MakeTransfersAsync(IBankClient bank, CancellationToken cancellationToken)
    {
        var load = new TransferLoad(bank, _accounts, options.Clients);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        display.WriteLine($"{options.Clients} clients make transfers for {options.Seconds} s.");
        long began = Stopwatch.GetTimestamp();
        Task running = load.RunAsync(stop.Token);
        Task displaying = UpdateDisplayAsync(load, began, stop.Token);
        try
        {
            await DelayUntilAsync(began, options.Seconds * 0.4, cancellationToken);
            NodeStatus victim = await KillLeaderAsync(load, cancellationToken);
            await AwaitSnapshotBeyondAsync(cancellationToken);
            await RestartAsync(victim, cancellationToken);
            await DelayUntilAsync(began, options.Seconds, cancellationToken);
        }
        finally
        {
            await stop.CancelAsync();
            await running;
            await displaying;
        }

        TimeSpan took = Stopwatch.GetElapsedTime(began);
        _sent = [.. load.Sent];
        _writesPerSecond = load.Acknowledged / took.TotalSeconds;
        display.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"{load.Acknowledged} transfers acknowledged, {load.Refused} refused, {load.Unknown} unknown; "
            + $"p50 {load.Latencies.Percentile(0.5).TotalMilliseconds:0.0} ms, "
            + $"p99 {load.Latencies.Percentile(0.99).TotalMilliseconds:0.0} ms."));
        if (load.LastRefusal is { } refusal)
            display.WriteLine($"The last refusal by the cluster: {refusal}");
    }

    /// <summary>Makes one transfer through the HTTP routes of every node. The audit includes them.</summary>
    private async Task TransferOverHttpAsync(CancellationToken cancellationToken)
    {
        int right = 0;
        foreach (NodeProcess node in cluster.Nodes)
        {
            try
            {
                using var customer = new HttpCustomer(node);
                await customer.ReadyAsync(cancellationToken).WaitAsync(StartTimeout, cancellationToken);
                Account[] accounts = await customer.AccountsAsync(cancellationToken);
                var transfer = new Transfer(
                    Guid.NewGuid(),
                    accounts.MaxBy(account => account.Balance)!.Number,
                    accounts.MinBy(account => account.Balance)!.Number,
                    1);
                Receipt? receipt = await customer.TransferAsync(transfer, cancellationToken);
                _sent = [.. _sent, new SentTransfer(transfer.Id, TransferOutcome.Acknowledged)];
                if (receipt?.Transfer == transfer.Id && accounts.Sum(account => account.Balance) == AccountCount * Deposit)
                    right++;
            }
            catch (Exception error) when (error is HttpRequestException or TimeoutException)
            {
                throw new DemonstrationFailedException($"The transfer over HTTP through {node.Name} failed: {error.Message}");
            }
        }

        _findings.Check("transfers over HTTP", $"correct through {right} of {cluster.Nodes.Count} nodes", right == cluster.Nodes.Count);
    }

    private async Task<NodeStatus> KillLeaderAsync(TransferLoad load, CancellationToken cancellationToken)
    {
        NodeStatus leader = BankCluster.LeaderOf(await cluster.GetStatusAsync(cancellationToken))
            ?? await AwaitLeaderAsync("a leader to kill", cancellationToken);
        display.WriteLine($"kill -9 {leader.Name}, the leader.");
        load.Gap.Watch();
        await cluster.Node(leader.Name).KillAsync();
        long acknowledgedBefore = load.Acknowledged;
        NodeStatus?[] statuses = await cluster.WaitAsync(
            "a new leader that acknowledges transfers",
            StartTimeout,
            statuses =>
                BankCluster.LeaderOf(statuses) is { } next
                && next.Name != leader.Name
                && load.Acknowledged > acknowledgedBefore + options.Clients,
            cancellationToken);
        _failover = load.Gap.End();
        NodeStatus successor = BankCluster.LeaderOf(statuses)!;
        display.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"{successor.Name} is the leader in term {successor.Term}. "
            + $"No transfer was acknowledged for {_failover.TotalMilliseconds:0} ms."));
        return leader;
    }

    /// <summary>
    /// Waits until the other nodes have compacted the log entries that the killed node lacks, so that it must catch up by snapshot. It may
    /// have more entries than its last status showed, but none that its successor has committed since.
    /// </summary>
    private async Task AwaitSnapshotBeyondAsync(CancellationToken cancellationToken)
    {
        ulong reached = (await cluster.GetStatusAsync(cancellationToken)).Max(static status => status?.Commit ?? 0);
        await cluster.WaitAsync(
            "snapshots that cover all entries of the killed node",
            StartTimeout,
            statuses => statuses.Where(status => status is not null).All(status => status!.FirstIndex > reached + 1),
            cancellationToken);
    }

    private async Task RestartAsync(NodeStatus victim, CancellationToken cancellationToken)
    {
        display.WriteLine($"Starting {victim.Name} again.");
        cluster.Node(victim.Name).Start();
        NodeStatus?[] statuses = await cluster.WaitAsync(
            $"{victim.Name} to catch up",
            StartTimeout,
            statuses =>
                statuses.FirstOrDefault(status => status?.Name == victim.Name) is { } back
                && back.Applied > victim.Applied
                && BankCluster.LeaderOf(statuses) is { } leader
                && back.Applied + 5_000 > leader.Commit,
            cancellationToken);
        NodeStatus returned = statuses.First(status => status?.Name == victim.Name)!;
        _snapshotsInstalled = returned.SnapshotsInstalled;
        display.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"{victim.Name} has caught up from entry {victim.Applied} to entry "
            + $"{returned.Applied} {(returned.SnapshotsInstalled > 0 ? "by snapshot" : "from the log")}."));
    }

    private async Task<NodeStatus[]> AwaitEqualReplicasAsync(CancellationToken cancellationToken)
    {
        NodeStatus?[] statuses = await cluster.WaitAsync(
            "all replicas to apply the same entries",
            StartTimeout,
            statuses =>
                statuses.All(status => status is not null)
                && statuses.DistinctBy(status => status!.Applied).Count() == 1
                && statuses.All(status => status!.Applied == status.Commit),
            cancellationToken,
            stateHash: true);
        return [.. statuses.Select(status => status!)];
    }

    private async Task RestartEverythingAsync(CancellationToken cancellationToken)
    {
        display.WriteLine("Stopping all nodes.");
        await StopEverythingAsync();
        display.WriteLine("Starting the whole cluster again from disk.");
        cluster.Start();
        await AwaitLeaderAsync("a leader after the restart", cancellationToken);
    }

    private async Task StopEverythingAsync()
    {
        IReadOnlyList<string> killed = await cluster.StopAsync();
        if (killed.Count > 0)
            _findings.Check("nodes stop on request", $"{string.Join(", ", killed)} had to be killed", false);
    }

    private void RecordAudit(string when, Audit audit)
    {
        _findings.Check(
            $"money in the bank {when}",
            audit.Totals.Money.ToString(CultureInfo.InvariantCulture),
            audit.Totals.Money == AccountCount * Deposit);
        _findings.CheckNone($"acknowledged transfers lost {when}", audit.Lost);
        _findings.CheckNone($"transfers executed twice {when}", audit.Duplicated);
        _findings.CheckNone($"refused transfers executed {when}", audit.RefusedButExecuted);
        _findings.CheckNone($"executions of transfers that no client sent {when}", audit.Unsent);
        display.WriteLine($"Audit {when}: {audit.Totals.Transfers} transfers, {audit.Totals.Money} in all accounts.");
    }

    private void RecordResults(Audit audit, NodeStatus[] replicas)
    {
        bool conserved = audit.Totals.Money == AccountCount * Deposit;
        bool equal = replicas.All(replica =>
            replica.ApplyHash == replicas[0].ApplyHash && replica.StateHash is not null && replica.StateHash == replicas[0].StateHash);
        _findings.Check(
            "state hashes of the replicas",
            equal ? replicas[0].StateHash! : string.Join(" ", replicas.Select(replica => $"{replica.Name}={replica.StateHash}")),
            equal);
        _findings.Check("how the killed node caught up", _snapshotsInstalled > 0 ? "by snapshot" : "from the log", _snapshotsInstalled > 0);
        _findings.Summarize(conserved, audit.Lost, audit.Duplicated, equal, _failover, _writesPerSecond);
    }

    private void CheckLogs()
    {
        string[] logsWithErrors = [.. cluster.Nodes
            .Where(node => node.ReadLog().Any(line => line.Contains("Unhandled exception", StringComparison.Ordinal)))
            .Select(node => node.LogPath)];
        if (logsWithErrors.Length > 0)
            _findings.Check("no unhandled exception in any log", string.Join(", ", logsWithErrors), false);
    }

    private async Task UpdateDisplayAsync(TransferLoad load, long began, CancellationToken stop)
    {
        long lastCount = 0;
        long lastTime = began;
        try
        {
            while (true)
            {
                await Task.Delay(DisplayInterval, stop);
                NodeStatus?[] statuses = await cluster.GetStatusAsync(stop);
                long now = Stopwatch.GetTimestamp();
                long count = load.Acknowledged;
                double perSecond = (count - lastCount) / Stopwatch.GetElapsedTime(lastTime, now).TotalSeconds;
                (lastCount, lastTime) = (count, now);
                display.Show(new Progress(
                    Stopwatch.GetElapsedTime(began),
                    [.. cluster.Nodes.Select((node, i) => (node.Name, node.ProcessId, statuses[i]))],
                    count,
                    perSecond,
                    load.RecentLatencies.Percentile(0.5),
                    load.RecentLatencies.Percentile(0.99)));
                load.RecentLatencies.Clear();
            }
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // The transfers have ended, so the display is no longer updated.
        }
    }

    private static async Task DelayUntilAsync(long began, double seconds, CancellationToken cancellationToken)
    {
        TimeSpan left = TimeSpan.FromSeconds(seconds) - Stopwatch.GetElapsedTime(began);
        if (left > TimeSpan.Zero)
            await Task.Delay(left, cancellationToken);
    }
}
