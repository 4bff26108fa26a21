using System.Buffers;
using ReplicatedState.Runtime.Transport;
using ReplicatedState.Runtime.Wire;

namespace ReplicatedState.Runtime.Peers;

/// <summary>Asks which node is at an address. Runs on transport threads.</summary>
/// <remarks>
/// A probe is a greeting that refuses its own stream. The transport dials again after each refusal, which keeps the answer current. An
/// earlier release answers it like any greeting.
/// </remarks>
internal sealed class AddressProbe(string address, Handshake handshake, AddressBook book) : IPeerDialler
{
    private volatile Greeting? _answer;
    private volatile string _trouble = "no answer yet";

    public string Address => address;

    /// <summary>The answer to the last attempt; null if there was none.</summary>
    public Greeting? Answer => _answer;

    /// <summary>Why there is no answer.</summary>
    public string Trouble => _trouble;

    /// <inheritdoc/>
    public bool IsProbe => true;

    /// <inheritdoc/>
    public void WriteHello(Lane lane, IBufferWriter<byte> into) => handshake.Own("This is a probe.").Write(FrameKind.Hello, into);

    /// <inheritdoc/>
    public bool OnWelcome(Lane lane, ReadOnlySequence<byte> welcome) => OnWelcome(lane, welcome, proof: null);

    /// <inheritdoc/>
    public bool OnWelcome(Lane lane, ReadOnlySequence<byte> welcome, PeerProof? proof)
    {
        try
        {
            Greeting answer = Greeting.Read(FrameKind.Welcome, welcome);
            book.Meet(answer, proof);
            if (proof?.Proves(answer.Name) == false)
                OnNotOpened(lane, $"it says that it is '{answer.Name}', and its {proof.Means} is for {string.Join(", ", proof.Names)}");
            else
                _answer = answer;
        }
        catch (WireFormatException malformed)
        {
            OnNotOpened(lane, malformed.Message);
        }

        return false;
    }

    /// <inheritdoc/>
    public void OnNotOpened(Lane lane, string reason) => (_trouble, _answer) = (reason, null);

    /// <inheritdoc/>
    public void OnDisconnected(Lane lane) => OnNotOpened(lane, "the connection failed");
}
