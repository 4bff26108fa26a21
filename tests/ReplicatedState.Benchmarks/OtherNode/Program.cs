using System.Globalization;
using ReplicatedState.AspNetCore.Hosting;
using ReplicatedState.Benchmarks;

// DotNext gains as much from this setting, so the ratios would favour this project without it.
PoolThreads.AvoidSpinning(Environment.ProcessorCount);
if (args is not [_, _, _, _, var directory, "dotnext" or "kommander" or "bare" or "unreplicated"])
{
    Console.Error.WriteLine(
        "usage: OtherNode <index> <raft base port> <kv base port> <nodes> <data dir> dotnext|kommander|bare|unreplicated");
    return 2;
}

int[] numbers = [.. args[..4].Select(number => int.Parse(number, CultureInfo.InvariantCulture))];
int index = numbers[0];
int[] ports = [.. Enumerable.Range(numbers[1], numbers[3])];
Directory.CreateDirectory(directory);
KvService service = args[5] switch
{
    "dotnext" => await DotNextKv.StartAsync(index, ports, directory),
    "kommander" => await KommanderKv.StartAsync(index, ports, directory),
    "bare" => await BareKv.StartAsync(index, ports, directory),
    _ => new UnreplicatedKv(),
};
await (await service.ListenAsync(numbers[2] + index)).WaitForShutdownAsync();
return 0;
