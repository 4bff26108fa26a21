using System.Buffers;
using System.Collections.Concurrent;
using Google.Protobuf;
using MessagePack;
using ReplicatedState.Benchmarks.Wire;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Requests;
using ReplicatedState.Serialization;

namespace ReplicatedState.Benchmarks;

/// <summary>
/// Submits writes to the node without the client, to show the most that a faster client could gain. It keeps a session, but has no
/// retries, redirects, deadlines or cancellation, so no application should work like this.
/// </summary>
internal sealed class DirectKv : ReplicatedKv, IThreadPoolWorkItem
{
    private static readonly StateMachineManifest Manifest = ManifestOf<KeyValues>();
    private static readonly SemaphoreSlim Opening = new(1);

    [ThreadStatic]
    private static ArrayBufferWriter<byte>? _scratch;

    private readonly ConcurrentQueue<DirectCall> _answered = new();
    private readonly ReplicatedNode _node;
    private readonly Action<DirectCall> _onAnswered;
    private DirectSession? _session;
    private bool _isQueued;

    public DirectKv(IKeyValuesClient kv, ReplicatedNode node)
        : base(kv, node) => (_node, _onAnswered) = (node, OnAnswered);

    /// <summary>Continues all answered callers in one work item, as the client does.</summary>
    public void Execute()
    {
        Interlocked.Exchange(ref _isQueued, false);
        while (_answered.TryDequeue(out DirectCall? call))
            call.Continue();
    }

    protected override async ValueTask<PutRes> PutAsync(PutReq request)
    {
        DirectSession? session = _session ?? await OpenSessionAsync();
        bool isOk = session is not null && await SubmitAsync(session, request.Key, request.Value);
        if (!isOk)
            Interlocked.CompareExchange(ref _session, null, session); // it expires while other rows are measured
        return new PutRes { Id = request.Id, Ok = isOk };
    }

    private static StateMachineManifest ManifestOf<T>()
        where T : class, IReplicatedStateMachine<T> => T.Manifest;

    private async Task<DirectSession?> OpenSessionAsync()
    {
        await Opening.WaitAsync();
        if (_session is null)
        {
            var call = new DirectCall(_onAnswered) { Kind = RequestKind.OpenSession, Machine = Manifest.Name };
            _node.Submit(call);
            _session = await call.Task ? new DirectSession(call.Index) : null;
        }

        Opening.Release();
        return _session;
    }

    private ValueTask<bool> SubmitAsync(DirectSession session, ByteString key, ByteString value)
    {
        ArrayBufferWriter<byte> scratch = _scratch ??= new ArrayBufferWriter<byte>();
        scratch.ResetWrittenCount();
        var writer = new MessagePackWriter(scratch);
        CallFormat.WriteHeader(ref writer, Manifest.Commands[0].Id, 2);
        writer.WriteString(key.Span);
        writer.Write(value.Span);
        writer.Flush();
        var call = new DirectCall(_onAnswered)
        {
            Kind = RequestKind.Command,
            Machine = Manifest.Name,
            Payload = Payload.Of(scratch.WrittenSpan.ToArray()),
        };
        session.Number(call);
        _node.Submit(call);
        return call.Task;
    }

    private void OnAnswered(DirectCall call)
    {
        _answered.Enqueue(call);
        if (!Interlocked.Exchange(ref _isQueued, true))
            ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
    }
}
