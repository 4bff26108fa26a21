using System.Collections.Concurrent;
using System.Text;

namespace ReplicatedState.Client.Tests.Scripted;

/// <summary>Nodes that answer by a script instead of over a network. Sessions are opened unless the script says otherwise.</summary>
internal sealed class ScriptedCluster(Func<Sent, Task<EndpointReply>> script) : IClientEndpointFactory
{
    private readonly ConcurrentDictionary<string, Action<Silence>> _onSilence = [];
    private Action<NamedMembers>? _onMembers;
    private int _sessions;

    public ScriptedCluster(Func<Sent, EndpointReply> script)
        : this(sent => Task.FromResult(script(sent)))
    {
    }

    /// <summary>Everything that was sent, in order.</summary>
    public ConcurrentQueue<Sent> Log { get; } = new();

    /// <summary>The commands that were sent.</summary>
    public Sent[] Commands => [.. Log.Where(sent => sent.Kind == ClientCallKind.Command)];

    /// <summary>The addresses whose circuits the client has closed, in order.</summary>
    public ConcurrentQueue<string> Encouraged { get; } = new();

    /// <summary>The addresses at which the client has ended the waiting calls, in order. The scripted ones go on waiting.</summary>
    public ConcurrentQueue<string> Ended { get; } = new();

    /// <summary>The addresses at which the client has asked for another node, in order.</summary>
    public ConcurrentQueue<string> Avoided { get; } = new();

    public int SessionsOpened => _sessions;

    /// <summary>Whether requests to open a session succeed without asking the script.</summary>
    public bool OpensSessions { get; set; } = true;

    /// <summary>Tells the client that it moves to another cluster.</summary>
    public Action Move { get; private set; } = static () => { };

    /// <summary>Tells the client the addresses of the members, separated by commas.</summary>
    public void NameMembers(string addresses) => _onMembers!(new NamedMembers(addresses, IsConfirmed: true));

    /// <summary>Tells the client that calls of the machine "bank" wait at a node that sends nothing.</summary>
    public void ReportSilence(string address, bool isStuck = false) => _onSilence[address](new Silence(["bank"], isStuck ? ["bank"] : []));

    public IClientEndpoint Create(string address) => new Endpoint(this, address);

    private Task<EndpointReply> AnswerAsync(Sent sent)
    {
        Log.Enqueue(sent);
        return sent.Kind == ClientCallKind.OpenSession && OpensSessions
            ? Task.FromResult(Reply.Ok(index: 100 + (ulong)Interlocked.Increment(ref _sessions)))
            : script(sent);
    }

    private sealed class Endpoint(ScriptedCluster cluster, string address) : IRemoteEndpoint
    {
        public string Address { get; } = address;

        public Action<Silence>? OnSilence { set => cluster._onSilence[Address] = value!; }

        public Action<NamedMembers>? OnMembers { set => cluster._onMembers = value; }

        public Action? OnMove { set => cluster.Move = value!; }

        public bool IsDirect => false;

        public ValueTask<EndpointReply> SendAsync(in ClientRequest request, CancellationToken cancellationToken)
        {
            var sent = new Sent(
                Address, request.Kind, request.Machine, request.Session, request.Sequence, request.AcknowledgedUpTo,
                request.Consistency, Encoding.UTF8.GetString(request.Payload.Span), Encoding.UTF8.GetString(request.IdempotencyKey.Span))
            {
                InPages = request.InPages,
                MayBeSlow = request.MayBeSlow,
                GraceMs = request.GraceMs,
                Cursor = request.Cursor,
                Page = request.Page,
                Owner = request.Owner,
                Late = request.Late,
            };
            return new ValueTask<EndpointReply>(cluster.AnswerAsync(sent).WaitAsync(cancellationToken));
        }

        public void Encourage() => cluster.Encouraged.Enqueue(Address);

        public void EndCalls(string reason) => cluster.Ended.Enqueue(Address);

        public void AvoidNode() => cluster.Avoided.Enqueue(Address);

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}
