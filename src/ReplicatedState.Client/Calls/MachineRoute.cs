using ReplicatedState.Client.Sessions;
using ReplicatedState.Client.Wire;

namespace ReplicatedState.Client.Calls;

/// <summary>The routing of calls to one machine: the preferred nodes, and the sessions with the machine's group.</summary>
internal sealed class MachineRoute
{
    /// <summary>The former leader, a follower, and the leader that it names.</summary>
    private const int CloseAttemptsMax = 3;

    private readonly CallEnvironment _environment;
    private readonly CancelledCalls[] _cancelledQueries;

    public MachineRoute(string? machine, CallEnvironment environment)
    {
        _environment = environment;
        Machine = machine;
        (Leader, Reader, Watched) = (AnyNode(), AnyNode(), AnyNode());
        Nearest = [AnyNode(), AnyNode(), AnyNode()];
        LeaderSearch = new LeaderSearch(machine, Leader, Reader, [.. Nearest, Watched], environment);
        LeaderWait = new RetryWait(environment.Options.TimeProvider);
        ReaderWait = new RetryWait(environment.Options.TimeProvider);
        Window = new CallWindow(environment.Options.TimeProvider, static () => CallWindow.Bytes);
        RefusedQueries = new CallWindow(environment.Options.TimeProvider, () => 1 + (CallWindow.Bytes / LargeResultBytes));
        CancelledCommands = new CancelledCalls(environment.Options.TimeProvider);
        CancelledWatches = new CancelledCalls(environment.Options.TimeProvider);
        _cancelledQueries = [.. Enum.GetValues<ConsistencyLevel>().Select(_ => new CancelledCalls(environment.Options.TimeProvider))];
        Sessions = new SessionPool(OpenSessionAsync, CloseUnusedAsync, environment.Options.TimeProvider);
        Turns = new CallWindow(environment.Options.TimeProvider, () => Sessions.Capacity);
        Seen = new SeenHistory(default, environment.Directory);
        SharedReads = environment.Options.OwnNode?.CreateSharedReads(machine);

        PreferredEndpoint AnyNode() => new(environment.Directory, environment.Options.TimeProvider);
    }

    /// <summary>The name of the machine instance; null if the cluster hosts only one.</summary>
    public string? Machine { get; }

    /// <summary>The known leader of the machine's group.</summary>
    public PreferredEndpoint Leader { get; }

    /// <summary>
    /// The node for linearizable and leased queries. A command takes it to the leader only with its result, because a follower may
    /// reach a leader that this client doesn't.
    /// </summary>
    public PreferredEndpoint Reader { get; }

    /// <summary>Finds another leader while the known one is silent or slow.</summary>
    public LeaderSearch LeaderSearch { get; }

    /// <summary>Where commands wait for a leader between their attempts. It ends when a command has reached one.</summary>
    public RetryWait LeaderWait { get; }

    /// <summary>The same for queries. A query can end only this one, for the reason given at <see cref="Reader"/>.</summary>
    public RetryWait ReaderWait { get; }

    /// <summary>The nodes for the levels at which any node may answer from its own state. See <see cref="PreferredFor"/>.</summary>
    public PreferredEndpoint[] Nearest { get; }

    /// <summary>The node that watches read events from.</summary>
    public PreferredEndpoint Watched { get; }

    /// <summary>The room for large commands.</summary>
    public CallWindow Window { get; }

    /// <summary>Limits the number of commands to the capacity of the sessions.</summary>
    public CallWindow Turns { get; }

    /// <summary>Limits the number of retries of queries whose results a node has dropped.</summary>
    public CallWindow RefusedQueries { get; }

    /// <summary>The moving average of the results that are large enough for that. A refusal names no size. Updates may be lost.</summary>
    public int LargeResultBytes { get; set; } = ClientProtocol.SmallResultMax;

    /// <summary>The sessions with the group.</summary>
    public SessionPool Sessions { get; }

    /// <summary>The state that the calls without a session of their own have seen.</summary>
    public SeenHistory Seen { get; }

    /// <summary>The own node's path for linearizable queries; null outside a node's process.</summary>
    public ISharedReads? SharedReads { get; }

    /// <summary>The commands that their callers have cancelled.</summary>
    public CancelledCalls CancelledCommands { get; }

    /// <summary>The same for the requests that <see cref="Watched"/> gets.</summary>
    public CancelledCalls CancelledWatches { get; }

