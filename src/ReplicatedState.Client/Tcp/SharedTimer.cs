using ReplicatedState.Client.Wire;

namespace ReplicatedState.Client.Tcp;

/// <summary>One periodic timer for all subscribers with the same clock and interval, so that one wake-up serves them. Any thread.</summary>
internal sealed class SharedTimer
{
    private static readonly Lock Gate = new();
    private static readonly Dictionary<(TimeProvider Time, TimeSpan Interval), SharedTimer> Running = [];
    private readonly (TimeProvider Time, TimeSpan Interval) _key;
    private readonly HashSet<Subscription> _subscriptions = [];
    private readonly ITimer _timer;
    private Subscription[]? _listed;
    private long _tickedAt;

    private SharedTimer(TimeProvider time, TimeSpan interval)
    {
        _key = (time, interval);
        using (DetachedFlow.Enter())
            _timer = time.CreateTimer(static self => ((SharedTimer)self!).Tick(), this, interval, interval);
    }

    /// <summary>Calls back once an interval. As with any timer, a call may still follow when the result has just been disposed.</summary>
    public static IDisposable Subscribe(TimeProvider time, TimeSpan interval, Action callback)
    {
        lock (Gate)
        {
            if (!Running.TryGetValue((time, interval), out SharedTimer? timer))
                Running.Add((time, interval), timer = new SharedTimer(time, interval));
            var subscription = new Subscription(timer, callback);
            timer._subscriptions.Add(subscription);
            timer._listed = null;
            return subscription;
        }
    }

    private void Tick()
    {
        // A starved thread pool collects the timer's callbacks and runs them in a row. They count as one.
        long now = _key.Time.GetTimestamp();
        if (_key.Time.GetElapsedTime(Interlocked.Exchange(ref _tickedAt, now), now) < _key.Interval / 2)
            return;
        Subscription[] subscriptions;
        lock (Gate)
            subscriptions = _listed ??= [.. _subscriptions];
        foreach (Subscription subscription in subscriptions)
            subscription.Callback();
    }

    private void Remove(Subscription subscription)
    {
        lock (Gate)
        {
            _listed = null;
            if (!_subscriptions.Remove(subscription) || _subscriptions.Count > 0)
                return;
            Running.Remove(_key);
        }

        _timer.Dispose();
    }

    private sealed class Subscription(SharedTimer timer, Action callback) : IDisposable
    {
        public Action Callback => callback;

        public void Dispose() => timer.Remove(this);
    }
}
