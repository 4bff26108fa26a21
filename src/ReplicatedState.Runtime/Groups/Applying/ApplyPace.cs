namespace ReplicatedState.Runtime.Groups;

/// <summary>
/// Decides whether a machine's commands and queries run on the shard or on the apply worker, by the time that earlier calls took.
/// </summary>
/// <remarks>
/// A new machine starts on the apply worker, where its code is also compiled. It moves to the shard after <see cref="ProbationCalls"/>
/// calls without a long stretch. On the shard, a stretch of a few calls that takes longer than a slice may adds its time to a leaky bucket;
/// a hundredth of the elapsed time leaks out. A machine that fills the bucket is slow: it stays on the worker until the bucket is empty and
/// it has passed the probation again. Runs of quick calls that are longer than the probation drain the bucket too, and earn some credit:
/// on a busy computer the scheduler and the garbage collector interrupt even the quickest machine, in proportion to its calls.
/// The delivery of replies isn't counted: the thread that a reply wakes often takes the core, and a worker would only add hand-overs.
/// </remarks>
internal struct ApplyPace(bool isTrusted, long graveUs)
{
    /// <summary>A stretch of calls that takes longer than this is long.</summary>
    public const long StretchUsMax = 200;

    /// <summary>After this many calls without a long stretch, the machine may run on the shard (again).</summary>
    public const int ProbationCalls = 64;

    private const long BucketUs = 2_000;
    private const long LevelUsMax = 100_000;
    private const long GraveLevelUsMax = 10_000_000;
    private const long CreditUsPerCall = 50;
    private const long CreditUsMax = 8_000;
    private const int LeakDivisor = 100;
    private const int GraveWeight = 10;
    private long _levelUs;
    private long _leakedAtUs;
    private int _quickCalls;
    private bool _isSlow = !isTrusted;

    /// <summary>
    /// Records a number of calls and the longest stretch among them. A stretch as long as a tick could cause an election, so it counts
    /// tenfold. Shorter ones only delay other calls, so they are forgotten within ten seconds.
    /// </summary>
    public void Count(int calls, long longestUs, long nowUs)
    {
        if (longestUs <= StretchUsMax)
        {
            if (_quickCalls == ProbationCalls)
                _levelUs = Math.Max(-CreditUsMax, _levelUs - (calls * CreditUsPerCall));
            _quickCalls = Math.Min(ProbationCalls, _quickCalls + calls);
            return;
        }

        Leak(nowUs);
        _quickCalls = 0;
        _levelUs = longestUs >= graveUs
            ? Math.Min(GraveLevelUsMax, _levelUs + (longestUs * GraveWeight))
            : Math.Max(_levelUs, Math.Min(LevelUsMax, _levelUs + longestUs));
        _isSlow |= _levelUs > BucketUs;
    }

    /// <summary>True if the machine has to run on the apply worker.</summary>
    public bool IsSlow(long nowUs)
    {
        if (!_isSlow)
            return false;
        Leak(nowUs);
        return _isSlow = _levelUs > 0 || _quickCalls < ProbationCalls;
    }

    private void Leak(long nowUs)
    {
        long leaked = (nowUs - _leakedAtUs) / LeakDivisor;
        if (leaked >= _levelUs)
        {
            _levelUs = Math.Min(_levelUs, 0);
            _leakedAtUs = nowUs;
            return;
        }

        _levelUs -= leaked;
        _leakedAtUs += leaked * LeakDivisor;
    }
}
