using System.IO.Compression;

namespace ReplicatedState.Transport.Peers;

/// <summary>Compresses the messages of one lane if that makes them smaller. One caller at a time.</summary>
/// <remarks>
/// gRPC's own compression isn't used. It compresses every message, even if the result is larger; it chooses the level itself, and doesn't
/// pool its memory. When the receiver decompresses, only the maximum message size limits the result.
/// </remarks>
internal sealed class FrameDeflater(int level) : IDisposable
{
    /// <summary>Smaller messages aren't compressed: the overhead and the CPU time of deflate outweigh the saved bytes.</summary>
    public const int MessageSizeMin = 1024;

    /// <summary>Larger messages are compressed on the thread pool, because they can take milliseconds.</summary>
    public const int InlineSizeMax = 16 * 1024;

    /// <summary>The largest buffer that is kept for the next message. A larger one is used once.</summary>
    private const int KeptBytesMax = 512 * 1024;

    /// <summary>An attempt is futile unless it saves one byte in this many.</summary>
    private const int BytesPerSavedByte = 32;

    /// <summary>After futile attempts in a row, up to this multiple of the last one's size is sent without an attempt.</summary>
    private const int SkippedTimesMax = 15;

    private readonly ZLibCompressionOptions _options = new() { CompressionLevel = level };
    private MemoryStream _deflated = new();
    private int _skippedTimes;
    private long _bytesToSkip;

    /// <summary>
    /// Compresses the fields of <c>peer.proto</c> that contain the message's frames. Returns the compressed bytes, valid until the next
    /// call, or nothing if they save no space, or probably wouldn't.
    /// </summary>
    public ReadOnlyMemory<byte> Deflate(FramesMessage message)
    {
        if (message.Size < MessageSizeMin)
            return default;
        if (_bytesToSkip > 0)
        {
            _bytesToSkip -= message.Size;
            return default;
        }

        _deflated.SetLength(0);
        using (var deflate = new DeflateStream(_deflated, _options, leaveOpen: true))
            message.WriteFramesTo(deflate);
        ReadOnlyMemory<byte> bytes = _deflated.GetBuffer().AsMemory(0, (int)_deflated.Length);
        if (_deflated.Capacity > KeptBytesMax)
            _deflated = new MemoryStream();
        int saved = message.Size - FramesMessage.SizeOfDeflated(message.Size, bytes.Length);
        BackOffIfFutile(message.Size, saved);
        return saved > 0 ? bytes : default;
    }

    /// <inheritdoc/>
    public void Dispose() => _deflated.Dispose();

    /// <summary>Images and encrypted data don't shrink, and deflate is slowest on them.</summary>
    private void BackOffIfFutile(int size, int saved)
    {
        bool isFutile = saved < size / BytesPerSavedByte;
        _bytesToSkip = isFutile ? (long)_skippedTimes * size : 0;
        _skippedTimes = isFutile ? Math.Min(SkippedTimesMax, (2 * _skippedTimes) + 1) : 0;
    }
}
