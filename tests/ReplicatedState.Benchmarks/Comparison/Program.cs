using System.Globalization;
using System.Text.RegularExpressions;
using ReplicatedState.Benchmarks.Comparison;

// Puts the same load on running clusters, which take turns within each step. compare.sh starts them.
if (args.Length < 5)
{
    Console.Error.WriteLine("usage: Comparison <rounds> <seconds> <pattern of rows> <data dir> <system,first port,process id,…>...");
    return 2;
}

const double StolenMax = 0.05;
int rounds = int.Parse(args[0], CultureInfo.InvariantCulture);
var duration = TimeSpan.FromSeconds(double.Parse(args[1], CultureInfo.InvariantCulture));
var turn = TimeSpan.FromSeconds(0.5);
Step[] steps = [.. Step.All.Where(step => Regex.IsMatch(step.ToString(), args[2]))];
if (steps.Length == 0)
{
    Console.Error.WriteLine($"No row matches '{args[2]}'. The rows are: {string.Join("; ", Step.All)}");
    return 2;
}

Cluster[] clusters = [.. args[4..].Select(Cluster.Parse)];
var table = new Table(clusters);
var ratios = new Ratios(clusters, Environment.GetEnvironmentVariable("BASELINE") is { Length: > 0 } baseline ? baseline : "dotnext");
Dictionary<Cluster, long> firstMemory = [];
foreach (Cluster cluster in clusters)
{
    await cluster.FindLeaderAsync(steps[0]);
    firstMemory[cluster] = cluster.Memory.Total;
}

foreach (Cluster cluster in clusters)
{
    var stolen = new StolenTime();

    // The first step also writes every key.
    await WarmUpAsync(cluster, Step.All.First(step => step.Clients == 256 && cluster.Serves(step)), TimeSpan.FromSeconds(7));
    foreach (Step step in steps.Where(cluster.Serves).DistinctBy(step => (step.Protocol, step.Operation)))
        await WarmUpAsync(cluster, step, TimeSpan.FromSeconds(2));
    await cluster.CheckFollowersAsync();
    if (stolen.Share is > StolenMax and var share)
        Console.Error.WriteLine($"WARNING: the host took {100 * share:F0} % of the cores. The figures will be low and unsteady.");
}

for (int round = 1; round <= rounds; round++)
{
    var loads = new List<(Step Step, Cluster Cluster, Load Load)>();
    var stolen = new StolenTime();
    double syncUs = await DiskFloor.MeasureAsync(args[3]);
    foreach (Step step in steps)
    {
        foreach ((Cluster cluster, Load load) in await MeasureInTurnsAsync(step))
        {
            loads.Add((step, cluster, load));
            table.Add(step.ToString(), cluster, load.PerSecond);
            if (load.Beside > 0)
                table.Add($"writes beside {step}", cluster, load.Beside / load.Time.TotalSeconds);
            Console.Error.WriteLine(
                $"round {round} of {rounds}, {step}, {cluster.Name}: {load.PerSecond:F0}/s, "
                + $"CPU {load.ServerUs:F0} µs in the nodes and {load.GeneratorUs:F0} µs in the generator");
        }
    }

    double? roundTripUs = 1e6 / loads.Find(found => found is { Step.Clients: 1, Cluster.Name: "unreplicated" }).Load?.PerSecond;
    string trip = roundTripUs is null ? "" : $", a round trip {roundTripUs:F0} µs";
    Console.Error.WriteLine(
        $"round {round} of {rounds}: a sync takes {syncUs:F0} µs{trip}, and the host took {100 * stolen.Share:F0} % of the cores");
    foreach ((Step step, Cluster cluster, Load load) in loads)
    {
        if (step is { Operation: Operation.Linearizable, Clients: 16 })
            table.Add($"µs CPU: {step}", cluster, load.ServerUs);
        else if (step.Clients == 1 && roundTripUs is { } tripUs && cluster.Name != "unreplicated")
            table.Add("one write ÷ floor", cluster, 1e6 / load.PerSecond / ((2 * tripUs) + syncUs), "F2");
    }

    await CheckFollowersAsync();
    await MeasureRestAsync(TimeSpan.FromSeconds(10));
}

foreach (Cluster cluster in clusters)
    table.Add("MiB at the peak", cluster, cluster.PeakMemory >> 20);

