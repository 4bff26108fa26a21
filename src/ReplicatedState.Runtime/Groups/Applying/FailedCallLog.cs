using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Requests;
using ReplicatedState.Runtime.SystemGroup;

namespace ReplicatedState.Runtime.Groups;

/// <summary>Logs the failures of a machine's calls, up to a limit for each minute.</summary>
/// <remarks>One batch can hold a thousand failing commands, and a full console log blocks the applying thread of every replica.</remarks>
internal sealed class FailedCallLog(NodeContext node, ClusterGroup group)
{
    private const int MessagesMax = 100;
    private readonly OnceAMinute _queries = new();
    private readonly MinuteCount _commands = new();
    private readonly MinuteCount _timers = new();

    /// <summary>For the thread that applies.</summary>
    public void OnCommandFailed(ulong index, Exception exception)
    {
        if (MayLog(_commands))
            node.Log.CommandFailed(exception, group.Id, group.Name, index);
    }

    /// <summary>No call waits for the reply to a timer, so a rejection goes to the log. For the thread that applies.</summary>
    public void OnTimerFired(ulong index, TimerId timer, in NodeReply reply)
    {
        if (reply.Status == ReplyStatus.Rejected && MayLog(_timers))
            node.Log.TimerRejected(group.Id, group.Name, timer.Value, index, reply.Code, reply.Message);
    }

    /// <summary>Any thread.</summary>
    public void OnQueryFailed(Exception exception)
    {
        if (_queries.IsDue(node.Clock.MonotonicUs))
            node.Log.QueryFailed(exception, group.Id, group.Name);
    }

    private bool MayLog(MinuteCount failures)
    {
        long number = failures.Next(node.Clock.MonotonicUs);
        if (number == MessagesMax + 1)
            node.Log.FailuresOmitted(group.Id, group.Name, MessagesMax);
        return number <= MessagesMax;
    }

    private sealed class MinuteCount
    {
        private readonly OnceAMinute _renewal = new();
        private long _count;

        public long Next(long nowUs) => _count = _renewal.IsDue(nowUs) ? 1 : _count + 1;
    }
}
