using System.Collections.Generic;
using System.Collections.Immutable;
using System.Linq;
using Microsoft.CodeAnalysis;

namespace ReplicatedState.Analyzers.Determinism;

/// <summary>
/// The rules that keep replicas equal. In messages, {0} is the code, {1} the calls that lead to it, and {2} text that the rule adds.
/// </summary>
internal static class DeterminismRules
{
    public static readonly DiagnosticDescriptor WallClock = Create(
        "RSM1001",
        "A command must not read a clock",
        "'{0}' reads the clock of the host, which differs between replicas; use CommandContext.Now ({1})");

    public static readonly DiagnosticDescriptor Randomness = Create(
        "RSM1002",
        "A command must not draw random values of its own",
        "'{0}' is different on every replica; use CommandContext.NewGuid or CommandContext.Random ({1})");

    public static readonly DiagnosticDescriptor Threading = Create(
        "RSM1003",
        "A command must not use threads, tasks, timers or locks",
        "'{0}' depends on how the host schedules threads; "
        + "a command runs alone and on one thread, so do the work in the command itself ({1})");

    public static readonly DiagnosticDescriptor Environment = Create(
        "RSM1004",
        "A command must not read its environment",
        "'{0}' belongs to one host or process and can differ between replicas; pass the value as an argument ({1})");

    public static readonly DiagnosticDescriptor InputOutput = Create(
        "RSM1005",
        "A command must not do input or output",
        "'{0}' does input or output, which is repeated on every replica and in every replay; do it before or after the call ({1})");

    public static readonly DiagnosticDescriptor MutableStatic = Create(
        "RSM1006",
        "A command must not use static variables",
        "'{0}' is a static variable, which no snapshot contains and all machines of the process share; make it a [State] field ({1})");

    public static readonly DiagnosticDescriptor HashCode = Create(
        "RSM1007",
        "A command must not use hash codes as values",
        "'{0}' is a hash code, which differs between processes; use a key, or a hash function with a fixed result ({1})");

    public static readonly DiagnosticDescriptor UnorderedEnumeration = Create(
        "RSM1008",
        "The order of a hash table must not matter",
        "The order of '{0}' can differ between replicas, for example after a restore from a snapshot, and it matters here: {2}; "
        + "sort it, or use an ordered collection ({1})",
        DiagnosticSeverity.Warning);

    public static readonly DiagnosticDescriptor CultureComparison = Create(
        "RSM1009",
        "A command must compare strings ordinally",
        "'{0}' compares strings by a culture, whose rules differ between hosts; use an ordinal comparison ({1})",
        DiagnosticSeverity.Warning);

    public static readonly DiagnosticDescriptor CultureFormat = Create(
        "RSM1010",
        "A command must specify the culture when it formats or parses",
        "'{0}' formats or parses with the culture of the current thread; pass CultureInfo.InvariantCulture ({1})",
        DiagnosticSeverity.Warning);

    public static readonly DiagnosticDescriptor InexactMath = Create(
        "RSM1011",
        "A command must not use inexact floating-point functions",
        "The last digits of '{0}' depend on the processor and the math library; "
        + "use integers or decimal, or compute the value before the call ({1})",
        DiagnosticSeverity.Warning);

    public static readonly DiagnosticDescriptor TimeZone = Create(
        "RSM1012",
        "A command must not use time zones",
        "'{0}' depends on the time zone of the host and on the version of its time zone data; use a DateTimeOffset in UTC ({1})");

    public static readonly DiagnosticDescriptor Reflection = Create(
        "RSM1013",
        "A command must not use reflection",
        "'{0}' depends on how the program was built, which can change the members of a type and their order; "
        + "name the types and members in the code ({1})");

    public static readonly DiagnosticDescriptor AmbientContext = Create(
        "RSM1014",
        "A command must not read an ambient context",
        "'{0}' belongs to the thread or request that runs the code, and isn't in the log; pass the value as an argument ({1})");

    public static readonly DiagnosticDescriptor UnsafeMemory = Create(
        "RSM1015",
        "A command must not depend on addresses or garbage collection",
        "'{0}' depends on memory addresses, garbage collection or uncleared memory, which differ between processes; "
        + "use arrays and spans ({1})");

