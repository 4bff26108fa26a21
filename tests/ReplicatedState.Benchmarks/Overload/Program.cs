using System.Diagnostics;
using ReplicatedState.Benchmarks;
using ReplicatedState.Client;

// Offers a slow machine more commands than it can apply, whether or not earlier ones have ended, and then fewer again.
// Options: --ms (the time of a command), --rate (commands a second in the overload), --seconds (its length),
// --cancel-ms (when callers cancel their commands), --port (the first of three).
const int RowSeconds = 10;
IConfiguration options = new ConfigurationBuilder().AddCommandLine(args).Build();
int port = options.GetValue("port", 17_400);
if (options.GetValue<int?>("node") is { } ownIndex)
{
    await SlowNode.RunAsync(ownIndex, port, options["data"]!);
    return;
}

int commandMs = options.GetValue("ms", 2);
int rate = options.GetValue("rate", 3000 / commandMs);
int cancelMs = options.GetValue("cancel-ms", Timeout.Infinite);
int rows = options.GetValue("seconds", 60) / RowSeconds;
int calmRate = Math.Max(1, 300 / commandMs);
string[] addresses = SlowNode.Addresses(port);
DirectoryInfo data = Directory.CreateTempSubdirectory("overload");
SlowNode[] nodes = [.. Enumerable.Range(0, addresses.Length).Select(index => SlowNode.Start(index, port, data.FullName))];
ReplicatedStateClient[] clusters = [.. Enumerable.Range(0, 4).Select(_ => Connect())];
SlowWorkClient[] clients = [.. clusters.Select(static cluster => new SlowWorkClient(cluster.Machine()))];
await Task.WhenAll(clients.Select(static client => client.WorkAsync(0).AsTask()));

var outcomes = new Outcomes();
int seconds = 0;
Console.WriteLine(Outcomes.Header);
foreach (int offered in (int[])[calmRate, .. Enumerable.Repeat(rate, rows), .. Enumerable.Repeat(calmRate, rows)])
{
    await OfferAsync(offered);
    bool[] areReady = await Task.WhenAll(nodes.Select(static node => node.IsReadyAsync()));
    Console.WriteLine(outcomes.NextRow(seconds += RowSeconds, RowSeconds, offered, areReady.Count(static isReady => isReady)));
}

await Task.WhenAll(clusters.Select(static cluster => cluster.DisposeAsync().AsTask()));
await Task.WhenAll(nodes.Select(static node => node.DisposeAsync().AsTask()));
data.Delete(recursive: true);

ReplicatedStateClient Connect() => new(new ReplicatedStateClientOptions { Endpoints = { addresses[0], addresses[1], addresses[2] } });

async Task WorkAsync(SlowWorkClient client)
{
    using var patience = new CancellationTokenSource(cancelMs);
    await client.WorkAsync(commandMs, patience.Token);
}

async Task OfferAsync(int perSecond)
{
    var clock = Stopwatch.StartNew();
    for (int commands = 0, queries = 0; clock.Elapsed.TotalSeconds < RowSeconds; await Task.Delay(5))
    {
        while (commands < perSecond * clock.Elapsed.TotalSeconds)
            _ = outcomes.CountCommandAsync(WorkAsync(clients[commands++ % clients.Length]));
        for (; queries < clock.Elapsed.TotalSeconds; queries++)
            _ = outcomes.TimeQueryAsync(() => clients[0].DoneAsync().AsTask());
    }
}
