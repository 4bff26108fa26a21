using System.Diagnostics;
using ReplicatedState.Runtime.Apply;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Requests;

namespace ReplicatedState.Runtime.Telemetry;

/// <summary>Measures and traces the calls of one group. Any thread.</summary>
/// <remarks>
/// A shard works on many calls at once, so their spans never stay <see cref="Activity.Current"/>. Listeners are the application's code:
/// their exceptions must not stop the node.
/// </remarks>
internal sealed class CallTelemetry(NodeContext node, NodeMetrics metrics, string group)
{
    private readonly OnceAMinute _fullWarning = new();
    private readonly OnceAMinute _overloadWarning = new();
    private bool _hasWarned;

    /// <summary>Starts the span of a call that has arrived, if the call is traced.</summary>
    public void Begin(NodeRequest request)
    {
        if (node.Options.Telemetry.TraceSampleRate is not { } rate || !IsOperation(request.Kind) || !Tracing.Source.HasListeners())
            return;
        if (request.TraceParent == Tracing.NotSampled)
            return;
        bool isSampled = ActivityContext.TryParse(request.TraceParent, null, isRemote: true, out ActivityContext parent)
            ? parent.TraceFlags.HasFlag(ActivityTraceFlags.Recorded)
            : Tracing.IsSampled(rate);
        if (isSampled)
            request.Span = Start(request.Kind == RequestKind.Command ? "propose" : "query", ActivityKind.Server, parent, default);
    }

    /// <summary>Records the metrics of a call that has ended.</summary>
    public void Measure(RequestKind kind, ReplyStatus status, long tookUs)
    {
        if (status != ReplyStatus.Ok)
            metrics.CountError(group, status);
        if (metrics.Operation.IsEnabled && IsOperation(kind) && status != ReplyStatus.NotLeader)
            metrics.Operation.Record(tookUs, NodeMetrics.Group(group), new("kind", kind == RequestKind.Command ? "command" : "query"));
    }

    /// <summary>A call has ended.</summary>
    public void End(NodeRequest request, in NodeReply reply, long nowUs)
    {
        // Cancelling is the usual way to end a watch.
        if (request is not { Kind: RequestKind.Watch, IsAbandoned: true })
            Measure(request.Kind, reply.Status, nowUs - request.ArrivedUs);
        if (reply is { Status: ReplyStatus.Overloaded, Message: ReplicatedReply.HistoryFull } && _fullWarning.IsDue(nowUs))
            node.Log.HistoryFull(group, request.Kind == RequestKind.OpenSession ? "sessions" : "idempotency keys");
        if (request.Span is not { } span)
            return;
        if (request.CommittedUs is { } committedUs && reply.Index > 0)
            Stage("apply", span, committedUs - request.ArrivedUs, nowUs - request.ArrivedUs);
        request.Span = null;
        request.CommittedUs = null;
        span.SetTag("replicatedstate.status", NodeMetrics.CodeOf(reply.Status));
        if (reply.Index > 0)
            span.SetTag("replicatedstate.index", (long)reply.Index);
        if (reply.Status is not (ReplyStatus.Ok or ReplyStatus.Rejected or ReplyStatus.NotLeader))
            span.SetStatus(ActivityStatusCode.Error);
        Stop(span);
    }

    /// <summary>Records a finished stage of a call. Its times count from the call's arrival.</summary>
    public void Stage(string name, Activity call, long fromUs, long toUs, string? peer = null)
    {
        if (Start(name, ActivityKind.Internal, call.Context, call.StartTimeUtc.AddMicroseconds(fromUs)) is { } stage)
            Stop(stage.SetTag("replicatedstate.peer", peer).SetEndTime(call.StartTimeUtc.AddMicroseconds(toUs)));
    }

    /// <summary>Logs that calls fail because there are too many, at most once a minute.</summary>
    public void WarnOfOverload(string why)
    {
        if (_overloadWarning.IsDue(node.Clock.MonotonicUs))
            node.Log.Overloaded(group, why);
    }

    private static bool IsOperation(RequestKind kind) => kind is RequestKind.Command or RequestKind.Query;

    private Activity? Start(string name, ActivityKind kind, ActivityContext parent, DateTimeOffset at)
    {
        Activity? current = Activity.Current;
        try
        {
            Activity.Current = null;
            return Tracing.Source.StartActivity(name, kind, parent, startTime: at)
                ?.SetTag(Tracing.GroupTag, group)
                .SetTag("replicatedstate.node", node.Options.Name);
        }
        catch (Exception failure)
        {
            Warn(failure);
            return null;
        }
        finally
        {
            Activity.Current = current;
        }
    }

    private void Stop(Activity span)
    {
        Activity? current = Activity.Current;
        try
        {
            span.Stop();
        }
        catch (Exception failure)
        {
            Warn(failure);
        }
        finally
        {
            Activity.Current = current;
        }
    }

    private void Warn(Exception failure)
    {
        if (!Interlocked.Exchange(ref _hasWarned, true))
            node.Log.TraceListenerFailed(failure, group);
    }
}
