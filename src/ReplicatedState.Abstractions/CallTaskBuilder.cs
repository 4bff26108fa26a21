using System.ComponentModel;
using System.Runtime.CompilerServices;

namespace ReplicatedState;

/// <summary>For generated code: <see cref="CallTaskBuilder{T}"/> for a method without a result.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public struct CallTaskBuilder
{
    private CallTaskBuilder<bool> _builder;

    /// <inheritdoc cref="CallTaskBuilder{T}.Task"/>
    public readonly ValueTask Task => _builder.TaskWithoutResult;

    /// <inheritdoc cref="CallTaskBuilder{T}.Create"/>
    public static CallTaskBuilder Create() => default;

    /// <inheritdoc cref="CallTaskBuilder{T}.Start"/>
    public readonly void Start<TMethod>(ref TMethod method)
        where TMethod : IAsyncStateMachine => _builder.Start(ref method);

    /// <inheritdoc cref="CallTaskBuilder{T}.SetStateMachine"/>
    public readonly void SetStateMachine(IAsyncStateMachine method) => _builder.SetStateMachine(method);

    /// <inheritdoc cref="CallTaskBuilder{T}.SetResult"/>
    public void SetResult() => _builder.SetResult(true);

    /// <inheritdoc cref="CallTaskBuilder{T}.SetException"/>
    public void SetException(Exception error) => _builder.SetException(error);

    /// <inheritdoc cref="CallTaskBuilder{T}.AwaitOnCompleted"/>
    public void AwaitOnCompleted<TAwaiter, TMethod>(ref TAwaiter awaiter, ref TMethod method)
        where TAwaiter : INotifyCompletion
        where TMethod : IAsyncStateMachine => _builder.AwaitOnCompleted(ref awaiter, ref method);

    /// <inheritdoc cref="CallTaskBuilder{T}.AwaitUnsafeOnCompleted"/>
    public void AwaitUnsafeOnCompleted<TAwaiter, TMethod>(ref TAwaiter awaiter, ref TMethod method)
        where TAwaiter : ICriticalNotifyCompletion
        where TMethod : IAsyncStateMachine => _builder.AwaitUnsafeOnCompleted(ref awaiter, ref method);
}
