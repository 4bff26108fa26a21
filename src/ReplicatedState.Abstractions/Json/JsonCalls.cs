namespace ReplicatedState.Json;

/// <summary>The commands and queries of a machine by name, for calls in JSON. Immutable and thread-safe.</summary>
public sealed class JsonCalls
{
    private readonly string _machine;
    private readonly NamedCalls _commands;
    private readonly NamedCalls _queries;

    /// <summary>Creates the table of a machine's calls.</summary>
    /// <param name="machine">The machine's name.</param>
    /// <param name="commands">The commands, without the retired ones.</param>
    /// <param name="queries">The queries.</param>
    public JsonCalls(string machine, IReadOnlyList<JsonCall> commands, IReadOnlyList<JsonCall> queries)
    {
        _machine = machine;
        _commands = new NamedCalls(commands);
        _queries = new NamedCalls(queries);
    }

    /// <summary>All commands, without the retired ones.</summary>
    public IReadOnlyList<JsonCall> Commands => _commands.All;

    /// <summary>All queries.</summary>
    public IReadOnlyList<JsonCall> Queries => _queries.All;

    /// <summary>Returns the command with a name. The name is case-insensitive, unless several names differ only in case.</summary>
    /// <exception cref="UnknownCommandException">The machine has no command with the name, or the name is ambiguous.</exception>
    public JsonCall Command(string name)
    {
        ArgumentNullException.ThrowIfNull(name);
        return _commands.Find(name, out string? flaw) ?? throw Unknown("command", name, flaw, _commands, "query", _queries);
    }

    /// <summary>
    /// Returns the query with a name; for null, the query that is marked <c>[Query(Default = true)]</c>. The name is case-insensitive, as
    /// for commands.
    /// </summary>
    /// <exception cref="UnknownCommandException">
    /// The machine has no query with the name, the name is ambiguous, or there is no default query.
    /// </exception>
    public JsonCall Query(string? name)
    {
        if (name is not null)
            return _queries.Find(name, out string? flaw) ?? throw Unknown("query", name, flaw, _queries, "command", _commands);
        return Queries.FirstOrDefault(static query => query.IsDefault)
            ?? throw new UnknownCommandException($"No query is named, and the machine '{_machine}' marks none as [Query(Default = true)].");
    }

    private UnknownCommandException Unknown(string kind, string name, string? flaw, NamedCalls calls, string otherKind, NamedCalls others)
    {
        string shown = JsonPath.Shorten(name);
        if (flaw is null && others.Find(name, out _) is { } other)
            flaw = $"; '{other.Name}' is a {otherKind}";
        return new(
            $"The machine '{_machine}' has no {kind} named "
            + $"'{shown}'{flaw}.{(flaw is null ? NearestName.Suggest(name, calls.All.Select(static call => call.Name)) : "")}");
    }

    /// <summary>Finds calls by name.</summary>
    private sealed class NamedCalls(IReadOnlyList<JsonCall> all)
    {
        private readonly Dictionary<string, JsonCall[]> _exactly = all
            .GroupBy(static call => call.Name, StringComparer.Ordinal)
            .ToDictionary(static named => named.Key, static named => named.ToArray(), StringComparer.Ordinal);

        private readonly ILookup<string, JsonCall> _anyCase = all.ToLookup(static call => call.Name, StringComparer.OrdinalIgnoreCase);

        public IReadOnlyList<JsonCall> All => all;

        public JsonCall? Find(string name, out string? flaw)
        {
            flaw = null;
            JsonCall[] similar = _exactly.GetValueOrDefault(name) ?? [.. _anyCase[name]];
            if (similar.Length > 1)
            {
                // Calls with explicit ids can have one name.
                flaw = similar.All(call => call.Name == similar[0].Name)
                    ? $", but {similar.Length} of that name: give each another Name"
                    : $", but {string.Join(" and ", similar.Select(static call => $"'{call.Name}'"))}: case matters here";
            }

            return similar.Length == 1 ? similar[0] : null;
        }
    }
}
