using Microsoft.CodeAnalysis;

namespace ReplicatedState.Analyzers.Correctness;

/// <summary>The rules for commands and queries that behave equally on all replicas but are wrong nevertheless.</summary>
internal static class CorrectnessRules
{
    public static readonly DiagnosticDescriptor QueryWrites = Create(
        "RSM2001",
        "A query must not change the state",
        "The query changes '{0}' only on the replica that answers it; make the query a command ({1})",
        DiagnosticSeverity.Error,
        WellKnownDiagnosticTags.CompilationEnd);

    public static readonly DiagnosticDescriptor ThrowAfterWrite = Create(
        "RSM2002",
        "A command must check before it writes",
        "'{0}' was changed before this throw, and the change stays although the caller is told that the command failed; "
        + "check first, then write");

    public static readonly DiagnosticDescriptor DirectCall = Create(
        "RSM2003",
        "A machine must be called through its client",
        "'{0}' is called on an object in this process: {1}; call it through {2}");

    public static readonly DiagnosticDescriptor NestedCall = Create(
        "RSM2004",
        "A machine must not call a replicated machine",
        "'{0}' calls a replicated machine from inside a machine, so the call is repeated on every replica and in every replay; "
        + "return the data, and let the caller of the command make the call ({1})",
        DiagnosticSeverity.Error,
        WellKnownDiagnosticTags.CompilationEnd);

    public static readonly DiagnosticDescriptor Callback = Create(
        "RSM2005",
        "A command must not store delegates or call stored ones",
        "'{0}' {2} a delegate that outlives the command, which no snapshot contains and every replica would call; "
        + "return a result or emit an event instead ({1})",
        DiagnosticSeverity.Warning,
        WellKnownDiagnosticTags.CompilationEnd);

    public static readonly DiagnosticDescriptor IgnoredCall = Create(
        "RSM2006",
        "A call of a client must be awaited",
        "'{0}' isn't awaited, so its result or exception is lost; await it, or store its task and await that later");

    public static readonly DiagnosticDescriptor OpenState = Create(
        "RSM2007",
        "State must be changed by commands only",
        "Other classes can assign '{0}', which would change the state on one replica only; "
        + "make the setter private, and change the value in a command");

    public static readonly DiagnosticDescriptor KeptContext = Create(
        "RSM2008",
        "A command must not store its context",
        "'{0}' stores a context that is valid only during this command; store the value that you need instead ({1})",
        DiagnosticSeverity.Warning,
        WellKnownDiagnosticTags.CompilationEnd);

    public static readonly DiagnosticDescriptor WaitingQuery = Create(
        "RSM2009",
        "A query that returns a sequence must not wait",
        "'{0}' waits, which fails the query with CommandFailedException, because the node reads all items at once; "
        + "return items of the state with foreach and yield return ({1})",
        DiagnosticSeverity.Error,
        WellKnownDiagnosticTags.CompilationEnd);

    public static readonly DiagnosticDescriptor RuntimeCodeGeneration = Create(
        "RSM2010",
        "A formatter must not generate code at run time",
        "'{0}' generates code at run time, which a native executable can't do; "
        + "write the members one by one, or use the resolver of the options that the formatter is given");

    public static readonly DiagnosticDescriptor CacheRace = Create(
        "RSM2011",
        "Concurrent queries must not fill a cache without synchronization",
        "The query changes '{0}' while other queries may use it; use a concurrent collection, lock the cache, "
        + "or turn ConcurrentQueries off ({1})",
        DiagnosticSeverity.Warning,
        WellKnownDiagnosticTags.CompilationEnd);

    private static DiagnosticDescriptor Create(
        string id, string title, string message, DiagnosticSeverity severity = DiagnosticSeverity.Warning, params string[] tags) =>
        new(
            id,
            title,
            message,
            "ReplicatedState.Correctness",
            severity,
            isEnabledByDefault: true,
            helpLinkUri: HelpLinks.Base + id + ".md",
            customTags: tags);
}
