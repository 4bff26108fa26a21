using System.Threading.Tasks.Sources;
using ReplicatedState.Runtime.Requests;

namespace ReplicatedState.Benchmarks;

/// <summary>One call of <see cref="DirectKv"/>. Its result says whether it succeeded.</summary>
internal sealed class DirectCall(Action<DirectCall> onAnswered) : NodeRequest, IValueTaskSource<bool>
{
    private ManualResetValueTaskSourceCore<bool> _core;
    private bool _isOk;

    public DirectSession? Owner { get; set; }

    /// <summary>The reply's index, which is the id of an opened session.</summary>
    public ulong Index { get; private set; }

    public ValueTask<bool> Task => new(this, _core.Version);

    public override void Complete(in NodeReply reply)
    {
        (_isOk, Index) = (reply.Status == ReplyStatus.Ok, reply.Index);
        Owner?.Finish(Sequence);
        onAnswered(this);
    }

    /// <summary>Runs the caller on this thread.</summary>
    public void Continue() => _core.SetResult(_isOk);

    public bool GetResult(short token) => _core.GetResult(token);

    public ValueTaskSourceStatus GetStatus(short token) => _core.GetStatus(token);

    public void OnCompleted(Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
        _core.OnCompleted(continuation, state, token, flags);
}
