using ReplicatedState.Client.Connections;
using ReplicatedState.Client.Wire;
using ReplicatedState.Runtime.Transport;

namespace ReplicatedState.Transport.Peers;

/// <summary>Writes a lane's queued frames to its stream: together, in parts or compressed.</summary>
internal sealed class LaneWriter(Lane lane, LaneQueue queue, TransportSettings options)
{
    /// <summary>Writes until the queue is closed or paused, or the stream fails. Returns the reason of the failure, or null.</summary>
    public async Task<string?> RunAsync(IDialledStream stream, int? peersFrameSizeMax, CancellationToken serving)
    {
        var message = new FramesMessage();
        try
        {
            // The control lane isn't compressed, because elections and leases wait for its messages.
            using FrameDeflater? deflater = options.CompressionLevel is { } level && lane != Lane.Control ? new FrameDeflater(level) : null;
            while (queue.TryFill(message, out bool isOver) || !isOver)
            {
                if (message.Size == 0)
                {
                    await queue.WaitAsync().ConfigureAwait(false);
                }
                else if (peersFrameSizeMax is { } frameSizeMax && message.IsLargerThan(frameSizeMax))
                {
                    while (message.MoveToNextPart(frameSizeMax))
                        await stream.WriteAsync(message, CancellationToken.None).ConfigureAwait(false);
                }
                else
                {
                    // This loop continues on the thread that queued the frame. A shard sends no heartbeats while it compresses.
                    if (deflater is not null && message.Size > FrameDeflater.InlineSizeMax)
                        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
                    if (deflater is not null)
                        message.Deflate(deflater);
                    await stream.WriteAsync(message, CancellationToken.None).ConfigureAwait(false);
                }

                message.Clear();
            }

            if (!serving.IsCancellationRequested)
                await stream.CompleteAsync().ConfigureAwait(false);
            return null;
        }
        catch (Exception e)
        {
            // A reading side that has ended first has the reason, and has cancelled this write.
            bool wasCancelled = serving.IsCancellationRequested && ConnectionFailure.IsOne(e);

            // The reading side notices no failure of this process. The type doesn't tell those apart: zlib throws an IOException.
            stream.Dispose();
            message.Clear();
            return wasCancelled ? null : ConnectionFailure.Reason(e);
        }
    }
}
