using System.Collections.Generic;
using Microsoft.CodeAnalysis;

namespace ReplicatedState.Analyzers.Determinism;

/// <summary>
/// What one body of code does itself, and what it calls: a node of the call graph. Lambdas and local functions belong to the body that
/// contains them.
/// </summary>
internal sealed class BodyFacts
{
    private readonly HashSet<ISymbol> _known = new(SymbolEqualityComparer.Default);

    /// <summary>Its hazards, in the order of the source.</summary>
    public List<Hazard> Hazards { get; } = [];

    /// <summary>The methods, and the fields and properties with initializers, that it uses directly; in the order of the source.</summary>
    public List<ISymbol> Calls { get; } = [];

    /// <summary>The methods that the compiler calls for it, such as the <c>Dispose</c> of a <c>using</c>.</summary>
    public List<ISymbol> ImplicitCalls { get; } = [];

    /// <summary>The places where it writes state, each with the member.</summary>
    public List<StateWrite> Writes { get; } = [];

    /// <summary>The places where it changes a [Transient] member that concurrent queries may share.</summary>
    public List<StateWrite> CacheWrites { get; } = [];

    /// <summary>Hazards that exist only if other code does certain things.</summary>
    public List<PossibleHazard> PossibleHazards { get; } = [];

    /// <summary>The static objects that it stores in the state.</summary>
    public List<(Hazard Hazard, HeldType Stored)> StoredStatics { get; } = [];

    /// <summary>The objects of the state that it changes in place.</summary>
    public HashSet<HeldType> ChangedTypes { get; } = [];

    /// <summary>How it uses objects that may have other holders too.</summary>
    public SharedUses Uses { get; } = new();

    /// <summary>The places where it waits, in the order of the source.</summary>
    public List<Hazard> Waits { get; } = [];

    /// <summary>Members of the machine that aren't in the snapshot and whose values the body uses.</summary>
    public List<(ISymbol Member, SyntaxNode Place)> ReadMembers { get; } = [];

    /// <summary>Members of the machine that aren't in the snapshot and that the body sets.</summary>
    public List<ISymbol> AssignedMembers { get; } = [];

    public void AddCall(ISymbol target)
    {
        if (_known.Add(target))
            Calls.Add(target);
    }

    public void Add(DiagnosticDescriptor rule, SyntaxNode place, string? subject = null, string detail = "", bool isCertain = true) =>
        Hazards.Add(new Hazard(rule, place.GetLocation(), subject ?? Shorten(place), detail, isCertain));

    public void AddWait(DiagnosticDescriptor rule, SyntaxNode place, string? subject = null) =>
        Waits.Add(new Hazard(rule, place.GetLocation(), subject ?? Shorten(place), Detail: ""));

    /// <summary>Code as it is quoted in messages: its first line, shortened if it is long.</summary>
    public static string Shorten(SyntaxNode place)
    {
        string text = place.ToString();
        int line = text.IndexOf('\n');
        if (line >= 0)
            text = text.Substring(0, line).TrimEnd() + "…";
        return text.Length <= 60 ? text : text.Substring(0, 59) + "…";
    }
}

/// <summary>A write to a member of a machine.</summary>
internal readonly record struct StateWrite(ISymbol Member, Location Location);
