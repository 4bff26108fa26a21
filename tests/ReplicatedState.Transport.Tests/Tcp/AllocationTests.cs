using System.Buffers;
using System.Diagnostics;
using System.Reflection;
using ReplicatedState.Runtime.Transport;
using ReplicatedState.Transport.Tests.Hosts;

namespace ReplicatedState.Transport.Tests.Tcp;

/// <summary>What a heartbeat allocates on its way through real sockets.</summary>
public sealed class AllocationTests
{
    private const int FramesPerWindow = 100;

    [Fact]
    public async Task A_small_frame_allocates_nothing_on_the_sending_and_the_reading_thread()
    {
        Assert.SkipWhen(
            typeof(NodeTransport).Assembly.GetCustomAttribute<DebuggableAttribute>() is { IsJITOptimizerDisabled: true },
            "In a debug build, the compiler allocates the state of every asynchronous method.");
        using var receiver = new MeasuringReceiver();
        await using NodeHost host = await NodeHost.StartAsync(isTcp: true);
        host.Transport.Start(receiver);
        using IPeerLink link = host.Transport.Connect(host.Address, new RecordingDialler());
        await host.LoggedAsync("is up (TCP)", times: 3);

        // The cost of a frame appears in every window. A ping, or a pool that other tests have emptied, appears in few.
        (long Sender, long Reader)[] windows = await Task.Factory.StartNew(
            () => Enumerable.Range(0, 20).Select(_ => SendWindow()).ToArray(),
            CancellationToken.None,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default);

        Assert.Equal((0, 0), (windows.Min(static window => window.Sender), windows.Min(static window => window.Reader)));

        (long, long) SendWindow()
        {
            (long sender, long reader) = (0, receiver.AllocatedByReader);
            for (int i = 0; i < FramesPerWindow; i++)
            {
                long before = GC.GetAllocatedBytesForCurrentThread();
                link.TrySend(Lane.Control, Frame.Of("heartbeat"u8));
                sender += GC.GetAllocatedBytesForCurrentThread() - before;
                Assert.True(receiver.Arrived.Wait(Wait.Limit));
            }

            return (sender, reader == 0 ? long.MaxValue : receiver.AllocatedByReader - reader);
        }
    }

    private sealed class MeasuringReceiver : ITransportReceiver, IFrameSink, IDisposable
    {
        public SemaphoreSlim Arrived { get; } = new(0);

        /// <summary>All that the lane's own thread had allocated at its last frame; 0 before it has read one.</summary>
        public long AllocatedByReader { get; private set; }

        public bool OnHello(Lane lane, ReadOnlySequence<byte> hello, IBufferWriter<byte> welcome, out IFrameSink? sink)
        {
            welcome.Write("welcome"u8);
            sink = this;
            return true;
        }

        public void OnFrame(ReadOnlySequence<byte> frame)
        {
            if (!Thread.CurrentThread.IsThreadPoolThread)
                AllocatedByReader = GC.GetAllocatedBytesForCurrentThread();
            Arrived.Release();
        }

        public void OnClosed()
        {
        }

        public void Dispose() => Arrived.Dispose();
    }
}
