namespace ReplicatedState.Client;

/// <summary>The cluster's members, as one node has named them.</summary>
/// <param name="Addresses">Their addresses, separated by commas.</param>
/// <param name="IsConfirmed">Whether it is the client's own node, or has returned a result since. Others may be outdated.</param>
internal readonly record struct NamedMembers(string Addresses, bool IsConfirmed)
{
    /// <summary>Returns the members after this report. Only a confirmed one takes any away.</summary>
    public string[] Update(string[] known)
    {
        string[] named = Addresses.Split(',', StringSplitOptions.RemoveEmptyEntries);
        return IsConfirmed ? named : [.. named.Union(known, StringComparer.OrdinalIgnoreCase)];
    }
}
