using ReplicatedState.Runtime.Requests;

namespace ReplicatedState.AspNetCore.Gateway;

/// <summary>Notices forwarded calls whose callers have given up, so that an overloaded leader doesn't work for them. Any thread.</summary>
/// <remarks>Calls only say so when they are asked. The timer runs only while some are under way.</remarks>
internal sealed class Withdrawals(TimeProvider time)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(50);
    private readonly Dictionary<NodeRequest, CancellationTokenSource> _calls = [];
    private Task? _poll;

    /// <summary>Returns a token that is cancelled soon after the call is abandoned.</summary>
    public CancellationToken Watch(NodeRequest call)
    {
        var withdrawal = new CancellationTokenSource();
        lock (_calls)
        {
            _calls.Add(call, withdrawal);
            _poll ??= PollAsync();
        }

        return withdrawal.Token;
    }

    /// <summary>Must precede the call's completion, after which the object may belong to another call.</summary>
    public void Forget(NodeRequest call)
    {
        lock (_calls)
            _calls.Remove(call);
    }

    private async Task PollAsync()
    {
        try
        {
            await Task.Delay(Interval, time).ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
            Array.ForEach(FindAbandoned(), static withdrawal => withdrawal.Cancel());
        }
        finally
        {
            lock (_calls)
                _poll = _calls.Count > 0 ? PollAsync() : null;
        }
    }

    private CancellationTokenSource[] FindAbandoned()
    {
        lock (_calls)
            return [.. _calls.Where(static call => call.Key.IsAbandoned).Select(static call => call.Value)];
    }
}
