namespace ReplicatedState.Client.Calls;

/// <summary>
/// Asks the other nodes which node leads a machine's group, while a node is silent or answers too late. If they name another leader, the
/// calls leave that node. If they name the same one, it is only busy.
/// </summary>
internal sealed class LeaderSearch(
    string? machine, PreferredEndpoint leader, PreferredEndpoint reader, PreferredEndpoint[] anyNode, CallEnvironment environment)
{
    /// <summary>
    /// An id that no session has, so closing it has no effect. Only the leader executes the request, and every other node replies with the
    /// leader's address.
    /// </summary>
    private const ulong NoSession = ulong.MaxValue;

    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(1);
    private int _isUnderWay;
    private string? _found;
    private ulong _answeredTerm;

    /// <summary>Sends the waiting calls to another leader, if there is one. Only one such search runs at a time.</summary>
    /// <returns>That leader, if it has confirmed that itself; otherwise null.</returns>
    public async Task<IClientEndpoint?> RunAsync(IRemoteEndpoint silent)
    {
        if (Interlocked.Exchange(ref _isUnderWay, 1) != 0)
            return null;
        try
        {
            (IClientEndpoint? found, bool isConfirmed) = await FindAsync(silent).ConfigureAwait(false);
            if (found is null || !leader.TryFollow(found.Address, silent))
                return null;
            _found = found.Address;
            if (ReferenceEquals(reader.Current, silent))
                reader.TryFollow(found.Address, silent);
            foreach (PreferredEndpoint preferred in anyNode)
                preferred.Leave(silent);
            silent.EndCalls($"the node stopped answering, and {found.Address} is the leader");
            return isConfirmed ? found : null;
        }
        finally
        {
            Volatile.Write(ref _isUnderWay, 0);
        }
    }

    /// <summary>Sends later commands to the leader that another node names, or to the next node if none does.</summary>
    /// <remarks>A follower would redirect the commands too, but large ones would first take the link that its replication needs.</remarks>
    public async Task CheckSlowLeaderAsync()
    {
        IClientEndpoint slow = leader.Current;
        if (await FindAsync(slow).ConfigureAwait(false) is not ({ Address: var found }, _))
            leader.Leave(slow);
        else if (leader.TryFollow(found, slow))
            _found = found;
    }

    /// <summary>
    /// Returns a node that says that it leads. Otherwise the suspect if a node names it, or else a named node that doesn't deny it.
    /// </summary>
    /// <remarks>One node's word isn't enough: a removed member, or a learner that is cut off, names its last leader for ever.</remarks>
    private async Task<(IClientEndpoint? Leader, bool IsConfirmed)> FindAsync(IClientEndpoint suspect)
    {
        Dictionary<IClientEndpoint, Answer> answers = [];
        IClientEndpoint? likeliest = null;

        // A node's own client may know only former addresses of the others, each of which costs a timeout.
        IClientEndpoint? ownNode = environment.Options.OwnNode is null ? null : environment.Directory.First;
        foreach (IClientEndpoint node in environment.Directory.Besides(suspect).OrderBy(other => other != ownNode))
        {
            if ((await AskOnceAsync(node).ConfigureAwait(false)).Leader is not { } named)
                continue;
            if (named == suspect)
            {
                likeliest = suspect;
                continue;
            }

            named.Encourage();
            Answer own = await AskOnceAsync(named).ConfigureAwait(false);
            if (own.Leader == named)
                return (named, IsConfirmed: true);
            if (!own.Denies)
                likeliest ??= named;
        }

        return (likeliest, IsConfirmed: false);

        async Task<Answer> AskOnceAsync(IClientEndpoint node) =>
            answers.TryGetValue(node, out Answer known) ? known : answers[node] = await AskAsync(node, suspect).ConfigureAwait(false);
    }

    private async Task<Answer> AskAsync(IClientEndpoint node, IClientEndpoint suspect)
    {
        var question =
            new ClientRequest { Kind = ClientCallKind.CloseSession, Machine = machine, Session = NoSession, Timeout = AnswerTimeout };
        EndpointReply reply = await node.SendAsync(question, CancellationToken.None).ConfigureAwait(false);
        reply.Body.Dispose();
        if (reply is not { Delivery: Delivery.Answered, Status: ReplyStatus.Ok or ReplyStatus.NotLeader or ReplyStatus.NoLeader })
            return default;
        if (reply.Status != ReplyStatus.Ok)
            return new Answer(reply.LeaderAddress is { } address ? environment.Directory.Find(address) : null, Denies: true);

        // A term has one leader. If the suspect was found to be that, this is another address of the same busy node.
        bool isAlias =
            reply.Term != 0 && reply.Term == _answeredTerm && suspect.Address == _found && suspect is IRemoteEndpoint { IsDirect: true };
        _answeredTerm = reply.Term;
        return new Answer(isAlias ? suspect : node, Denies: false);
    }

    /// <param name="Leader">The leader by the asked node's word; null if it names none.</param>
    /// <param name="Denies">Whether the asked node says that it doesn't lead.</param>
    private readonly record struct Answer(IClientEndpoint? Leader, bool Denies);
}
