using System.CommandLine;
using System.Runtime.InteropServices;
using BankSample.Demonstration;
using BankSample.Display;
using BankSample.Node;

var seconds = new Option<int>("--seconds") { Description = "How long transfers are made, in seconds.", DefaultValueFactory = _ => 30 };
var clients = new Option<int>("--clients") { Description = "The number of concurrent transfers.", DefaultValueFactory = _ => 64 };
var nodes = new Option<int>("--nodes") { Description = "The number of nodes.", DefaultValueFactory = _ => 3 };
var data = new Option<string?>("--data") { Description = "The directory for the nodes' data; by default, a temporary directory." };
var noUi = new Option<bool>("--no-ui") { Description = "Print plain lines instead of a live display." };
var root = new RootCommand("Runs a replicated bank, kills its leader, and checks that every transfer is executed exactly once.")
{
    seconds, clients, nodes, data, noUi
};
seconds.Validators.Add(result => RequireAtLeast(result, 5));
clients.Validators.Add(result => RequireAtLeast(result, 1));
nodes.Validators.Add(result => RequireAtLeast(result, 3));
data.Validators.Add(result =>
{
    // The books are checked against the transfers of this run alone.
    if (result.Tokens is [var given] && Directory.Exists(Path.Combine(given.Value, "n1")))
        result.AddError($"{given.Value} holds the nodes of an earlier run. Choose an empty directory.");
});
root.SetAction(parsed => DemonstrateAsync(new DemonstrationOptions(
    parsed.GetValue(seconds),
    parsed.GetValue(clients),
    parsed.GetValue(nodes),
    parsed.GetValue(data),
    LiveDisplay: !parsed.GetValue(noUi) && !Console.IsOutputRedirected)));

var name = new Argument<string>("name") { Description = "The node's name, one of the peers." };
var nodeData = new Option<string>("--data") { Description = "The node's data directory.", Required = true };
var peers = new Option<string>("--peers") { Description = "All nodes: n1=host:port,n2=host:port,n3=host:port.", Required = true };
var httpPort = new Option<int>("--http-port")
{
    Description = "The port for the status, the health and the bank's routes; 0 for none.",
    DefaultValueFactory = _ => 8080
};
var withParent = new Option<bool>("--with-parent") { Description = "Stop when standard input ends.", Hidden = true };
var node = new Command("node", "Runs one node.") { name, nodeData, peers, httpPort, withParent };
node.SetAction(parsed => BankNode.RunAsync(
    parsed.GetValue(name)!, parsed.GetValue(nodeData)!, parsed.GetValue(peers)!, parsed.GetValue(httpPort), parsed.GetValue(withParent)));
root.Subcommands.Add(node);

// The node's host and the demonstration both handle signals themselves. If the node refuses to start, it prints one sentence and ends the
// process.
return await root.Parse(args)
    .InvokeAsync(new InvocationConfiguration { ProcessTerminationTimeout = null, EnableDefaultExceptionHandler = false });

static void RequireAtLeast(System.CommandLine.Parsing.OptionResult result, int min)
{
    if (result.Tokens.Count > 0 && int.TryParse(result.Tokens[0].Value, out int value) && value < min)
        result.AddError($"{result.Option.Name} must be at least {min}.");
}

static async Task<int> DemonstrateAsync(DemonstrationOptions options)
{
    using var interrupted = new CancellationTokenSource();
    void Interrupt(PosixSignalContext signal)
    {
        // Don't end the process yet: the nodes must be stopped first.
        signal.Cancel = true;
        interrupted.Cancel();
    }

    using PosixSignalRegistration interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, Interrupt);
    using PosixSignalRegistration terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, Interrupt);
    using PosixSignalRegistration hangUp = PosixSignalRegistration.Create(PosixSignal.SIGHUP, Interrupt);

    string directory = options.DataDirectory is { } given ? Path.GetFullPath(given) : Directory.CreateTempSubdirectory("bank-").FullName;
    bool keepData = options.DataDirectory is not null;
    try
    {
        Findings findings;
        await using (var cluster = new BankCluster(options.Nodes, directory))
        await using (IDisplay display = options.LiveDisplay ? new LiveDisplay() : new PlainDisplay())
            findings = await new BankDemonstration(options, display, cluster).RunAsync(interrupted.Token);
        findings.PrintTable();
        findings.PrintSummary();
        keepData |= !findings.AllPassed;
        return findings.AllPassed ? 0 : 1;
    }
    catch (OperationCanceledException) when (interrupted.IsCancellationRequested)
    {
        Console.Error.WriteLine("Interrupted; all nodes have been stopped.");
        return 130;
    }
    catch (DemonstrationFailedException failure)
    {
        keepData = true;
        Console.Error.WriteLine(failure.Message);
        return 1;
    }
    finally
    {
        if (!keepData)
            Directory.Delete(directory, recursive: true);
        else
            Console.Error.WriteLine($"The nodes' data and logs are in {directory}.");
    }
}
