using ReplicatedService;
using ReplicatedState;
using ReplicatedState.Client;

// A client in a separate process. It needs the address of any node of the cluster, and finds the leader itself.
var options = new ReplicatedStateClientOptions();
foreach (string node in args.DefaultIfEmpty("127.0.0.1:7000"))
    options.Endpoints.Add(node);

try
{
    await using var cluster = new ReplicatedStateClient(options);
    var counters = new CountersClient(cluster.Machine("counters"));
    Console.WriteLine($"This is visit {await counters.AddAsync("visits", 1)}.");
    return 0;
}
catch (ConsensusException error)
{
    Console.Error.WriteLine(error.Message);
    return 1;
}
