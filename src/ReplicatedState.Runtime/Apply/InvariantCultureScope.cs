using System.Globalization;

namespace ReplicatedState.Runtime.Apply;

/// <summary>
/// Runs the application's code with the invariant culture, and restores the thread's culture afterwards, even if that code has changed it.
/// </summary>
/// <remarks>
/// Setting a culture allocates an execution context. So the scope switches to a prepared one, which has no other async-local values.
/// </remarks>
internal readonly ref struct InvariantCultureScope
{
    private static readonly ExecutionContext InvariantContext = CreateContext();
    private readonly CultureInfo _before;
    private readonly ExecutionContext? _contextBefore;

    private InvariantCultureScope(CultureInfo before, ExecutionContext? context)
    {
        _before = before;
        _contextBefore = context;
    }

    public static InvariantCultureScope Enter()
    {
        CultureInfo before = CultureInfo.CurrentCulture;
        if (ReferenceEquals(before, CultureInfo.InvariantCulture))
            return new InvariantCultureScope(before, null);

        // A thread whose flow is suppressed has no context to return to.
        ExecutionContext? context = ExecutionContext.Capture();
        if (context is null)
            CultureInfo.CurrentCulture = CultureInfo.InvariantCulture;
        else
            ExecutionContext.Restore(InvariantContext);
        return new InvariantCultureScope(before, context);
    }

    public void Dispose()
    {
        if (_contextBefore is not null)
            ExecutionContext.Restore(_contextBefore);
        else if (!ReferenceEquals(CultureInfo.CurrentCulture, _before))
            CultureInfo.CurrentCulture = _before;
    }

    /// <summary>Only a new thread is certain to begin with an empty context.</summary>
    private static ExecutionContext CreateContext()
    {
        ExecutionContext? context = null;
        var thread = new Thread(() =>
        {
            CultureInfo.CurrentCulture = CultureInfo.InvariantCulture;
            context = ExecutionContext.Capture();
        });
        thread.UnsafeStart();
        thread.Join();
        return context!;
    }
}
