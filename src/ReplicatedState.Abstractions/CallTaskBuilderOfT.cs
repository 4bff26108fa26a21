using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using System.Threading.Tasks.Sources;

namespace ReplicatedState;

/// <summary>For generated code: builds the task of an asynchronous method of which thousands wait at once, and pools their state.</summary>
/// <remarks>
/// <see cref="PoolingAsyncValueTaskMethodBuilder{T}"/> keeps only one object for each thread and core. And it reuses the state of a task
/// that is read before it is complete, which ends the process later. Here such a caller waits, as with a <see cref="Task{T}"/>.
/// </remarks>
/// <typeparam name="T">The method's result.</typeparam>
[EditorBrowsable(EditorBrowsableState.Never)]
public struct CallTaskBuilder<T>
{
    private const int PooledMax = 4096;
    private Source? _source;
    private T _result;

    /// <summary>The method's task.</summary>
    public readonly ValueTask<T> Task => _source is null ? new(_result) : new(_source, _source.Core.Version);

    internal readonly ValueTask TaskWithoutResult => _source is null ? default : new(_source, _source.Core.Version);

    /// <summary>Creates a builder.</summary>
    [SuppressMessage("Design", "CA1000", Justification = "The compiler requires it here.")]
    public static CallTaskBuilder<T> Create() => default;

    /// <summary>Runs the method up to its first wait. The standard builder keeps its async-locals from the caller.</summary>
    [SuppressMessage("Performance", "CA1822", Justification = "The compiler calls it on an instance.")]
    public readonly void Start<TMethod>(ref TMethod method)
        where TMethod : IAsyncStateMachine => AsyncValueTaskMethodBuilder.Create().Start(ref method);

    /// <summary>Never called by the compiler.</summary>
    public readonly void SetStateMachine(IAsyncStateMachine method) => throw new NotSupportedException();

    /// <summary>Completes the task.</summary>
    public void SetResult(T result)
    {
        if (_source is null)
            _result = result;
        else
            _source.Core.SetResult(result);
    }

    /// <summary>Fails the task.</summary>
    public void SetException(Exception error) => (_source ??= new Source()).Core.SetException(error);

    /// <summary>Continues the method after an awaiter.</summary>
    public void AwaitOnCompleted<TAwaiter, TMethod>(ref TAwaiter awaiter, ref TMethod method)
        where TAwaiter : INotifyCompletion
        where TMethod : IAsyncStateMachine => awaiter.OnCompleted(Suspend(ref method));

    /// <summary>Continues the method after an awaiter.</summary>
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

    private class Source : IValueTaskSource<T>, IValueTaskSource
    {
        public ManualResetValueTaskSourceCore<T> Core;

        /// <summary>The thread on which a second awaiter continues; 0 if there is none.</summary>
        private int _refusedThread;

        public virtual T GetResult(short token)
        {
            ThrowIfRefused();
            return Core.GetResult(token);
        }

        void IValueTaskSource.GetResult(short token) => GetResult(token);

        public ValueTaskSourceStatus GetStatus(short token) => Core.GetStatus(token);

        public void OnCompleted(Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags)
        {
            try
            {
                Core.OnCompleted(continuation, state, token, flags);
            }
            catch (InvalidOperationException)
            {
                // An exception from here would end the process. So the second awaiter continues at once, and gets it from the result.
                _refusedThread = Environment.CurrentManagedThreadId;
                continuation(state);
            }
        }

        protected void ThrowIfRefused()
        {
            if (_refusedThread == 0 || _refusedThread != Environment.CurrentManagedThreadId)
                return;
            _refusedThread = 0;
            throw new InvalidOperationException("The call is already being awaited. Keep the result of AsTask() to await it twice.");
        }
    }

    private sealed class Suspended<TMethod> : Source
        where TMethod : IAsyncStateMachine
    {
        public TMethod? Method;
        public ExecutionContext? Context;

        public Suspended() => Resume = MoveNext;

        public Action Resume { get; }

        /// <summary>Only a result returns the object to the pool: a task that is read twice throws before that.</summary>
        public override T GetResult(short token)
        {
            ThrowIfRefused();
            if (Core.GetStatus(token) == ValueTaskSourceStatus.Pending)
                Block(token);
            T result = Core.GetResult(token);
            Core.Reset();
            Method = default;
            Context = null;
            ObjectPool<Suspended<TMethod>>.Return(this, PooledMax);
            return result;
        }

        /// <summary>Waits on a task, because the thread pool then adds threads at once.</summary>
        private void Block(short token)
        {
            var done = new TaskCompletionSource();
            Core.OnCompleted(static done => ((TaskCompletionSource)done!).SetResult(), done, token, ValueTaskSourceOnCompletedFlags.None);
            done.Task.Wait();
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
