using ReplicatedState.Runtime.Transport;

namespace ReplicatedState.Testing;

/// <summary>
/// A network of nodes in one process, in virtual time. Frames take some time, arrive in several memory segments, and are lost if their
/// direction is cut.
/// </summary>
/// <remarks>Single-threaded: the owner calls <see cref="RunDue"/> as time passes. Equal seeds give equal runs.</remarks>
public sealed class InMemoryNetwork(VirtualClock clock, SeededRandom random)
{
    private readonly PriorityQueue<Action, (long AtUs, long Order)> _events = new();
    private readonly SortedDictionary<string, InMemoryTransport> _listening = new(StringComparer.Ordinal);
    private readonly HashSet<(string From, string To)> _cut = [];
    private long _order;

    /// <summary>The minimum delay of a frame, in microseconds.</summary>
    public int DelayUsMin { get; set; } = 100;

    /// <summary>The maximum delay of a frame, in microseconds. Frames of one lane stay in order, whatever their delay is.</summary>
    public int DelayUsMax { get; set; } = 300;

    /// <summary>The number of frames, of a thousand, that are lost.</summary>
    public int LossPerMille { get; set; }

    /// <summary>The number of frames that were delivered.</summary>
    public long Delivered { get; internal set; }

    /// <summary>The number of open lanes.</summary>
    public int LanesOpen { get; internal set; }

    /// <summary>The time of the next event, in microseconds of the clock; <see cref="long.MaxValue"/> if there is none.</summary>
    public long NextEventUs => _events.TryPeek(out _, out (long AtUs, long) at) ? at.AtUs : long.MaxValue;

    /// <summary>Creates the transport of the node at an address, host:port.</summary>
    public ITransport CreateTransport(string address) => new InMemoryTransport(this, address);

    /// <summary>Drops all frames from one address to another, until <see cref="Heal"/>.</summary>
    public void Cut(string from, string to) => _cut.Add((from, to));

    /// <summary>Cuts both directions between one address and all others.</summary>
    public void Isolate(string address, IEnumerable<string> others)
    {
        foreach (string other in others)
        {
            Cut(address, other);
            Cut(other, address);
        }
    }

    /// <summary>Ends all cuts.</summary>
    public void Heal() => _cut.Clear();

    /// <summary>Executes everything that is due now.</summary>
    public void RunDue()
    {
        while (NextEventUs <= clock.NowUs)
            _events.Dequeue()();
    }

    /// <summary>Decides the outcome of single frames, for tests that can't rely on chance; null if all arrive.</summary>
    internal FrameJudge? Judge { get; set; }

    /// <summary>How many microseconds a frame of some length occupies its lane, for tests of slow links; null if none.</summary>
    internal Func<Lane, int, long>? TransmissionUs { get; set; }

    /// <summary>How much unused time a slow lane saves for later frames, as a token bucket does.</summary>
    internal long BurstUs { get; set; }

    /// <summary>The bytes that a lane holds. Beyond them it refuses frames until it is empty, as those of real transports do.</summary>
    internal long LaneBytesMax { get; set; } = long.MaxValue;

    /// <summary>The frames that a lane holds. Real lanes have no such limit; it lets small loads fill one.</summary>
    internal int LaneFramesMax { get; set; } = 1024;

    internal SeededRandom Random => random;

    internal long NowUs => clock.NowUs;

    internal bool IsCut(string from, string to) => _cut.Contains((from, to));

    internal int DrawDelayUs() => random.Between(DelayUsMin, Math.Max(DelayUsMin, DelayUsMax));

    internal void At(long us, Action action) => _events.Enqueue(action, (Math.Max(us, clock.NowUs), _order++));

    internal void Listen(InMemoryTransport transport) => _listening[transport.Address] = transport;

    internal void Forget(InMemoryTransport transport)
    {
        if (_listening.TryGetValue(transport.Address, out InMemoryTransport? present) && ReferenceEquals(present, transport))
            _listening.Remove(transport.Address);
    }

    internal InMemoryTransport? ListeningAt(string address) => _listening.GetValueOrDefault(address);
}
