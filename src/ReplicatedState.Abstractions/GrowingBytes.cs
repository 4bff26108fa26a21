using System.Buffers;

namespace ReplicatedState;

/// <summary>The memory of a pooled buffer. Large arrays are borrowed for one use, so that they are neither kept nor garbage.</summary>
internal struct GrowingBytes(int initialLength)
{
    private const int KeptMax = 64 * 1024;

    /// <summary>Larger arrays are rare, and the shared pool would keep them for long.</summary>
    private const int BorrowedMax = 8 * 1024 * 1024;

    private byte[] _kept = new byte[initialLength];
    private byte[]? _large;

    public readonly byte[] Array => _large ?? _kept;

    /// <summary>Makes <see cref="Array"/> at least so long, and keeps its first bytes.</summary>
    public void Ensure(int needed, int used)
    {
        byte[] old = Array;
        if (needed <= old.Length)
            return;
        int length = (int)Math.Max((uint)needed, Math.Min((uint)old.Length * 2, (uint)System.Array.MaxLength));
        byte[] larger = length is > KeptMax and <= BorrowedMax ? ArrayPool<byte>.Shared.Rent(length) : new byte[length];
        old.AsSpan(0, used).CopyTo(larger);
        Shrink();
        if (length > KeptMax)
            _large = larger;
        else
            _kept = larger;
    }

    /// <summary>Gives a large array back. Its content is lost.</summary>
    public void Shrink()
    {
        if (_large is { Length: <= BorrowedMax })
            ArrayPool<byte>.Shared.Return(_large);
        _large = null;
    }
}
