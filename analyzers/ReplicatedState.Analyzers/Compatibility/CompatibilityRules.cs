using System.Collections.Immutable;
using Microsoft.CodeAnalysis;

namespace ReplicatedState.Analyzers.Compatibility;

/// <summary>
/// The rules that keep new source able to read what older source wrote. In messages, {0} is the declaration that was changed.
/// </summary>
internal static class CompatibilityRules
{
    public static readonly DiagnosticDescriptor NotInContract = Create(
        "RSM3001",
        "A declaration is missing from the contract",
        "The contract lacks {0} as it is declared here; add the line: {1}",
        DiagnosticSeverity.Warning);

    public static readonly DiagnosticDescriptor Removed = Create(
        "RSM3002",
        "A released declaration must not be removed",
        "The source lacks {0}, which was released and may be in logs and snapshots; "
        + "restore it, or, if none of them contains it, raise Version and add the line '{1}'");

    public static readonly DiagnosticDescriptor Reused = Create(
        "RSM3003",
        "A retired identity must not be reused",
        "The identity of {0} belonged to '{1}', which old logs and snapshots may still contain; give it another name or number");

    public static readonly DiagnosticDescriptor ArgumentsChanged = Create(
        "RSM3004",
        "The arguments and the result of a released call must not change",
        "The encoding of {0} changed: {1}; "
        + "entries of the log and older binaries have the old one, so undo it, or give the new one a name of its own");

    public static readonly DiagnosticDescriptor KindChanged = Create(
        "RSM3005",
        "A command must not become a query, nor a query a command",
        "The number of {0} was released as that of {1}; give it another name or number");

    public static readonly DiagnosticDescriptor NameChanged = Create(
        "RSM3006",
        "A released number must keep its name",
        "The number of {0} was released with the name '{1}', and snapshots with another name are refused; set Name to the released name");

    public static readonly DiagnosticDescriptor KeyMoved = Create(
        "RSM3007",
        "A released declaration must keep its number",
        "The number of {0} was {1} when it was released, and logs and snapshots contain that number; restore it");

    public static readonly DiagnosticDescriptor EnumRenumbered = Create(
        "RSM3008",
        "The members of a released enumeration must keep their numbers",
        "The numbers of {0} changed: {1}; logs and snapshots contain the released numbers, so restore them");

    public static readonly DiagnosticDescriptor StateRetyped = Create(
        "RSM3009",
        "A released state member must keep its type",
        "The type of {0} was {1} when it was released; "
        + "end the old member with Until, begin a new one with Since, and write a [Migrate] method");

    public static readonly DiagnosticDescriptor ShapeChanged = Create(
        "RSM3010",
        "A released type must keep its members",
        "The members of {0} changed: {1}; undo it, or give the new shape a type of its own");

    public static readonly DiagnosticDescriptor InvalidLine = Create(
        "RSM3011",
        "A line of the contract is not valid",
        "'{0}' is not valid: {1}");

    public static readonly DiagnosticDescriptor NeedsVersion = Create(
        "RSM3012",
        "An addition to a released machine needs Since",
        "Version {1} of the machine was released without {0}: "
        + "raise Version, and say Since here, so that nobody uses it before every node knows it",
        DiagnosticSeverity.Warning);

    public static readonly DiagnosticDescriptor CaseNeedsVersion = Create(
        "RSM3012",
        "An addition to a released machine needs Since",
        "Version {1} of the machine was released with fewer cases of {0}: "
        + "raise Version, because a node halts the machine if another binary of its version has other cases",
        DiagnosticSeverity.Warning);

    public static readonly DiagnosticDescriptor MachineMissing = new(
        "RSM3013",
        "A released machine must not be removed",
        "The contract describes the machine '{0}', which the source doesn't contain; "
        + "restore this name, or delete the machine's lines if its data is no longer needed",
        Category,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        helpLinkUri: HelpLinks.Base + "RSM3013.md",
        customTags: WellKnownDiagnosticTags.CompilationEnd);

    public static readonly DiagnosticDescriptor VersionChanged = Create(
        "RSM3014",
        "A released declaration must keep its versions",
        "The versions of {0} changed: {1}; logs, snapshots and older binaries have the released ones, so undo it",
        DiagnosticSeverity.Warning);

    public static readonly DiagnosticDescriptor MigrationsChanged = Create(
        "RSM3015",
        "Released versions must keep their migrations",
        "Nodes could not replay the log of {0} as it was released: {1}");

    public static readonly DiagnosticDescriptor FormChanged = Create(
        "RSM3016",
        "A released type must keep its form",
        "The form of {0} changed: {1}; logs and snapshots have the released form, so undo it, "
        + "or, if the bytes are the same, correct the line in ReplicatedState.Shipped.txt",
        DiagnosticSeverity.Warning);

    public static readonly ImmutableArray<DiagnosticDescriptor> All =
    [
        NotInContract, Removed, Reused, ArgumentsChanged, KindChanged, NameChanged, KeyMoved, EnumRenumbered, StateRetyped, ShapeChanged,
        InvalidLine, NeedsVersion, MachineMissing, VersionChanged, MigrationsChanged, FormChanged,
    ];

    private const string Category = "ReplicatedState.Compatibility";

    private static DiagnosticDescriptor Create(
        string id, string title, string message, DiagnosticSeverity severity = DiagnosticSeverity.Error) =>
        new(id, title, message, Category, severity, isEnabledByDefault: true, helpLinkUri: HelpLinks.Base + id + ".md");
}
