namespace ReplicatedState.Client;

/// <summary>
/// Provides the content of some files, and reads them again after they changed. So certificates and keys can be renewed while the process
/// runs. Safe for concurrent use.
/// </summary>
/// <remarks>A mount may hang. So a thread of its own reads the files, and callers wait for it only for a while.</remarks>
internal class ReloadedFiles<T>
    where T : class
{
    private const int WaitMsMax = 3000;
    private readonly TimeSpan _checkInterval = TimeSpan.FromSeconds(1);
    private readonly Lock _gate = new();
    private readonly string[] _paths;
    private readonly Func<T> _read;
    private readonly TimeProvider _time;
    private readonly Action<string>? _onProblem;
    private volatile T _current;
    private Task _check = Task.CompletedTask;
    private bool _wasSlow;
    private bool _wasRefused;
    private bool _isHangReported;
    private string[] _fingerprints;
    private long _checkedAt;
    private string? _problem;

    /// <param name="paths">The files, which are read at once. Empty names: none.</param>
    /// <param name="read">Reads them, or throws <see cref="InvalidConfigurationException"/>.</param>
    /// <param name="time">The clock.</param>
    /// <param name="onProblem">Called with a message if changed files can't be used. The content from before stays in use.</param>
    /// <exception cref="InvalidConfigurationException">A file is missing or unusable.</exception>
    public ReloadedFiles(string[] paths, Func<T> read, TimeProvider time, Action<string>? onProblem)
    {
        (_paths, _read, _time, _onProblem) = (paths, read, time, onProblem);
        _fingerprints = Array.ConvertAll(paths, PemFile.FingerprintOf);
        _current = read();
        _checkedAt = time.GetTimestamp();
    }

    /// <summary>The latest content that could be used.</summary>
    public T Current
    {
        get
        {
            lock (_gate)
            {
                bool isReading = !_check.IsCompleted;
                TimeSpan elapsed = _time.GetElapsedTime(_checkedAt);
                if (!isReading && elapsed >= _checkInterval)
                    Check();
                else if (isReading && elapsed.TotalMilliseconds >= WaitMsMax)
                    ReportHang();
                return _current;
            }
        }
    }

    /// <summary>The same without a look at the files.</summary>
    public T Last => _current;

    /// <summary>Starts the threads that read the files.</summary>
    public TaskScheduler Threads { get; init; } = TaskScheduler.Default;

    private string Files => string.Join(", ", _paths.Where(static path => path.Length > 0).Distinct());

    /// <summary>Reads changed files. Returns the content to use, and why that isn't all of theirs.</summary>
    protected virtual (T Content, string? Problem) Reread() => (_read(), null);

    private void Check()
    {
        // If every read is slow, callers that waited for each one would be blocked most of the time.
        bool waits = !_wasSlow;
        _isHangReported &= _wasSlow;
        _checkedAt = _time.GetTimestamp();
        try
        {
            _check = Task.Factory.StartNew(Refresh, CancellationToken.None, TaskCreationOptions.LongRunning, Threads);
            _wasRefused = false;
        }
        catch (TaskSchedulerException)
        {
            // The caller may be a timer, whose exception would end the process.
            if (!_wasRefused)
                _onProblem?.Invoke($"The system refused a thread to read {Files}. Check the process's limits of threads and memory.");
            _wasRefused = true;
        }

        if (waits && !_check.Wait(WaitMsMax))
            ReportHang();
    }

    private void ReportHang()
    {
        if (_isHangReported)
            return;
        _isHangReported = true;
        _onProblem?.Invoke($"Reading {Files} takes more than {WaitMsMax / 1000} s. Does the file system hang?");
    }

    /// <summary>The next check tries again: files are exchanged one after the other, so they may not match for a moment.</summary>
    private void Report(string? problem)
    {
        bool isNew = problem != _problem;
        _problem = problem;
        if (isNew && problem is not null)
            _onProblem?.Invoke(problem);
    }

    private void Refresh()
    {
        try
        {
            string[] fingerprints = Array.ConvertAll(_paths, PemFile.FingerprintOf);
            if (fingerprints.SequenceEqual(_fingerprints) && _problem is null)
                return;
            (_current, string? problem) = Reread();
            _fingerprints = fingerprints;
            Report(problem);
        }
        catch (Exception e)
        {
            // Any failure counts: the caller may be a timer, and the platform refuses odd keys with exceptions of many types.
            Report(e.Message);
        }
        finally
        {
            _wasSlow = _time.GetElapsedTime(_checkedAt) >= _checkInterval;
            _checkedAt = _time.GetTimestamp();
        }
    }
}
