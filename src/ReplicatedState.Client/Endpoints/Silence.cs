namespace ReplicatedState.Client;

/// <summary>A node has sent no data for <see cref="Threshold"/>, although calls wait for it.</summary>
/// <param name="Waiting">The machines whose calls wait, or were given up during the silence.</param>
/// <param name="Stuck">Those that wait for more than a slow query: for a command, or for the connection.</param>
internal readonly record struct Silence(HashSet<string?> Waiting, HashSet<string?> Stuck)
{
    public static readonly TimeSpan Threshold = TimeSpan.FromSeconds(1);
}
