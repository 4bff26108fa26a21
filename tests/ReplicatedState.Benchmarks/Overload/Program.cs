using System.Diagnostics;
using ReplicatedState.Benchmarks;
using ReplicatedState.Client;

// Offers a cluster more calls than it can serve, whether or not earlier ones have ended, and then fewer again. Options:
//   --ms         the time of a call in the machine      --rate       calls a second in the overload
//   --bytes      the size of a command                  --seconds    the length of the overload
//   --link-mb    MB a second to each follower           --cancel-ms  when callers cancel their calls
//   --queries    true: the calls are queries            --sudden     true: outside the overload, they are quick commands
//   --instances  the number of overloaded instances     --spin       true: calls compute instead of sleeping
//   --burst      calls at once when the overload begins --restart    true: a follower is down in the overload's first 10 s
//   --port       the first of six
const int RowSeconds = 10;
IConfiguration options = new ConfigurationBuilder().AddCommandLine(args).Build();
int port = options.GetValue("port", 17_400);
string[] instances = [.. Enumerable.Range(0, 1 + options.GetValue("instances", 1)).Select(static index => $"slow{index}")];
if (options.GetValue<int?>("node") is { } ownIndex)
{
    await SlowNode.RunAsync(ownIndex, port, options["data"]!, instances, options.GetValue<double?>("link-mb"));
    return;
}

int callMs = options.GetValue("ms", 2);
int rate = options.GetValue("rate", 3000 / Math.Max(1, callMs));
int cancelMs = options.GetValue("cancel-ms", Timeout.Infinite);
int rows = options.GetValue("seconds", 60) / RowSeconds;
byte[] ballast = new byte[options.GetValue("bytes", 0)];
Random.Shared.NextBytes(ballast);
(bool areQueries, bool isSudden) = (options.GetValue("queries", false), options.GetValue("sudden", false));
bool spins = options.GetValue("spin", false);
int burst = options.GetValue("burst", 0);
int calmRate = Math.Max(1, rate / 10);
string[] addresses = SlowNode.Addresses(port);
DirectoryInfo data = Directory.CreateTempSubdirectory("overload");
SlowNode[] nodes = [.. Enumerable.Range(0, addresses.Length).Select(index => SlowNode.Start(index, data.FullName, args))];
ReplicatedStateClient[] clusters = [.. Enumerable.Range(0, 5).Select(_ => Connect())];
SlowWorkClient[] clients =
    [.. clusters[1..].SelectMany(cluster => instances[1..].Select(instance => new SlowWorkClient(cluster.Machine(instance))))];
(SlowWorkClient bystander, SlowWorkClient neighbour) = (new(clusters[0].Machine(instances[1])), new(clusters[0].Machine(instances[0])));
await Task.WhenAll(clients.Append(bystander).Append(neighbour).Select(static client => client.TouchAsync().AsTask()));

var outcomes = new Outcomes();
int seconds = 0;
Console.WriteLine(Outcomes.Header);
foreach (int offered in (int[])[calmRate, .. Enumerable.Repeat(rate, rows), .. Enumerable.Repeat(calmRate, rows)])
{
    for (; seconds > 0 && burst > 0; burst--)
        _ = outcomes.CountAsync(CallAsync(clients[burst % clients.Length], isCalm: false));
    bool restarts = seconds == RowSeconds && options.GetValue("restart", false);
    Task stopped = restarts ? nodes[^1].DisposeAsync().AsTask() : Task.CompletedTask;
    await Task.WhenAll(OfferAsync(offered), stopped);
    NodeFigures[] figures = await Task.WhenAll(nodes.SkipLast(restarts ? 1 : 0).Select(static node => node.MeasureAsync()));
    Console.WriteLine(outcomes.NextRow(seconds += RowSeconds, RowSeconds, offered, figures));
    if (restarts)
        nodes[^1] = SlowNode.Start(nodes.Length - 1, data.FullName, args);
}

await Task.WhenAll(clusters.Select(static cluster => cluster.DisposeAsync().AsTask()));
await Task.WhenAll(nodes.Select(static node => node.DisposeAsync().AsTask()));
data.Delete(recursive: true);

ReplicatedStateClient Connect() => new(new ReplicatedStateClientOptions { Endpoints = { addresses[0], addresses[1], addresses[2] } });

async Task CallAsync(SlowWorkClient client, bool isCalm)
{
    using var patience = new CancellationTokenSource(cancelMs);
    if (isCalm && isSudden)
        await client.TouchAsync(patience.Token);
    else if (areQueries)
        await client.SearchAsync(callMs, cancellationToken: patience.Token);
    else if (spins)
        await client.ComputeAsync(callMs, patience.Token);
    else
        await client.WorkAsync(callMs, ballast, patience.Token);
}

async Task OfferAsync(int perSecond)
{
    var clock = Stopwatch.StartNew();
    for (int calls = 0, probes = 0; clock.Elapsed.TotalSeconds < RowSeconds; await Task.Delay(5))
    {
        while (calls < perSecond * clock.Elapsed.TotalSeconds)
            _ = outcomes.CountAsync(CallAsync(clients[calls++ % clients.Length], isCalm: perSecond == calmRate));
        for (; probes < clock.Elapsed.TotalSeconds; probes++)
        {
            _ = outcomes.Bystander.TimeAsync(() => areQueries ? bystander.TouchAsync().AsTask() : bystander.DoneAsync().AsTask());
            _ = outcomes.Neighbour.TimeAsync(() => neighbour.TouchAsync().AsTask());
        }
    }
}
