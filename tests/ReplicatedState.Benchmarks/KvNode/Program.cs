using System.Globalization;
using System.Runtime.InteropServices;
using ReplicatedState.AspNetCore;
using ReplicatedState.Benchmarks;
using ReplicatedState.Runtime.Node;

if (args.Length < 5 || args[5..] is not ([] or ["--transport", "tcp" or "grpc"]))
{
    Console.Error.WriteLine("usage: KvNode <index> <raft base port> <kv base port> <nodes> <data dir> [--transport tcp|grpc]");
    return 2;
}

int index = int.Parse(args[0], CultureInfo.InvariantCulture);
int raftPort = int.Parse(args[1], CultureInfo.InvariantCulture);
int kvPort = int.Parse(args[2], CultureInfo.InvariantCulture);
int nodes = int.Parse(args[3], CultureInfo.InvariantCulture);

WebApplicationBuilder nodeBuilder = KvService.CreateBuilder();
nodeBuilder.Logging.SetMinimumLevel(LogLevel.Warning);
nodeBuilder.Configuration["consensus:peers"] = string.Join(',', Enumerable.Range(0, nodes).Select(i => $"n{i}=127.0.0.1:{raftPort + i}"));
ReplicatedStateBuilder machines = nodeBuilder.AddReplicatedState(consensus =>
{
    consensus.NodeId = $"n{index}";
    consensus.BindAddr = "127.0.0.1";
    consensus.Transport.Type = args.Length > 5 ? args[6] : consensus.Transport.Type;
    consensus.HttpPort = 0;
    consensus.Storage.Path = args[4];
}).AddStateMachine<KeyValues>();
for (int idle = 0; idle < nodeBuilder.Configuration.GetValue<int>("KV_IDLE_INSTANCES"); idle++)
    machines.AddStateMachine<KeyValues>($"idle{idle}");
WebApplication node = nodeBuilder.Build();
node.MapReplicatedState();
await node.StartAsync();

IKeyValuesClient client = node.Services.GetRequiredService<IKeyValuesClient>();
ReplicatedNode replica = node.Services.GetRequiredService<ReplicatedNode>();
ReplicatedKv service = node.Configuration.GetValue<bool>("KV_DIRECT") ? new DirectKv(client, replica) : new ReplicatedKv(client, replica);
WebApplication front = await service.ListenAsync(kvPort + index);

// SIGUSR1, which has no name in PosixSignal: `kill -USR1` prints the costs since the last report, and so does SIGTERM at the end.
var userSignal = (PosixSignal)(OperatingSystem.IsMacOS() ? 30 : 10);
var costs = new CostReport(replica);
using PosixSignalRegistration? asked = OperatingSystem.IsWindows() ? null : PosixSignalRegistration.Create(userSignal, signal =>
{
    signal.Cancel = true;
    Console.WriteLine(costs.Next());
});
node.Lifetime.ApplicationStopping.Register(() => Console.WriteLine(costs.Next()));

await node.WaitForShutdownAsync();
await front.StopAsync();
return Environment.ExitCode;
