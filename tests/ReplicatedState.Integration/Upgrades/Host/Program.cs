using ReplicatedState;
using ReplicatedState.Runtime.Administration;
using ReplicatedState.Runtime.Node;
using RollOut;

// One node: Host NAME DATA-DIRECTORY PEERS HTTP-PORT. It stops when its standard input is closed. It is built against the previous release
// and against this build.
WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
builder.Logging.AddFilter("Microsoft.AspNetCore", LogLevel.Warning);
builder.Configuration["consensus:peers"] = args[2];
builder.AddReplicatedState(consensus =>
{
    (consensus.NodeId, consensus.ClusterId, consensus.UpgradeAutoActivate) = (args[0], "roll-out", false);
    (consensus.BindAddr, consensus.HttpPort, consensus.Storage.Path) = ("127.0.0.1", int.Parse(args[3]), args[1]);
    // Small, so that a node that was down for seconds gets a snapshot from the other release.
    (consensus.Raft.SnapshotThreshold, consensus.Raft.TrailingLogs) = (500, 50);
#if LEVELS
    // The previous release skips both in greetings, and applies the records with labels.
    consensus.Labels["zone"] = args[0];
    consensus.AdvertiseClient = $"localhost:{consensus.Peers.Single(peer => peer.Id == args[0]).Port}";
#endif
}).AddStateMachine<Draws>();
WebApplication app = builder.Build();
app.MapReplicatedState();
app.MapPost("/compare", async (IClusterAdmin admin) => await admin.CompareStatesAsync("draws"));
#if LEVELS
app.MapPost("/hand-over/{group}", (string group, ReplicatedNode node) =>
    node.Carry(new HandOver { Kind = GroupOperationKind.TransferLeadership, Machine = group }));
app.MapPost("/raise", async (IClusterAdmin admin) => await admin.ActivateBehaviorLevelAsync());
#endif
_ = Task.Run(() =>
{
    while (Console.In.Read() >= 0)
        continue;
    app.Lifetime.StopApplication();
});
await app.RunAsync();

// Unlike an operator's stepdown, this takes any voter, as a node that stops does.
internal sealed class HandOver : GroupOperation
{
    public override void Complete(GroupStatus? status, string? refusal)
    {
    }
}
