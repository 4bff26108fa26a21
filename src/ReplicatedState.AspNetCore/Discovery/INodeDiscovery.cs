namespace ReplicatedState.AspNetCore;

/// <summary>
/// Lists the addresses of a cluster's nodes. To use your own provider, register it as a singleton and set <c>discovery.type</c> to
/// <c>custom</c>. Only <see cref="FindAsync"/> is required.
/// </summary>
/// <remarks>
/// The node logs exceptions and retries. It calls <see cref="FindAsync"/> and <see cref="WaitForChangeAsync"/> in turn;
/// <see cref="RegisterAsync"/> may run at the same time as either. The node doesn't wait for the task of a call that it has cancelled.
/// But if a method blocks its thread before it returns its task, the next look-up or registration waits for that.
/// Messages name the provider by its <see cref="object.ToString"/>, without the members that a record prints.
/// </remarks>
public interface INodeDiscovery
{
    /// <summary>Returns <c>host:port</c> of all nodes, including this one and those that aren't ready.</summary>
    /// <remarks>Empty entries, and those that begin with <c>#</c>, are skipped.</remarks>
    /// <param name="cancellationToken">Cancelled after <c>discovery.timeout</c>.</param>
    Task<IReadOnlyList<string>> FindAsync(CancellationToken cancellationToken);

    /// <summary>Waits until the last result of <see cref="FindAsync"/> may have changed.</summary>
    /// <param name="cancellationToken">Cancelled after <c>discovery.refresh_interval</c>.</param>
    /// <returns>True after a change. False, at once, if the provider can't watch; the node then polls.</returns>
    Task<bool> WaitForChangeAsync(CancellationToken cancellationToken) => Task.FromResult(false);

    /// <summary>Registers this node, or renews its registration: at the start, and after each third of <c>discovery.ttl</c>.</summary>
    /// <remarks>Keep one entry for each address. An empty node must not hide a member of its name, or it may form a new cluster.</remarks>
    /// <param name="nodeId">The node's name.</param>
    /// <param name="address">Its advertised address, <c>host:port</c>.</param>
    /// <param name="cancellationToken">Cancelled after <c>discovery.timeout</c>.</param>
    Task RegisterAsync(string nodeId, string address, CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Removes this node's registration when the node stops. It isn't retried.</summary>
    /// <param name="nodeId">The node's name.</param>
    /// <param name="cancellationToken">Cancelled after two seconds.</param>
    Task DeregisterAsync(string nodeId, CancellationToken cancellationToken) => Task.CompletedTask;
}
