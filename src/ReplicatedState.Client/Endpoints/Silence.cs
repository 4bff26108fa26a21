namespace ReplicatedState.Client;

/// <summary>A node has sent no data for 1 s, although calls wait for it.</summary>
/// <param name="Machines">The machines whose calls wait, or were given up during the silence.</param>
/// <param name="IsConnecting">Whether the node hasn't even accepted the connection.</param>
internal readonly record struct Silence(HashSet<string?> Machines, bool IsConnecting);
