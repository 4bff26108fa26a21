using System.Runtime.CompilerServices;

namespace ReplicatedState.Testing.Determinism;

/// <summary>Passes the calls of a typed client to a recording.</summary>
/// <param name="recording">Executes and records them.</param>
/// <param name="key">The idempotency key of all commands; null for none.</param>
internal sealed class ProbeChannel(ProbeRecording recording, string? key = null) : IStateMachineChannel
{
    public SessionToken SessionToken => default;

    public RequestBuffer RentRequest() => RequestBuffer.Rent();

    public IStateMachineChannel WithSession(SessionToken token) => this;

    public IStateMachineChannel WithIdempotencyKey(string key)
    {
        IdempotencyKey.Encode(key);
        return new ProbeChannel(recording, key);
    }

    public ValueTask<ReplyBuffer> CommandAsync(RequestBuffer request, CancellationToken cancellationToken) =>
        recording.Execute(request, isQuery: false, key: key);

    public ValueTask<ReplyBuffer> QueryAsync(RequestBuffer request, ReadConsistency consistency, CancellationToken cancellationToken) =>
        recording.Execute(request, isQuery: true);

    public async IAsyncEnumerable<ReplyBuffer> QueryPagesAsync(
        RequestBuffer request, ReadConsistency consistency, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        yield return await recording.Execute(request, isQuery: true, inPages: true).ConfigureAwait(false);
    }
}
