using System.Globalization;

namespace ReplicatedState.Client.Wire;

/// <summary>The value of <see cref="ClientProtocol.IdentityHeader"/>. The default is that of a node without a cluster.</summary>
/// <param name="Guid">Drawn when the cluster was formed or restored.</param>
/// <param name="Epoch">Rises with each restore and forced recovery.</param>
internal readonly record struct ClusterIdentity(Guid Guid, uint Epoch)
{
    public bool IsNone => Guid == Guid.Empty;

    /// <summary>Returns null if there is no header, as from a node of an earlier release.</summary>
    public static ClusterIdentity? Parse(string? header) =>
        header?.Split('/') is [var guid, var epoch]
        && Guid.TryParse(guid, out Guid cluster)
        && uint.TryParse(epoch, NumberStyles.None, CultureInfo.InvariantCulture, out uint number)
            ? new ClusterIdentity(cluster, number)
            : null;

    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Guid}/{Epoch}");
}
