using System.Threading.Tasks.Sources;
using ReplicatedState.Runtime.Requests;

namespace ReplicatedState.Benchmarks;

/// <summary>One call of <see cref="DirectKv"/>. Its result is the reply's body; null if the call failed.</summary>
internal sealed class DirectCall(Action<DirectCall> onAnswered) : NodeRequest, IValueTaskSource<byte[]?>
{
    private ManualResetValueTaskSourceCore<byte[]?> _core;
    private byte[]? _body;

    public ValueTask<byte[]?> Task => new(this, _core.Version);

    public override void Complete(in NodeReply reply)
    {
        _body = reply.Status != ReplyStatus.Ok ? null : Kind == RequestKind.Query ? reply.Body.ToArray() : [];
        onAnswered(this);
    }

    /// <summary>Runs the caller on this thread.</summary>
    public void Continue() => _core.SetResult(_body);

    public byte[]? GetResult(short token) => _core.GetResult(token);

    public ValueTaskSourceStatus GetStatus(short token) => _core.GetStatus(token);

    public void OnCompleted(Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
        _core.OnCompleted(continuation, state, token, flags);
}
