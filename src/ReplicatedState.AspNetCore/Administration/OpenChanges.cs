using System.Security.Cryptography;

namespace ReplicatedState.AspNetCore.Administration;

/// <summary>Changes whose callers don't wait, and how they ended. Only this process remembers them, and only the last ones.</summary>
internal sealed class OpenChanges
{
    private const int KeptMax = 256;
    private readonly Lock _gate = new();
    private readonly Dictionary<string, ChangeReport> _changes = new(StringComparer.Ordinal);
    private readonly Queue<string> _order = [];

    /// <summary>A change; null if this process doesn't know it (any more).</summary>
    public ChangeReport? Find(string id)
    {
        lock (_gate)
            return _changes.GetValueOrDefault(id);
    }

    /// <summary>Begins a change, and returns without waiting for its end.</summary>
    /// <param name="node">The node that is changed.</param>
    /// <param name="message">What is being done.</param>
    /// <param name="change">The change.</param>
    public ChangeReport Begin(string node, string message, Func<ValueTask> change)
    {
        var begun = new ChangeReport(message, RandomNumberGenerator.GetHexString(16, lowercase: true), node, "running", null, null);
        lock (_gate)
        {
            _changes[begun.ChangeId] = begun;
            _order.Enqueue(begun.ChangeId);
            if (_order.Count > KeptMax)
                _changes.Remove(_order.Dequeue());
        }

        _ = FollowAsync(begun, change);
        return begun;
    }

    private async Task FollowAsync(ChangeReport begun, Func<ValueTask> change)
    {
        ChangeReport ended;
        try
        {
            await change().ConfigureAwait(false);
            ended = begun with { Status = "done", Message = "the change is complete" };
        }
        catch (ConsensusException error)
        {
            string message = error.IsAmbiguous ? "the change wasn't seen to end, and may go on" : "the change has failed";
            ended = begun with { Status = "failed", Message = message, Code = error.Code, Error = error.Message };
        }

        lock (_gate)
        {
            if (_changes.ContainsKey(ended.ChangeId))
                _changes[ended.ChangeId] = ended;
        }
    }
}
