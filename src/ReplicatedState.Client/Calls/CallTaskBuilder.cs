using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using System.Threading.Tasks.Sources;

namespace ReplicatedState.Client.Calls;

/// <summary>Builds the task of an asynchronous method of which thousands wait at once, and pools their state.</summary>
/// <remarks><see cref="PoolingAsyncValueTaskMethodBuilder{T}"/> keeps only one object for each thread and core.</remarks>
internal struct CallTaskBuilder<T>
{
    private const int PooledMax = 4096;
    private Source? _source;
    private T _result;

    public readonly ValueTask<T> Task => _source is null ? new(_result) : new(_source, _source.Core.Version);

    public static CallTaskBuilder<T> Create() => default;

    /// <summary>Runs the method up to its first wait. The standard builder keeps its async-locals from the caller.</summary>
    [SuppressMessage("Performance", "CA1822", Justification = "The compiler calls it on an instance.")]
    public readonly void Start<TMethod>(ref TMethod method)
        where TMethod : IAsyncStateMachine => AsyncValueTaskMethodBuilder.Create().Start(ref method);

    public readonly void SetStateMachine(IAsyncStateMachine method) => throw new NotSupportedException();

    public void SetResult(T result)
    {
        if (_source is null)
            _result = result;
        else
            _source.Core.SetResult(result);
    }

    public void SetException(Exception error) => (_source ??= new Source()).Core.SetException(error);

    public void AwaitOnCompleted<TAwaiter, TMethod>(ref TAwaiter awaiter, ref TMethod method)
        where TAwaiter : INotifyCompletion
        where TMethod : IAsyncStateMachine => awaiter.OnCompleted(Suspend(ref method));

    public void AwaitUnsafeOnCompleted<TAwaiter, TMethod>(ref TAwaiter awaiter, ref TMethod method)
        where TAwaiter : ICriticalNotifyCompletion
        where TMethod : IAsyncStateMachine => awaiter.UnsafeOnCompleted(Suspend(ref method));

    private Action Suspend<TMethod>(ref TMethod method)
        where TMethod : IAsyncStateMachine
    {
        if (_source is not Suspended<TMethod> suspended)
        {
            // This builder is a field of the method, so the copy must be made after it knows its source.
            _source = suspended = ObjectPool<Suspended<TMethod>>.Take() ?? new Suspended<TMethod>();
            suspended.Method = method;
        }

        suspended.Context = ExecutionContext.Capture();
        return suspended.Resume;
    }

    private class Source : IValueTaskSource<T>
    {
        public ManualResetValueTaskSourceCore<T> Core;

        public virtual T GetResult(short token) => Core.GetResult(token);

        public ValueTaskSourceStatus GetStatus(short token) => Core.GetStatus(token);

        public void OnCompleted(Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
            Core.OnCompleted(continuation, state, token, flags);
    }

    private sealed class Suspended<TMethod> : Source
        where TMethod : IAsyncStateMachine
    {
        public TMethod? Method;
        public ExecutionContext? Context;

        public Suspended() => Resume = MoveNext;

        public Action Resume { get; }

        /// <summary>Only a result returns the object to the pool: a task that is read early or twice throws before that.</summary>
        public override T GetResult(short token)
        {
            T result = Core.GetResult(token);
            Core.Reset();
            Method = default;
            Context = null;
            ObjectPool<Suspended<TMethod>>.Return(this, PooledMax);
            return result;
        }

        private void MoveNext()
        {
            // Where the caller suppressed the flow, the thread's context is used, so that it is restored for the next caller.
            if ((Context ?? ExecutionContext.Capture()) is { } context)
                ExecutionContext.Run(context, static self => ((Suspended<TMethod>)self!).Method!.MoveNext(), this);
            else
                Method!.MoveNext();
        }
    }
}
