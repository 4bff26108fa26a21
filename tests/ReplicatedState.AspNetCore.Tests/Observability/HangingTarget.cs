using ReplicatedState.Runtime.Recovery;

namespace ReplicatedState.AspNetCore.Tests.Observability;

/// <summary>Ignores the token, as a hung mount does.</summary>
internal sealed class HangingTarget : IBackupTarget
{
    private CancellationToken _token;

    public TaskCompletionSource<IReadOnlyList<string>> Answer { get; } = new();

    public bool WasCalled => _token.CanBeCanceled;

    public bool IsCancelled => _token.IsCancellationRequested;

    public Task<IReadOnlyList<string>> ListAsync(CancellationToken cancellationToken)
    {
        _token = cancellationToken;
        return Answer.Task;
    }

    public Task WriteAsync(string name, Func<Stream, Task> write, CancellationToken cancellationToken) => throw new IOException();

    public Task<Stream> OpenReadAsync(string name, CancellationToken cancellationToken) => throw new IOException();

    public Task DeleteAsync(string name, CancellationToken cancellationToken) => throw new IOException();
}
