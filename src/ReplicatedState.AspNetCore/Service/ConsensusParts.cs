using ReplicatedState.AspNetCore.Administration;
using ReplicatedState.AspNetCore.Calls;
using ReplicatedState.AspNetCore.Configuration;
using ReplicatedState.AspNetCore.Health;
using ReplicatedState.AspNetCore.InProcess;
using ReplicatedState.AspNetCore.Status;
using ReplicatedState.Runtime.Node;

namespace ReplicatedState.AspNetCore.Service;

/// <summary>What the services of all groups share.</summary>
internal sealed record ConsensusParts(
    ReplicatedNode Node,
    NodeConfiguration Configuration,
    CallMachines Machines,
    InProcessClient Client,
    ClusterReader Cluster,
    ClusterChanges Changes,
    StatsReporter Stats,
    HealthMonitor Health,
    HealthReporter HealthReporter,
    ClusterFeed Feed,
    LeaderWork LeaderWork);
