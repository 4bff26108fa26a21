namespace ReplicatedState.Client.Wire;

/// <summary>What a stream is for: a method of <c>client.proto</c> or <c>peer.proto</c>.</summary>
internal readonly record struct StreamName(string Service, string Method)
{
    public string Path => $"/{Service}/{Method}";
}
