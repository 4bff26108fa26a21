using System.Diagnostics;

namespace ReplicatedState.Client.Calls;

/// <summary>The span of one call with all its attempts, and the context that the attempts carry to the nodes.</summary>
internal readonly struct CallSpan(Activity? activity, string? traceParent) : IDisposable
{
    /// <summary>The context in the W3C format; null if this process traces nothing.</summary>
    public string? TraceParent => traceParent;

    /// <summary>Decides whether a call is traced. Asking again may give another answer.</summary>
    public static bool IsSampled(ReplicatedStateClientOptions options)
    {
        if (!Tracing.Source.HasListeners() || options.TraceSampleRate() is not { } rate)
            return false;
        return Activity.Current is not { } current ? Tracing.IsSampled(rate)
            : IsDecidedElsewhere(current) ? current.Recorded
            : Tracing.IsSampled(current.TraceId, rate);
    }

    /// <summary>Starts the span, if the call is traced.</summary>
    public static CallSpan Start(ReplicatedStateClientOptions options, string kind, string? machine) =>
        Start(options, kind, machine, IsSampled(options));

    /// <summary>Starts the span of a call for which <see cref="IsSampled"/> was asked.</summary>
    public static CallSpan Start(ReplicatedStateClientOptions options, string kind, string? machine, bool isSampled)
    {
        Activity? current = Activity.Current;
        if (!Tracing.Source.HasListeners() || options.TraceSampleRate() is null)
            return new CallSpan(null, current is { Recorded: true, IdFormat: ActivityIdFormat.W3C } ? current.Id : null);
        if (!isSampled)
            return new CallSpan(null, Tracing.NotSampled);
        Activity? call = TryStart()?.SetTag(Tracing.KindTag, kind).SetTag(Tracing.GroupTag, machine);
        return new CallSpan(call, call is { Recorded: true, IdFormat: ActivityIdFormat.W3C } ? call.Id : Tracing.NotSampled);
    }

    /// <summary>Records why the call has no result. Messages can hold the application's data, so only the code is recorded.</summary>
    /// <returns>False, for an exception filter: catching would cost every rejected call a second throw.</returns>
    public bool Note(Exception error)
    {
        activity?.SetTag(Tracing.ErrorTag, (error as ConsensusException)?.Code ?? error.GetType().FullName);
        if (error is not CommandRejectedException)
            activity?.SetStatus(ActivityStatusCode.Error);
        return false;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        try
        {
            activity?.Dispose();
        }
        catch (Exception)
        {
            // A listener's exception would replace the result of a command that has run.
        }
    }

    private static Activity? TryStart()
    {
        try
        {
            return Tracing.Source.StartActivity("call", ActivityKind.Client);
        }
        catch (Exception)
        {
            return null; // a listener that throws loses its span, as on a node
        }
    }

    private static bool IsDecidedElsewhere(Activity? activity)
    {
        while (activity?.Parent is { } parent)
            activity = parent;
        return activity?.ParentId is not null;
    }
}
