using System.Collections.Generic;
using Microsoft.CodeAnalysis;
using ReplicatedState.Generators.Parsing;

namespace ReplicatedState.Analyzers.Shape;

/// <summary>The rules for the declaration of a machine: one for each kind of defect.</summary>
internal static class ShapeRules
{
    public static readonly DiagnosticDescriptor NotPartial = new(
        "RSM0001",
        "A machine must be partial",
        "The machine '{0}' must be declared partial in all of its parts, so that its generated half can be added",
        Category,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        helpLinkUri: HelpLinks.Base + "RSM0001.md");

    public static readonly DiagnosticDescriptor WrongShape = new(
        "RSM0002",
        "A machine must be an ordinary top-level class",
        "The machine '{0}' {1}",
        Category,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        helpLinkUri: HelpLinks.Base + "RSM0002.md");

    public static readonly DiagnosticDescriptor NoConstructor = new(
        "RSM0003",
        "A machine needs a public constructor without parameters",
        "The machine '{0}' needs a public constructor without parameters: it runs on every replica and at every restart",
        Category,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        helpLinkUri: HelpLinks.Base + "RSM0003.md");

    public static readonly DiagnosticDescriptor InvalidName = new(
        "RSM0004",
        "A machine needs a name and a version",
        "The [ReplicatedStateMachine] attribute is not valid: {0}",
        Category,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        helpLinkUri: HelpLinks.Base + "RSM0004.md");

    public static readonly DiagnosticDescriptor NoCommand = new(
        "RSM0005",
        "A machine needs a command",
        "The machine '{0}' has no [Command], so its state can never change; mark the methods that change the state with [Command]",
        Category,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        helpLinkUri: HelpLinks.Base + "RSM0005.md");

    public static readonly DiagnosticDescriptor CommandAndQuery = new(
        "RSM0006",
        "A method is either a command or a query",
        "'{0}' is both [Command] and [Query]; remove [Query] if it changes the state, and [Command] if it doesn't",
        Category,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        helpLinkUri: HelpLinks.Base + "RSM0006.md");

    public static readonly DiagnosticDescriptor WrongMethodShape = new(
        "RSM0007",
        "A command or query must be an ordinary instance method",
        "'{0}' is {1}; a command or query is an ordinary instance method",
        Category,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        helpLinkUri: HelpLinks.Base + "RSM0007.md");

    public static readonly DiagnosticDescriptor AsynchronousCall = new(
        "RSM0008",
        "A command or query must be synchronous",
        "'{0}' is asynchronous ({1}), but a command or query must be complete when its method returns; "
        + "do the asynchronous work before the call, and pass its result as an argument",
        Category,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        helpLinkUri: HelpLinks.Base + "RSM0008.md");

    public static readonly DiagnosticDescriptor ByReferenceParameter = new(
        "RSM0009",
        "Parameters and results are passed by value",
        "The {1} of '{0}' is passed by reference, which can't be replicated; pass it by value, and return a tuple for several results",
        Category,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        helpLinkUri: HelpLinks.Base + "RSM0009.md");

    public static readonly DiagnosticDescriptor UnserializableType = new(
        "RSM0010",
        "A type can't be encoded",
        "{0} can't be encoded: {1} {2}",
        Category,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        helpLinkUri: HelpLinks.Base + "RSM0010.md");

    public static readonly DiagnosticDescriptor InaccessibleType = new(
        "RSM0011",
        "A type is less accessible than the machine",
        "{0} has the type {1}, which is less accessible than the machine, so the generated client can't use it; "
        + "make the two equally accessible",
        Category,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        helpLinkUri: HelpLinks.Base + "RSM0011.md");

    public static readonly DiagnosticDescriptor InvalidId = new(
        "RSM0012",
        "An id or version is out of range",
        "The declaration of '{0}' is not valid: {1}",
        Category,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        helpLinkUri: HelpLinks.Base + "RSM0012.md");

    public static readonly DiagnosticDescriptor DuplicateIdentity = new(
        "RSM0013",
        "Two members have the same identity",
        "'{0}' has the same identity as '{1}' ({2}); give one of them another name or an explicit number",
        Category,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        helpLinkUri: HelpLinks.Base + "RSM0013.md");

    public static readonly DiagnosticDescriptor OverloadWithoutName = new(
        "RSM0014",
        "Overloads must have different names",
        "'{0}' is overloaded; set Name in the [Command] or [Query] attribute of this overload",
        Category,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        helpLinkUri: HelpLinks.Base + "RSM0014.md");

