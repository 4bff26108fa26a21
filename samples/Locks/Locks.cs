using ReplicatedState;

namespace LocksSample;

/// <summary>The right to a lock for a limited time. Each lease has a higher fencing token than all earlier ones.</summary>
public sealed record Lease(string Owner, long Token, DateTimeOffset ExpiresAt);

/// <summary>Named locks that end by themselves, so that a lost owner blocks no other for long.</summary>
[ReplicatedStateMachine("locks")]
public sealed partial class Locks
{
    /// <summary>A machine has 65 536 timers in 16 MiB. Within these limits, a renewal can always schedule its next one.</summary>
    public const int LocksMax = 50_000, NameLengthMax = 64;

    [State] private readonly SortedDictionary<string, Lease> _leases = new(StringComparer.Ordinal);
    [State] private readonly SortedDictionary<string, TimerId> _expiries = new(StringComparer.Ordinal);

    // One counter for all locks: a free lock takes no memory, and its next token is still higher.
    [State] private long _lastToken;

    /// <summary>Takes a free lock. The owner's name is only for people: two processes with one name don't share a lock.</summary>
    [Command]
    public Lease Acquire(string name, string owner, TimeSpan duration, CommandContext context)
    {
        if (Find(name) is { } held)
            throw new CommandRejectedException("held", $"The lock is held by {held.Owner}.");
        if (name.Length > NameLengthMax || owner.Length > NameLengthMax)
            throw new CommandRejectedException("invalid_name", $"A name has at most {NameLengthMax} characters.");
        if (_leases.Count >= LocksMax)
            throw new CommandRejectedException("too_many_locks", "Too many locks are held. Try again later.");
        ExpireAfter(duration, name, _lastToken + 1, context);
        return _leases[name] = new Lease(owner, ++_lastToken, context.Now + duration);
    }

    /// <summary>Lets a lease last for this long from now. It keeps its token.</summary>
    [Command]
    public Lease Renew(string name, long token, TimeSpan duration, CommandContext context)
    {
        if (Find(name) is not { } lease || lease.Token != token)
            throw new CommandRejectedException("lost", "The lease has ended. Stop the work, and acquire the lock again.");
        ExpireAfter(duration, name, token, context);
        return _leases[name] = lease with { ExpiresAt = context.Now + duration };
    }

    /// <summary>Ends a lease, for its owner or its timer. Returns false, and changes nothing, if it had ended before.</summary>
    [Command]
    public bool Release(string name, long token, CommandContext context)
    {
        if (Find(name)?.Token != token)
            return false;
        context.Cancel(_expiries[name]);
        _expiries.Remove(name);
        return _leases.Remove(name);
    }

    [Query]
    public Lease? Find(string name) => _leases.GetValueOrDefault(name);

    /// <summary>This can reject the command, and nothing is rolled back: call it before the first write.</summary>
    private void ExpireAfter(TimeSpan duration, string name, long token, CommandContext context)
    {
        if (duration <= TimeSpan.Zero || duration > TimeSpan.FromHours(1))
            throw new CommandRejectedException("invalid_duration", "The duration must be positive, and at most an hour.");
        TimerId expiry = context.Schedule(duration, LocksCommands.Release(name, token));
        if (_expiries.TryGetValue(name, out TimerId earlier))
            context.Cancel(earlier);
        _expiries[name] = expiry;
    }
}

/// <summary>Declared here for the source generator of minimal APIs, which doesn't see the output of other generators.</summary>
public partial interface ILocksClient;