    public static readonly DiagnosticDescriptor InjectedService = Create(
        "RSM1016",
        "A command must not use services",
        "'{0}' depends on the services of one process; call the service before the command, and pass its result as an argument ({1})");

    public static readonly DiagnosticDescriptor BroadCatch = Create(
        "RSM1017",
        "A command must not catch failures of the host",
        "This '{0}' also catches failures of one host, such as OutOfMemoryException, after the state may have changed; "
        + "catch only the exceptions that you expect ({1})",
        DiagnosticSeverity.Warning);

    public static readonly DiagnosticDescriptor PlatformBranch = Create(
        "RSM1018",
        "A command must not depend on the platform",
        "'{0}' differs between operating systems, processors or runtimes, and so between replicas; use a fixed value ({1})");

    public static readonly DiagnosticDescriptor LostComparer = Create(
        "RSM1019",
        "A snapshot must be able to recreate a comparer",
        "'{0}' {2} ({1})",
        DiagnosticSeverity.Warning);

    public static readonly DiagnosticDescriptor AliasedState = Create(
        "RSM1020",
        "Two parts of the state must not share an object",
        "'{0}' is stored in {2}; a restore from a snapshot makes separate objects of it, "
        + "so store the object in one place, and its key in the others ({1})",
        DiagnosticSeverity.Warning);

    public static readonly DiagnosticDescriptor BannedByProject = Create(
        "RSM1021",
        "A command must not use a symbol that the project bans",
        "'{0}' is banned in machines by this project{2} ({1})");

    public static readonly DiagnosticDescriptor HiddenCollection = Create(
        "RSM1022",
        "A snapshot must be able to restore a collection behind an interface",
        "'{0}' {2}; declare the member with the type of its collection ({1})",
        DiagnosticSeverity.Warning);

    public static readonly DiagnosticDescriptor ChangedElement = Create(
        "RSM1023",
        "An element must not be changed while it is in a set",
        "'{2}' finds or sorts this object by '{0}', so it no longer finds the object after this change; "
        + "remove the object, change it, and add it again ({1})",
        DiagnosticSeverity.Warning);

    public static readonly DiagnosticDescriptor HostFailureThrow = Create(
        "RSM1024",
        "A command must not throw an exception that signals a host failure",
        "'{0}' signals a failure of the host, such as a full disk, so every replica that executes this command halts; "
        + "throw CommandRejectedException instead ({1})",
        DiagnosticSeverity.Warning);

    public static readonly DiagnosticDescriptor OutsideObject = Create(
        "RSM1025",
        "A command must not depend on objects outside the state",
        "'{0}' isn't part of the state, and {2}, so it can differ between replicas; "
        + "pass the value that the command needs as an argument ({1})",
        DiagnosticSeverity.Warning);

    public static readonly DiagnosticDescriptor DerivedObject = Create(
        "RSM1026",
        "An object in the state must have its declared type",
        "'{0}' is stored where the state declares {2} ({1})",
        DiagnosticSeverity.Warning);

    /// <summary>All rules, by id.</summary>
    public static readonly ImmutableArray<DiagnosticDescriptor> All =
    [
        WallClock, Randomness, Threading, Environment, InputOutput, MutableStatic, HashCode, UnorderedEnumeration, CultureComparison,
        CultureFormat, InexactMath, TimeZone, Reflection, AmbientContext, UnsafeMemory, InjectedService, BroadCatch, PlatformBranch,
        LostComparer, AliasedState, BannedByProject, HiddenCollection, ChangedElement, HostFailureThrow, OutsideObject, DerivedObject,
    ];

    private static readonly Dictionary<string, DiagnosticDescriptor> Ids = All.ToDictionary(static rule => rule.Id);

    public static DiagnosticDescriptor ById(string id) => Ids[id];

    // Hazards in methods that a command calls are known only after all bodies were read, hence the tag.
    private static DiagnosticDescriptor Create(
        string id, string title, string message, DiagnosticSeverity severity = DiagnosticSeverity.Error) =>
        new(
            id,
            title,
            message,
            "ReplicatedState.Determinism",
            severity,
            isEnabledByDefault: true,
            helpLinkUri: HelpLinks.Base + id + ".md",
            customTags: WellKnownDiagnosticTags.CompilationEnd);
}
