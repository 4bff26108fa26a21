using System.Buffers;
using MessagePack;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Tests.Node.Harness;

namespace ReplicatedState.Runtime.Tests.Recovery;

/// <summary>A machine whose state depends on the group's secret.</summary>
[ReplicatedStateMachine("tickets")]
public sealed partial class Tickets
{
    [State] private readonly List<string> _issued = [];

    [Command]
    public string Issue(string owner, CommandContext context)
    {
        _issued.Add($"{owner} {context.NewGuid()} {context.Random.Next()}");
        return _issued[^1];
    }

    [Command]
    public string All() => string.Join(',', _issued);

    /// <summary>Changes the state without an entry.</summary>
    internal void Lose() => _issued.Clear();
}

/// <summary>The next build, with a bug for each of some owners.</summary>
[ReplicatedStateMachine("tickets", Version = 2)]
public sealed partial class NextTickets
{
    [State] private readonly List<string> _issued = [];

    [Command]
    public string Issue(string owner, CommandContext context)
    {
        string ticket = owner switch
        {
            "throws" => throw new InvalidOperationException("a new bug"),
            "halts" => throw new FileNotFoundException("a missing library"),
            "rejected" => throw new CommandRejectedException("sold_out", "None is left."),
            "differs" => "another ticket",
            _ => $"{owner} {context.NewGuid()} {context.Random.Next()}",
        };
        _issued.Add(owner == "forgotten" ? "" : ticket);
        return ticket;
    }

    [Command]
    public string All() => string.Join(',', _issued);

    [Migrate(1, 2)]
    private void Forget()
    {
        if (_issued.Exists(static ticket => ticket.StartsWith("unmigrated", StringComparison.Ordinal)))
            throw new FormatException("an old ticket");
        _issued.Clear();
    }
}

internal static class TicketCalls
{
    public static MachineRegistration[] Machines<TMachine>(params string[] others)
        where TMachine : class, IReplicatedStateMachine<TMachine> =>
        [.. others.Prepend(TestCluster.Machine).Select(name => new MachineRegistration(name, StateMachineDefinition.Of<TMachine>()))];

    public static TestCall Issue(this TestCluster cluster, string owner, string machine = TestCluster.Machine) =>
        cluster.Run(Encode(nameof(Tickets.Issue), owner), machine);

    public static string[] Issued(this TestCluster cluster, string machine = TestCluster.Machine) =>
        cluster.Run(Encode(nameof(Tickets.All)), machine).Text().Split(',', StringSplitOptions.RemoveEmptyEntries);

    public static string Text(this TestCall call) => new MessagePackReader(call.Body).ReadString()!;

    private static byte[] Encode(string command, params string[] arguments)
    {
        var bytes = new ArrayBufferWriter<byte>();
        var writer = new MessagePackWriter(bytes);
        writer.WriteArrayHeader(1 + arguments.Length);
        writer.Write(StateMachineDefinition.Of<Tickets>().Manifest.Commands.Single(known => known.Name == command).Id);
        foreach (string argument in arguments)
            writer.Write(argument);
        writer.Flush();
        return bytes.WrittenSpan.ToArray();
    }
}
