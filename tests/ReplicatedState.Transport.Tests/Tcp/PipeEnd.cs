using System.IO.Pipelines;
using System.Net.Sockets;
using ReplicatedState.Client;
using ReplicatedState.Client.Tcp;

namespace ReplicatedState.Transport.Tests.Tcp;

/// <summary>One end of a TCP stream, on pipes in memory.</summary>
internal sealed class PipeEnd : TcpMessageStream
{
    private readonly Pipe _input;
    private readonly CountingWriter _output;

    public PipeEnd(Pipe input, Pipe output, ReplicatedStateClientOptions options, Socket? socket = null)
        : this(input, new CountingWriter(output.Writer), options) => Socket = socket;

    private PipeEnd(Pipe input, CountingWriter output, ReplicatedStateClientOptions options)
        : base(input.Reader, output, options.Connections) => (_input, _output) = (input, output);

    public int Flushes => _output.Flushes;

    public int FlushingThread => _output.FlushingThread;

    public bool IsAborted { get; private set; }

    protected override Socket? Socket { get; }

    protected override void Abort()
    {
        IsAborted = true;
        _input.Writer.Complete();
    }

    private sealed class CountingWriter(PipeWriter inner) : PipeWriter
    {
        public int Flushes { get; private set; }

        public int FlushingThread { get; private set; }

        public override ValueTask<FlushResult> FlushAsync(CancellationToken cancellationToken = default)
        {
            Flushes++;
            FlushingThread = Environment.CurrentManagedThreadId;
            return inner.FlushAsync(cancellationToken);
        }

        public override void Advance(int bytes) => inner.Advance(bytes);

        public override Memory<byte> GetMemory(int sizeHint = 0) => inner.GetMemory(sizeHint);

        public override Span<byte> GetSpan(int sizeHint = 0) => inner.GetSpan(sizeHint);

        public override void CancelPendingFlush() => inner.CancelPendingFlush();

        public override void Complete(Exception? exception = null) => inner.Complete(exception);
    }
}
