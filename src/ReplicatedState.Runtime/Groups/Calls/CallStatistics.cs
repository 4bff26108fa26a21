using ReplicatedState.Runtime.Requests;
using ReplicatedState.Runtime.Scheduling;

namespace ReplicatedState.Runtime.Groups;

/// <summary>
/// Counts the commands and queries that this replica has answered, and how long they took. Any thread counts, without locks. The shard
/// reads the counters, and derives the rates of the last minute from a sample per second.
/// </summary>
/// <remarks>
/// Calls that are passed on to the leader are counted there. Watches, pages and sessions are not counted: the first wait for events, the
/// others belong to a call that is.
/// </remarks>
/// <param name="isStriped">Whether many cores count at the same time.</param>
internal sealed class CallStatistics(bool isStriped = false)
{
    private const int WindowMs = 60_000;
    private const int SampleMs = 1_000;
    private readonly Sample[] _samples = new Sample[(WindowMs / SampleMs) + 2];
    private readonly StripedCounter _total = new(isStriped);
    private readonly StripedCounter _latencyUs = new(isStriped);
    private int _oldest;
    private int _count;
    private long _failed;

    /// <summary>The summed durations of all counted calls, in microseconds.</summary>
    public long DurationUs => _latencyUs.Sum();

    /// <summary>The number of counted calls. Any thread.</summary>
    public long Total => _total.Sum();

    /// <summary>Counts a call that has ended.</summary>
    public void Count(NodeRequest request, ReplyStatus status, long nowUs)
    {
        // A command whose session can't be opened is never sent, so that failure stands for it.
        bool isFailedSession = request.Kind == RequestKind.OpenSession && IsFailure(status);
        if ((request.Kind is RequestKind.Command or RequestKind.Query || isFailedSession) && status != ReplyStatus.NotLeader)
            Count(status, nowUs - request.ArrivedUs);
    }

    /// <summary>Counts a call that wasn't admitted, unless it was the caller's mistake. Any thread.</summary>
    public void CountRefused(RequestKind kind, ReplyStatus status)
    {
        if (kind is RequestKind.Command or RequestKind.Query or RequestKind.OpenSession && IsFailure(status))
            Count(status, tookUs: 0);
    }

    /// <summary>Counts a command or query that has ended. Any thread.</summary>
    public void Count(ReplyStatus status, long tookUs)
    {
        Interlocked.Increment(ref _total.Cell);
        Interlocked.Add(ref _latencyUs.Cell, tookUs);
        if (IsFailure(status))
            Interlocked.Increment(ref _failed);
    }

    /// <summary>The counters, and the rates of the last minute. Called by the shard, several times a second.</summary>
    public CallRates Read(long nowMs)
    {
        // The failures are read first, so that they are never more than all calls.
        long failed = Interlocked.Read(ref _failed);
        var now = new Sample(nowMs, Total, failed, DurationUs);
        while (_count > 1 && nowMs - At(1).AtMs >= WindowMs)
        {
            _oldest = (_oldest + 1) % _samples.Length;
            _count--;
        }

        if (_count == 0 || nowMs - At(_count - 1).AtMs >= SampleMs)
            At(_count++) = now;
        Sample since = At(0);
        long calls = now.Total - since.Total;
        double seconds = Math.Max(SampleMs, nowMs - since.AtMs) / 1000.0;
        return calls == 0
            ? new CallRates(now.Total, failed, 0, 0, 0)
            : new CallRates(
                now.Total,
                failed,
                calls / seconds,
                (now.LatencyUs - since.LatencyUs) / 1000.0 / calls,
                Math.Min(1, (failed - since.Failed) / (double)calls));
    }

    /// <summary>Whether the cluster couldn't do what it was asked. Invalid calls and rejections by the machine are no failures.</summary>
    private static bool IsFailure(ReplyStatus status) => status is ReplyStatus.Failed or ReplyStatus.NoLeader or ReplyStatus.Overloaded
        or ReplyStatus.OutcomeUnknown or ReplyStatus.ReplyUnavailable or ReplyStatus.MachineHalted or ReplyStatus.NodeStopped
        or ReplyStatus.DeadlineExceeded or ReplyStatus.StaleRead;

    private ref Sample At(int position) => ref _samples[(_oldest + position) % _samples.Length];

    private readonly record struct Sample(long AtMs, long Total, long Failed, long LatencyUs);
}

/// <summary>What <see cref="CallStatistics"/> has counted.</summary>
/// <param name="Total">Commands and queries since the node started.</param>
/// <param name="Failed">Those that failed.</param>
/// <param name="PerSecond">Commands and queries per second, over the last minute.</param>
/// <param name="LatencyMs">Their average duration on this node, over the last minute.</param>
/// <param name="ErrorRate">The share that failed, from 0 to 1, over the last minute.</param>
internal readonly record struct CallRates(long Total, long Failed, double PerSecond, double LatencyMs, double ErrorRate);
