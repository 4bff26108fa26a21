using System.Net;

namespace ReplicatedState.AspNetCore.Configuration;

/// <summary>The rules for a node's address for clients, its labels, and the zones that should lead.</summary>
internal static class PlacementRules
{
    private const int ItemsMax = 32;
    private const int TextLengthMax = 253;
    private const int PrioritiesPerZone = 1_000_000;

    /// <summary>
    /// Zone and priority as one number. Each node reports its own, so all leaders see the same order, even if the nodes' lists differ.
    /// Leadership therefore settles.
    /// </summary>
    public static int PriorityOf(ConsensusOptions options)
    {
        ElectionSection election = options.Election;
        options.Labels.TryGetValue("zone", out string? own);
        int rank = election.PreferredZones.SkipWhile(zone => !zone.Equals(own, StringComparison.OrdinalIgnoreCase)).Count();
        // All nodes share the list, so it may name the zone of a node that must not lead.
        return (election.Enabled ? rank * PrioritiesPerZone : 0) + (election.PriorityElection ? election.Priority : 0);
    }

    public static void Validate(ConsensusOptions options, ConfigurationReport report)
    {
        if (options.AdvertiseClient.Length > 0 && !CanBeDialled(options.AdvertiseClient))
            report.Refuse($"advertise_client: '{options.AdvertiseClient}' is no host:port that a client can connect to");
        if (options.Labels.Count > ItemsMax)
            report.Refuse($"labels: a node has at most {ItemsMax}");
        foreach ((string name, string value) in options.Labels)
        {
            if (!IsText(name) || !IsText(value))
                report.Refuse($"labels: the name and the value of '{name}' must each be one line of 1 to {TextLengthMax} characters");
        }

        if (options.Election.PreferredZones.Count > 0)
            ValidateZones(options, report);
    }

    private static void ValidateZones(ConsensusOptions options, ConfigurationReport report)
    {
        if (options.Election.PreferredZones.Count > ItemsMax)
            report.Refuse($"election.preferred_zones: name at most {ItemsMax}");
        if (options.Election.Priority >= PrioritiesPerZone)
            report.Refuse($"election.priority must be less than {PrioritiesPerZone} if election.preferred_zones is set");
        if (!options.Labels.ContainsKey("zone"))
            report.Warn("election.preferred_zones is set, and this node has no labels.zone: it is among the last to lead");
    }

    private static bool IsText(string? text) => text is { Length: > 0 and <= TextLengthMax } && !text.Any(char.IsControl);

    private static bool CanBeDialled(string address) =>
        NodeAddresses.IsWellFormed(address)
        && !(IPAddress.TryParse(new Uri($"http://{address}").Host, out IPAddress? host) && ConsensusOptionsValidator.IsWildcard(host));
}
