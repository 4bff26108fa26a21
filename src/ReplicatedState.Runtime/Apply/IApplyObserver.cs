using ReplicatedState.Runtime.Requests;

namespace ReplicatedState.Runtime.Apply;

/// <summary>Is told the result of every entry, on the thread that applies it. It can't influence the result, and must not throw.</summary>
public interface IApplyObserver
{
    /// <summary>An entry was applied. Every entry is reported, in order; the reply's memory is valid during the call only.</summary>
    void OnApplied(ulong index, ulong term, in NodeReply reply);

    /// <summary>
    /// A timer fired, before the entry at <paramref name="index"/>, and its command was executed; the reply's memory is valid during the
    /// call only.
    /// </summary>
    void OnTimerFired(ulong index, TimerId timer, in NodeReply reply);

    /// <summary>
    /// A command threw. This is reported just before its <see cref="OnApplied"/> or <see cref="OnTimerFired"/>, and is meant for the log:
    /// only the exception's type name is replicated.
    /// </summary>
    void OnCommandFailed(ulong index, Exception exception);

    /// <summary>A query threw. Unlike the other methods, this one is called on the query's thread, and may overlap with itself.</summary>
    void OnQueryFailed(Exception exception)
    {
    }

    /// <summary>The machine stopped before the entry at <paramref name="index"/> was applied, for the reason given.</summary>
    void OnHalted(ulong index, string reason, Exception? cause);
}
