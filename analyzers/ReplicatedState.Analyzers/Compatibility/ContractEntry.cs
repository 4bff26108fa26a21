using ReplicatedState.Generators.Model;

namespace ReplicatedState.Analyzers.Compatibility;

/// <summary>What a line of the contract describes.</summary>
internal enum ContractKind
{
    Machine,
    Command,
    Query,
    Event,
    State,
    Enum,
    Object,
    Union,
}

/// <summary>One parsed line of the contract.</summary>
/// <param name="Line">The line as it is written.</param>
/// <param name="IsRetired">Whether the line only reserves the identity of a removed declaration.</param>
/// <param name="Machine">The machine's name.</param>
/// <param name="Kind">What the line describes.</param>
/// <param name="Key">
/// What identifies it: the id of a command, query, event or state member as text, the name of a type; "" for the machine.
/// </param>
/// <param name="Name">The name of a command, query, event, state member or type.</param>
/// <param name="Parts">
/// Parameters, members of an enumeration or object, cases of a union, or the versions that a machine migrates to, in their order.
/// </param>
/// <param name="Type">
/// The result of a call, or the type of an event or state member. For an object: its formatter, or that it is encoded by names.
/// </param>
/// <param name="Since">The machine version that added it. For a machine: its version.</param>
/// <param name="Until">The machine version that dropped a state member; null if none has.</param>
internal sealed record ContractEntry(
    string Line,
    bool IsRetired,
    string Machine,
    ContractKind Kind,
    string Key,
    string Name,
    EquatableArray<string> Parts,
    string Type,
    int Since,
    int? Until)
{
    /// <summary>A machine's oldest version; null if the line has only its version, and so doesn't say which migrations it has.</summary>
    public int? Oldest { get; init; }

    public bool IsCall => Kind is ContractKind.Command or ContractKind.Query;

    public bool IsType => Kind is ContractKind.Enum or ContractKind.Object or ContractKind.Union;

    /// <summary>Whether it is identified by a number, and not by its name in the source.</summary>
    public bool HasNumber => IsCall || Kind is ContractKind.Event or ContractKind.State;

    /// <summary>Equal for lines of which one replaces the other. Commands and queries share their numbers.</summary>
    public (string Machine, ContractKind Kind, string Key) Identity => (Machine, IsCall ? ContractKind.Command : Kind, Key);

    /// <summary>Whether this line describes a declaration. A machine's line may omit the migrations while none may be deleted.</summary>
    public bool Covers(ContractEntry declared) =>
        Line == declared.Line || (Kind == ContractKind.Machine && Oldest is null && declared.Oldest == 1 && Since == declared.Since);

    /// <summary>Its name in messages.</summary>
    public string Described => Kind == ContractKind.Machine ? $"the machine '{Machine}'" : $"the {Word} '{Name}' of '{Machine}'";

    /// <summary>The line that reserves its identity permanently.</summary>
    public string RetiredLine => $"{ContractLine.Retired}{Machine}: {Word} {Key} {Name}";

    private string Word => Kind.ToString().ToLowerInvariant();
}
