using Grpc.Core;
using ReplicatedState.Client.Wire;

namespace ReplicatedState.Client.Tests.Grpc;

/// <summary>An opened stream whose writes fail, and that reads nothing until it is ended.</summary>
internal sealed class BreakingStream(Exception? failure = null) : IDialledStream
{
    private readonly TaskCompletionSource<bool> _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public string Transport => "broken";

    public Metadata Headers { get; init; } = Metadata.Empty;

    public bool IsBeingRefused { get; init; }

    public IReadOnlyList<string>? CertificateNames => null;

    public ValueTask WriteAsync(IOutgoingMessage message, CancellationToken cancellation) =>
        throw failure ?? new HttpRequestException("The request was aborted.");

    public Task CompleteAsync() => Task.CompletedTask;

    public ValueTask<bool> ReadAsync(IMessageReceiver receiver, CancellationToken cancellation) => new(_ended.Task);

    public void End(Status status) => _ended.TrySetException(new RpcException(status));

    public void Dispose() => End(new Status(StatusCode.Cancelled, "cancelled"));
}