    /// <summary>The same for queries. Each level counts alone, because a faulty node may still answer the weaker ones.</summary>
    public CancelledCalls CancelledQueries(ConsistencyLevel level) => _cancelledQueries[(int)level];

    /// <summary>The node for queries of a level. A node that refuses one level may be the only one that answers a weaker one.</summary>
    public PreferredEndpoint PreferredFor(ConsistencyLevel level) => level switch
    {
        ConsistencyLevel.Linearizable or ConsistencyLevel.Lease => Reader,
        ConsistencyLevel.BoundedStaleness => Nearest[0],
        ConsistencyLevel.Session => Nearest[1],
        _ => Nearest[2],
    };

    /// <summary>Whether commands or linearizable queries go to a node.</summary>
    public bool Prefers(IClientEndpoint node) => Leader.Current == node || Reader.Current == node;

    /// <summary>Takes later calls away from a silent node, to one that leads another group. That one names this group's leader.</summary>
    public void Avoid(IClientEndpoint silent, IClientEndpoint answering)
    {
        if (!Prefers(silent))
            return;
        foreach (PreferredEndpoint preferred in (PreferredEndpoint[])[Leader, Reader])
        {
            if (preferred.Current == silent)
                preferred.MoveTo(answering);
        }

        // To the next node, so that the clients don't all read from the same one.
        foreach (PreferredEndpoint preferred in (PreferredEndpoint[])[Watched, .. Nearest])
            preferred.Leave(silent);
    }

    /// <summary>
    /// Whether a node's own client asks that node first, although another one is preferred. A follower answers many queries with one
    /// question to the leader. But one that has just failed a query may hold up the next.
    /// </summary>
    public bool AsksOwnNode(ConsistencyLevel level) => _environment.Options.OwnNode is { } node && (level == ConsistencyLevel.Local
        ? node.Serves(Machine)
        : node.Leads(Machine) || (node.KeepsUp(Machine) && PreferredFor(level).IsCalm));

    /// <summary>Whether the first attempt of a node's own query goes to that node.</summary>
    public bool BeginsAtOwnNode(ConsistencyLevel level) =>
        PreferredFor(level).Current == _environment.Directory.First || AsksOwnNode(level);

    /// <summary>Notes the result of a query that needed no <see cref="QueryCall"/>.</summary>
    public void NoteQueryResult(ConsistencyLevel level)
    {
        CancelledQueries(level).NoteResult();
        PreferredFor(level).NoteResult();
        EndReaderWaitAfter(level);
    }

    /// <summary>A query was answered. At the strong levels, that takes a leader.</summary>
    public void EndReaderWaitAfter(ConsistencyLevel level)
    {
        if (level is ConsistencyLevel.Linearizable or ConsistencyLevel.Lease)
            ReaderWait.End();
    }

    /// <summary>Closes the sessions of the group. Sessions that remain open expire.</summary>
    public Task CloseSessionsAsync(CancellationToken cancellationToken) =>
        Task.WhenAll(Sessions.TakeAll().Select(session => CloseSessionAsync(session, cancellationToken)));

    private Task CloseUnusedAsync(ClientSession session) => CloseSessionAsync(session, CancellationToken.None);

    /// <summary>Looks for the leader, which may have changed since the session was used. Without one, the session expires.</summary>
    private async Task CloseSessionAsync(ClientSession session, CancellationToken cancellationToken)
    {
        var call = new SessionCall(_environment, this, ClientCallKind.CloseSession, session);
        var outcome = AttemptOutcome.Retry(TimeSpan.Zero);
        for (int left = CloseAttemptsMax; left > 0 && outcome.RetryAfter == TimeSpan.Zero && !session.IsAbandoned; left--)
            outcome = await call.AttemptAsync(cancellationToken).ConfigureAwait(false);
        outcome.Reply.Body.Dispose();
    }

    private async Task<ClientSession> OpenSessionAsync()
    {
        var call = new SessionCall(_environment, this, ClientCallKind.OpenSession, session: null);
        AttemptOutcome outcome = await call.AttemptAsync(CancellationToken.None).ConfigureAwait(false);
        if (outcome.RetryAfter is not null)
        {
            Sessions.OnOpeningFailed();
            outcome = await _environment.Retries.ContinueAsync(call, outcome, CancellationToken.None).ConfigureAwait(false);
        }

        outcome.Reply.Body.Dispose();
        return outcome.Error is { } error ? throw error : new ClientSession(outcome.Reply.Index, outcome.Reply.Group);
    }
}
