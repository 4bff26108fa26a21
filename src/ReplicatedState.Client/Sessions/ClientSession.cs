using ReplicatedState.Client.Calls;

namespace ReplicatedState.Client.Sessions;

/// <summary>
/// The client side of a session. It assigns sequence numbers, and tracks up to which number all calls are finished (Raft dissertation 6.3).
/// Guarded by the lock of its pool.
/// </summary>
/// <remarks>
/// A sequence number is finished when its call will never be sent again: it was answered, refused, abandoned or cancelled. Whether the
/// group executed the command doesn't matter, because the group never executes a sequence number that was already acknowledged.
/// </remarks>
internal sealed class ClientSession(ulong id, uint group = 0)
{
    /// <summary>The maximum number of sequence numbers above the acknowledged one. The group has the same limit.</summary>
    public const int Window = 4096;

    private readonly ulong[] _finished = new ulong[Window / 64];
    private Dictionary<ulong, RetryWait>? _waits;
    private ulong _last;
    private ulong _acknowledgedUpTo;

    /// <summary>The session's id: the index of the log entry that opened it.</summary>
    public ulong Id { get; } = id;

    /// <summary>Names the session's group in its calls. The successor of a retired machine gives the same ids to other clients.</summary>
    public ReadConsistency Origin { get; } = group == 0 ? default : ReadConsistency.AtLeast(new SessionToken(group, 0, 0));

    /// <summary>All sequence numbers up to this one are finished. May be read without the lock, because it only grows.</summary>
    public ulong AcknowledgedUpTo => Volatile.Read(ref _acknowledgedUpTo);

    /// <summary>
    /// True if no more sequence numbers may be assigned: the group doesn't know the session, or the session's window is full in the group.
    /// </summary>
    public bool IsRetired { get; set; }

    /// <summary>True if the group found the session full. It keeps the replies until the session is closed or expires.</summary>
    public bool WasFull { get; set; }

    /// <summary>True if the session must not be sent again, even with a retry. May be read without the lock.</summary>
    public bool IsAbandoned { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>Set whenever a sequence number is assigned. The pool clears it, to find the sessions that it can do without.</summary>
    public bool WasUsed { get; set; } = true;

    /// <summary>True if no call uses the session.</summary>
    public bool IsIdle => _acknowledgedUpTo == _last;

    /// <summary>False if the session is retired, or a window of at most <see cref="Window"/> sequence numbers is full.</summary>
    public bool HasRoom(int window) => !IsRetired && _last - _acknowledgedUpTo < (ulong)window;

    /// <summary>Assigns the next sequence number, if the session has room.</summary>
    public bool TryTake(out ulong sequence, int window = Window)
    {
        if (!HasRoom(window))
        {
            sequence = 0;
            return false;
        }

        sequence = ++_last;
        WasUsed = true;
        return true;
    }

    /// <summary>Marks a sequence number as finished: it will never be sent again.</summary>
    public void Finish(ulong sequence)
    {
        _finished[Word(sequence)] |= Bit(sequence);
        ulong acknowledged = _acknowledgedUpTo;
        while (acknowledged < _last && (_finished[Word(acknowledged + 1)] & Bit(acknowledged + 1)) != 0)
        {
            acknowledged++;
            _finished[Word(acknowledged)] &= ~Bit(acknowledged);
        }

        Volatile.Write(ref _acknowledgedUpTo, acknowledged);
        _waits?.Remove(sequence);
        if (_waits is not null && _waits.Remove(acknowledged + 1, out RetryWait? next))
            next.End();
    }

    /// <summary>Has a wait ended when all earlier sequence numbers are finished.</summary>
    public void EndWhenFirst(ulong sequence, RetryWait wait) => (_waits ??= [])[sequence] = wait;

    private static int Word(ulong sequence) => (int)(sequence % Window / 64);

    private static ulong Bit(ulong sequence) => 1UL << (int)(sequence % 64);
}
