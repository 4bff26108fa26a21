using ReplicatedState.Runtime.SystemGroup;
using ReplicatedState.Runtime.Wire;

namespace ReplicatedState.Runtime.Peers;

/// <summary>The members' <c>advertise_client</c>, from their latest greetings. The cluster doesn't record them. Any thread.</summary>
internal sealed class ClientAddresses(Handshake handshake, ClusterView view)
{
    private volatile Known? _known;

    /// <summary>The different addresses, separated by commas.</summary>
    public string All => Current().All;

    /// <summary>The number of members, whether they share an address or not.</summary>
    public int MemberCount => view.State.Members.Count;

    /// <summary>The address of a member; null if it has none, or hasn't greeted this process.</summary>
    public string? Of(string name) => Current().ByName.GetValueOrDefault(name);

    private Known Current()
    {
        (SystemState cluster, int changes) = (view.State, handshake.Heard.Changes);
        if (_known is { } known && ReferenceEquals(known.Cluster, cluster) && known.Changes == changes)
            return known;
        var byName = new Dictionary<string, string>();
        foreach (Greeting greeting in handshake.Heard.Latest.Append(handshake.Own()))
        {
            if (greeting.ClientAddress.Length > 0 && cluster.MemberNamed(greeting.Name)?.Id == greeting.Node)
                byName[greeting.Name] = greeting.ClientAddress;
        }

        return _known = new Known(cluster, changes, byName, string.Join(',', byName.Values.Distinct()));
    }

    private sealed record Known(SystemState Cluster, int Changes, Dictionary<string, string> ByName, string All);
}
