namespace ReplicatedState.Client.Calls;

/// <summary>
/// Asks the other nodes which node leads a machine's group, while a node is silent or answers too late. If they name another leader, the
/// calls leave that node. If they name the same one, it is only busy.
/// </summary>
internal sealed class LeaderSearch(
    string? machine, PreferredEndpoint leader, PreferredEndpoint reader, PreferredEndpoint[] nearest, EndpointDirectory directory)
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
    public async Task RunAsync(IRemoteEndpoint silent)
    {
        if (Interlocked.Exchange(ref _isUnderWay, 1) != 0)
            return;
        try
        {
            foreach (IClientEndpoint asked in directory.Besides(silent))
            {
                if (await AskAsync(asked, silent).ConfigureAwait(false) is not { } found || !leader.TryFollow(found, silent))
                    continue;
                _found = found;
                if (ReferenceEquals(reader.Current, silent))
                    reader.TryFollow(found, silent);
                foreach (PreferredEndpoint preferred in nearest)
                    preferred.Leave(silent);
                silent.EndCalls($"the node stopped answering, and {found} is the leader");
                return;
            }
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
        foreach (IClientEndpoint asked in directory.Besides(slow))
        {
            if (await AskAsync(asked, slow).ConfigureAwait(false) is not { } found)
                continue;
            if (leader.TryFollow(found, slow))
                _found = found;
            return;
        }

        leader.Leave(slow);
    }

    private async Task<string?> AskAsync(IClientEndpoint node, IClientEndpoint suspect)
    {
        var question =
            new ClientRequest { Kind = ClientCallKind.CloseSession, Machine = machine, Session = NoSession, Timeout = AnswerTimeout };
        EndpointReply reply = await node.SendAsync(question, CancellationToken.None).ConfigureAwait(false);
        reply.Body.Dispose();
        if (reply.Delivery != Delivery.Answered)
            return null;
        if (reply.Status != ReplyStatus.Ok)
            return reply.Status == ReplyStatus.NotLeader ? reply.LeaderAddress : null;

        // A term has one leader. If the suspect was found to be that, this is another address of the same busy node.
        bool isAlias =
            reply.Term != 0 && reply.Term == _answeredTerm && suspect.Address == _found && suspect is IRemoteEndpoint { IsDirect: true };
        _answeredTerm = reply.Term;
        return isAlias ? suspect.Address : node.Address;
    }
}