if (Step.All.All(steps.Contains))
{
    // Go collects the garbage of an idle process every two minutes, so a shorter rest would favour this project.
    Console.Error.WriteLine("resting for three minutes");
    await Task.Delay(TimeSpan.FromMinutes(3));
    foreach (Cluster cluster in clusters)
        table.Add("MiB after three idle minutes", cluster, cluster.Memory.Total >> 20);
}

table.Print();
ratios.Print();
if (Environment.GetEnvironmentVariable("PROFILE") is { Length: > 0 } profiled)
{
    Console.WriteLine(Profile.Header);
    foreach (Step step in steps)
    {
        foreach (Cluster cluster in clusters.Where(cluster => profiled.Split(' ').Contains(cluster.Name) && cluster.Serves(step)))
            Console.WriteLine(await Profile.MeasureAsync(cluster, step, args[3]));
    }

    await CheckFollowersAsync();
}

return 0;

Task CheckFollowersAsync() => Task.WhenAll(clusters.Select(cluster => cluster.CheckFollowersAsync()));

// The just-in-time compiler shares the cores with the load, and needs a minute on a slow machine. So no fixed time is enough.
// Nor is a steady rate: on a shared machine, noise hides the last tenth.
static async Task WarmUpAsync(Cluster cluster, Step step, TimeSpan slice)
{
    const double CompilingMax = 0.04;
    var rates = new List<double>();
    for (double compiling = 1; rates.Count < 3 || rates[^2..].Max() > 1.05 * rates[..^2].Max() || compiling > CompilingMax;)
    {
        Task<Load> load = Load.MeasureAsync(cluster, step, slice);
        compiling = await CompilerTime.ShareDuringAsync(cluster, load);
        rates.Add((await load).PerSecond);
    }

    Console.Error.WriteLine($"warming up, {step}, {cluster.Name}: {string.Join(", ", rates.Select(rate => $"{rate:F0}"))}/s");
}

// A shared machine changes its speed within seconds, so the turns are short, and their order changes.
async Task<IEnumerable<(Cluster, Load)>> MeasureInTurnsAsync(Step step)
{
    Cluster[] order = [.. clusters.Where(cluster => cluster.Serves(step))];
    Dictionary<Cluster, Load> sums = order.ToDictionary(cluster => cluster, _ => Load.None);
    for (TimeSpan measured = TimeSpan.Zero; measured < duration; measured += turn)
    {
        Random.Shared.Shuffle(order);
        Dictionary<Cluster, Load> turns = [];
        foreach (Cluster cluster in order)
            sums[cluster] += turns[cluster] = await Load.MeasureAsync(cluster, step, turn);
        ratios.Add(step, turns);
    }

    return sums.Select(sum => (sum.Key, sum.Value));
}

async Task MeasureRestAsync(TimeSpan rest)
{
    await Task.Delay(TimeSpan.FromSeconds(2));
    Task<double[]> idle = Task.WhenAll(clusters.Select(cluster => MeasureIdleAsync(cluster, rest)));
    await Task.Delay(rest);
    ResidentMemory[] memories = [.. clusters.Select(cluster => cluster.Memory)];
    foreach ((Cluster cluster, double share, ResidentMemory memory) in clusters.Zip(await idle, memories))
    {
        table.Add("idle, % of a core", cluster, 100 * share, "F1");
        table.Add("MiB, largest node", cluster, memory.Total >> 20);
        table.Add("of that, mapped files", cluster, memory.Files >> 20);
        table.Add("of that, compiled code and types", cluster, memory.Code >> 20);
        table.Add("of that, heap and the rest", cluster, memory.Rest >> 20);
        table.Add("MiB before any call", cluster, firstMemory[cluster] >> 20);
    }
}

// The methods of timers and heartbeats are optimized late, and that takes more time than they do.
static async Task<double> MeasureIdleAsync(Cluster cluster, TimeSpan rest)
{
    const double CompilingMax = 0.003;
    while (true)
    {
        TimeSpan before = cluster.Cpu;
        if (await CompilerTime.ShareDuringAsync(cluster, Task.Delay(rest)) <= CompilingMax)
            return (cluster.Cpu - before) / rest;
        Console.Error.WriteLine($"resting again, because {cluster.Name} was still compiling");
    }
}
