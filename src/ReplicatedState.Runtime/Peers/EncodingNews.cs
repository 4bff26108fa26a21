using ReplicatedState.Runtime.Node;

namespace ReplicatedState.Runtime.Peers;

/// <summary>
/// Saves which encodings are established here, and sends the other nodes a new greeting, because they would otherwise rely on the first
/// one. Earlier releases don't know greetings on an open stream and don't need them, so they get none.
/// </summary>
internal sealed class EncodingNews(Handshake handshake, PeerRegistry peers, SupervisorQueue supervisor)
{
    private bool _isDue;

    /// <summary>An encoding has changed. All changes until the supervisor's next turn share a sync and a greeting. Any thread.</summary>
    public void Tell()
    {
        if (!Interlocked.Exchange(ref _isDue, true))
            supervisor.Post(SaveAndSend);
    }

    private void SaveAndSend()
    {
        Interlocked.Exchange(ref _isDue, false);
        supervisor.WaitForDisk(handshake.Encodings.Save);
        foreach (Peer peer in peers.All)
        {
            if (peer.Greeting?.Machines.Any(static machine => machine.EncodingHash != 0) == true)
                handshake.GreetAgain(peer);
        }
    }
}
