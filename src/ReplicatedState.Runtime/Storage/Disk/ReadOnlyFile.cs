namespace ReplicatedState.Runtime.Storage;

/// <summary>A view of bytes that can only be read.</summary>
internal abstract class ReadOnlyFile(string path) : IStorageFile
{
    public string Path => path;

    public abstract long Length { get; }

    public abstract int Read(long offset, Span<byte> into);

    public void Write(long offset, ReadOnlySpan<byte> bytes) => throw ReadOnly();

    public void SetLength(long length) => throw ReadOnly();

    public IMappedFile Map(int length) => throw ReadOnly();

    public void SyncData() => throw ReadOnly();

    public virtual void Dispose()
    {
        // Most views share what they read with others, and its owner closes it.
    }

    private NotSupportedException ReadOnly() => new($"{path} is only read.");
}
