using System.Buffers;
using System.Globalization;

namespace ReplicatedState.AspNetCore.Configuration;

/// <summary>
/// Reads <c>peers</c>: a list of objects with <c>id</c>, <c>address</c> and <c>port</c>, or one line such as
/// <c>n1=host:7000,n2=host:7000</c>.
/// </summary>
internal sealed class PeerListReader(ConfigurationReport report)
{
    private static readonly string[] Fields = ["id", "address", "port"];
    private static readonly string[] HostNames = ["host", "hostname", "ip"];
    private static readonly SearchValues<char> Separators = SearchValues.Create(";= ");
    private readonly SortedDictionary<int, PeerEntry> _peers = [];

    /// <summary>
    /// Starts the next source. If it has a whole list that names each of its peers, it replaces the earlier list. Otherwise its values
    /// change or extend the existing entries.
    /// </summary>
    public void Begin(IEnumerable<ConfiguredValue> values)
    {
        ConfiguredValue[] parts = [.. values.Where(static value => value.Segments.Count > 1)];
        ILookup<string, ConfiguredValue> entries = parts.ToLookup(static value => value.Segments[1]);

        // People also number whole lists from 1. A single position in a variable is a change: as the list, it would make a cluster of one.
        bool isWhole = Enumerable.Range(entries.Contains("0") ? 0 : 1, entries.Count).All(position => entries.Contains($"{position}"))
            && (entries.Count > 1 || (entries.Contains("0") && !parts[0].IsOverride));
        if (isWhole && entries.All(static entry => entry.Any(IsName)))
            _peers.Clear();
    }

    /// <summary>Adds one value. Values of later sources replace those of earlier ones; the one-line form replaces the whole list.</summary>
    public void Add(ConfiguredValue value)
    {
        if (value.Segments.Count == 1)
            ReadLine(value);
        else if (int.TryParse(value.Segments[1], NumberStyles.None, CultureInfo.InvariantCulture, out int position)
            && value.Segments.Count <= 3)
            ReadPart(position, value);
        else
            report.Refuse($"'{value.WrittenPath}': peers is a list of entries with id, address and port (in {value.Origin})");
    }

    /// <summary>Copies the list into the options.</summary>
    public void Finish(ConsensusOptions into)
    {
        if (_peers.Count == 0)
            return;
        into.Peers.Clear();
        foreach ((int position, PeerEntry peer) in _peers)
        {
            if (peer.Id.Length == 0)
                report.Refuse($"peers: position {position} has no id; positions begin at 0");
            into.Peers.Add(peer);
        }
    }

    /// <exception cref="FormatException">The text isn't of the form <c>name=host:port</c>.</exception>
    public static PeerEntry ParseEntry(string text)
    {
        int equals = text.IndexOf('=', StringComparison.Ordinal);
        int colon = text.LastIndexOf(':');
        if (equals <= 0 || colon <= equals + 1)
            throw new FormatException($"'{text}' is no peer: write name=host:port");
        if (text.AsSpan(equals + 1).ContainsAny(Separators))
            throw new FormatException($"'{text}' is no peer: write name=host:port, and commas between peers");
        string port = text[(colon + 1)..];
        if (port.AsSpan().Trim() is var digits && (digits.IsEmpty || digits.ContainsAnyExceptInRange('0', '9')))
            throw new FormatException($"'{text}' is no peer: its port '{port}' is no number");
        return new PeerEntry
        {
            Id = text[..equals].Trim(),
            Address = text[(equals + 1)..colon].Trim().Trim('[', ']'),
            Port = ConsensusKey.ParseNumber(port),
        };
    }

    private static bool IsName(ConfiguredValue value) => value.Segments.Count == 2 || KeyName.Normalize(value.Segments[2]) == "id";

    private void ReadLine(ConfiguredValue value)
    {
        _peers.Clear();
        foreach (string entry in value.Text.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries))
            Try(value, () => _peers[_peers.Count] = ParseEntry(entry));
    }

    private void ReadPart(int position, ConfiguredValue value)
    {
        if (value.Segments.Count == 2)
        {
            Try(value, () => _peers[position] = ParseEntry(value.Text));
            return;
        }

        if (!_peers.TryGetValue(position, out PeerEntry? peer))
            _peers[position] = peer = new PeerEntry();
        switch (KeyName.Normalize(value.Segments[2]))
        {
            case "id":
                peer.Id = value.Text.Trim();
                break;
            case "address":
                peer.Address = value.Text.Trim().Trim('[', ']');
                break;
            case "port":
                Try(value, () => peer.Port = ConsensusKey.ParseNumber(value.Text));
                break;
            default:
                string? nearest = HostNames.Contains(KeyName.Normalize(value.Segments[2]))
                    ? "address"
                    : NearestName.Of(value.Segments[2], Fields);
                report.Refuse(
                    $"there is no key '{value.WrittenPath}': "
                    + $"{(nearest is null ? "a peer has id, address and port" : $"did you mean '{nearest}'?")} (in {value.Origin})");
                break;
        }
    }

    private void Try(ConfiguredValue value, Action read)
    {
        try
        {
            read();
        }
        catch (FormatException mistake)
        {
            report.Refuse($"{value.WrittenPath}: {mistake.Message} (in {value.Origin})");
        }
    }
}