    public static readonly DiagnosticDescriptor StateNotRestorable = new(
        "RSM0015",
        "A state member can't be restored",
        "The state member '{0}' can't be restored from a snapshot, because it is read-only and not a collection that can be refilled; "
        + "remove 'readonly' or add a setter, or mark it [Transient] if it never changes",
        Category,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        helpLinkUri: HelpLinks.Base + "RSM0015.md");

    public static readonly DiagnosticDescriptor UndeclaredMember = new(
        "RSM0016",
        "A member must be marked as [State] or [Transient]",
        "'{0}' is {1}; mark it [State] if snapshots must contain it, or [Transient] if they must not",
        Category,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        helpLinkUri: HelpLinks.Base + "RSM0016.md");

    public static readonly DiagnosticDescriptor GeneratedNameCollision = new(
        "RSM0017",
        "A name is reserved for generated code",
        "The generated code for the machine '{1}' needs the name '{0}'; rename this declaration",
        Category,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        helpLinkUri: HelpLinks.Base + "RSM0017.md");

    public static readonly DiagnosticDescriptor InvalidConsistency = new(
        "RSM0019",
        "MaxStalenessMs and BoundedStaleness must be used together",
        "The consistency of '{0}' is not valid: {1}",
        Category,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        helpLinkUri: HelpLinks.Base + "RSM0019.md");

    public static readonly DiagnosticDescriptor InvalidMigration = new(
        "RSM0020",
        "A migration leads from one version to the next",
        "The migration '{0}' is not valid: {1}",
        Category,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        helpLinkUri: HelpLinks.Base + "RSM0020.md");

    public static readonly DiagnosticDescriptor InvalidParameterSince = new(
        "RSM0021",
        "A parameter that a later version added must be last and optional",
        "The parameter '{0}' of '{1}' is not valid: {2}",
        Category,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        helpLinkUri: HelpLinks.Base + "RSM0021.md");

    public static readonly DiagnosticDescriptor TwoDefaultQueries = new(
        "RSM0023",
        "A machine can have only one default query",
        "'{0}' and '{1}' are both marked as the default query; remove Default from one of them",
        Category,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        helpLinkUri: HelpLinks.Base + "RSM0023.md");

    public static readonly DiagnosticDescriptor LostData = new(
        "RSM0024",
        "A type may lose some of its data",
        "{0} {1}",
        Category,
        DiagnosticSeverity.Warning,
        isEnabledByDefault: true,
        helpLinkUri: HelpLinks.Base + "RSM0024.md");

    public static readonly DiagnosticDescriptor RepeatedChange = new(
        "RSM0025",
        "A value must not change when it is encoded and decoded",
        "{0}; {1}",
        Category,
        DiagnosticSeverity.Warning,
        isEnabledByDefault: true,
        helpLinkUri: HelpLinks.Base + "RSM0025.md",
        customTags: WellKnownDiagnosticTags.CompilationEnd);

    /// <summary>The rules by the kind of defect that the parser found.</summary>
    public static readonly IReadOnlyDictionary<DefectKind, DiagnosticDescriptor> ByDefect = new Dictionary<DefectKind, DiagnosticDescriptor>
    {
        [DefectKind.NotPartial] = NotPartial,
        [DefectKind.TwoDefaultQueries] = TwoDefaultQueries,
        [DefectKind.LostData] = LostData,
        [DefectKind.WrongShape] = WrongShape,
        [DefectKind.NoConstructor] = NoConstructor,
        [DefectKind.InvalidName] = InvalidName,
        [DefectKind.NoCommand] = NoCommand,
        [DefectKind.CommandAndQuery] = CommandAndQuery,
        [DefectKind.WrongMethodShape] = WrongMethodShape,
        [DefectKind.AsynchronousCall] = AsynchronousCall,
        [DefectKind.ByReferenceParameter] = ByReferenceParameter,
        [DefectKind.UnserializableType] = UnserializableType,
        [DefectKind.InaccessibleType] = InaccessibleType,
        [DefectKind.InvalidId] = InvalidId,
        [DefectKind.DuplicateIdentity] = DuplicateIdentity,
        [DefectKind.OverloadWithoutName] = OverloadWithoutName,
        [DefectKind.StateNotRestorable] = StateNotRestorable,
        [DefectKind.UndeclaredMember] = UndeclaredMember,
        [DefectKind.GeneratedNameCollision] = GeneratedNameCollision,
        [DefectKind.InvalidConsistency] = InvalidConsistency,
        [DefectKind.InvalidMigration] = InvalidMigration,
        [DefectKind.InvalidParameterSince] = InvalidParameterSince,
    };

    private const string Category = "ReplicatedState.Shape";
}
