using ReplicatedState.Runtime.Requests;

namespace ReplicatedState.AspNetCore.Gateway;

/// <summary>Notices forwarded calls that have become useless, such as those whose callers have given up. Any thread.</summary>
/// <remarks>Nothing reports that, so it is polled. The timer runs only while calls are under way.</remarks>
internal sealed class Withdrawals(TimeProvider time)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(50);
    private readonly Dictionary<NodeRequest, (Func<bool> IsUseless, CancellationTokenSource Withdrawal)> _calls = [];
    private Task? _poll;

    /// <summary>Returns a token that is cancelled soon after the call has become useless.</summary>
    public CancellationToken Watch(NodeRequest call, Func<bool> isUseless)
    {
        var withdrawal = new CancellationTokenSource();
        lock (_calls)
        {
            _calls.Add(call, (isUseless, withdrawal));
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
            Array.ForEach(FindUseless(), static withdrawal => withdrawal.Cancel());
        }
        finally
        {
            lock (_calls)
                _poll = _calls.Count > 0 ? PollAsync() : null;
        }
    }

    private CancellationTokenSource[] FindUseless()
    {
        lock (_calls)
            return [.. _calls.Values.Where(static call => call.IsUseless()).Select(static call => call.Withdrawal)];
    }
}
