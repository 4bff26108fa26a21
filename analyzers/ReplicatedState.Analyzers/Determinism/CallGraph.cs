using System.Collections.Generic;
using System.Linq;
using Microsoft.CodeAnalysis;
using ReplicatedState.Generators.Parsing;

namespace ReplicatedState.Analyzers.Determinism;

/// <summary>
/// All bodies of a compilation and their calls. A call of an interface method or a virtual method may reach every implementation in the
/// source.
/// </summary>
internal sealed class CallGraph(IReadOnlyDictionary<ISymbol, BodyFacts> bodies)
{
    private Dictionary<ISymbol, List<ISymbol>>? _implementations;

    /// <summary>Everything that the roots reach, nearest first. The search stops at bodies that weren't read.</summary>
    public IEnumerable<Reached> Reach(IEnumerable<ISymbol> roots)
    {
        var cameFrom = new Dictionary<ISymbol, ISymbol?>(SymbolEqualityComparer.Default);
        var queue = new Queue<ISymbol>();
        ISymbol[] declared = [.. roots];

        // What only a partial root, an implicit call or the static form of an extension member reaches is a warning, because released
        // programs with it have to keep compiling.
        List<(ISymbol Symbol, ISymbol? From)> uncertain = [.. declared.OfType<IMethodSymbol>()
            .Select(static root => root.PartialImplementationPart).OfType<ISymbol>().Select(AsRoot)];
        return [.. Search(declared.Select(AsRoot), isCertain: true), .. Search(uncertain, isCertain: false)];

        static (ISymbol, ISymbol?) AsRoot(ISymbol root) => (root, null);

        IEnumerable<Reached> Search(IEnumerable<(ISymbol Symbol, ISymbol? From)> first, bool isCertain)
        {
            foreach ((ISymbol symbol, ISymbol? from) in first)
                Visit(symbol, from);
            while (queue.Count > 0)
            {
                ISymbol symbol = queue.Dequeue();
                if (bodies.TryGetValue(symbol, out BodyFacts facts))
                {
                    yield return new Reached(symbol, facts, cameFrom, isCertain);
                    foreach (ISymbol call in facts.Calls)
                        Visit(call, symbol);
                    foreach (ISymbol call in facts.ImplicitCalls)
                        VisitAsUncertain(call, symbol);
                }
                else if (ExtensionBlocks.MemberBehind(symbol) is { } member)
                {
                    VisitAsUncertain(member, cameFrom[symbol]);
                }

                foreach (ISymbol implied in Implied(symbol))
                    Visit(implied, symbol);
                foreach (ISymbol call in ImplicitCalls.Of(symbol))
                    VisitAsUncertain(call, symbol);
            }

            void VisitAsUncertain(ISymbol symbol, ISymbol? from)
            {
                if (isCertain)
                    uncertain.Add((symbol, from));
                else
                    Visit(symbol, from);
            }
        }

        void Visit(ISymbol symbol, ISymbol? from)
        {
            if (cameFrom.ContainsKey(symbol))
                return;
            cameFrom.Add(symbol, from);
            queue.Enqueue(symbol);
        }
    }

    /// <summary>
    /// What runs without being named: for a constructor, the initializers and the base class's constructor; for a virtual method, its
    /// implementations.
    /// </summary>
    private IEnumerable<ISymbol> Implied(ISymbol symbol)
    {
        if (symbol is not IMethodSymbol method || ImplicitCalls.IsCopyConstructor(method))
            yield break;
        if (method.MethodKind == MethodKind.Constructor)
        {
            foreach (ISymbol member in method.ContainingType.GetMembers()
                .Where(static member => !member.IsStatic && member is IFieldSymbol or IPropertySymbol))
                yield return member;
            foreach (IMethodSymbol constructor in method.ContainingType.BaseType?.OriginalDefinition.InstanceConstructors
                .Where(static constructor => constructor.Parameters.IsEmpty)
                ?? [])
                yield return constructor;
        }
        else if (method.IsAbstract || method.IsVirtual || method.IsOverride)
        {
            _implementations ??= FindImplementations();
            if (_implementations.TryGetValue(method, out List<ISymbol> implementations))
            {
                foreach (ISymbol implementation in implementations)
                    yield return implementation;
            }
        }
    }

    private Dictionary<ISymbol, List<ISymbol>> FindImplementations()
    {
        var found = new Dictionary<ISymbol, List<ISymbol>>(SymbolEqualityComparer.Default);
        IMethodSymbol[] methods = [.. bodies.Keys.OfType<IMethodSymbol>()
            .OrderBy(static method => method.ToDisplayString(), System.StringComparer.Ordinal)];
        foreach (IMethodSymbol method in methods)
        {
            for (IMethodSymbol? overridden = method.OverriddenMethod; overridden is not null; overridden = overridden.OverriddenMethod)
                Add(overridden, method);
        }

        // The search is by type and not by method. Otherwise a class with many methods and a wide interface would need a look-up for every
        // pair of them.
        foreach (INamedTypeSymbol type in methods
            .Select(static method => method.ContainingType)
            .Distinct<INamedTypeSymbol>(SymbolEqualityComparer.Default))
        {
            foreach (INamedTypeSymbol contract in type.AllInterfaces
                .Where(static contract => contract.Locations.Any(static location => location.IsInSource)))
            {
                foreach (IMethodSymbol member in contract.GetMembers().OfType<IMethodSymbol>())
                {
                    if (type.FindImplementationForInterfaceMember(member) is IMethodSymbol method
                        && SymbolEqualityComparer.Default.Equals(method.ContainingType, type)
                        && bodies.ContainsKey(method))
                        Add(member, method);
                }
            }
        }

        return found;

        void Add(IMethodSymbol declared, IMethodSymbol implementation)
        {
            ISymbol key = declared.OriginalDefinition;
            if (!found.TryGetValue(key, out List<ISymbol> implementations))
                found.Add(key, implementations = []);
            implementations.Add(implementation);
        }
    }

    /// <summary>A chain of calls as text: <c>Bank.Transfer → Fees.Today</c>.</summary>
    public static string Describe(IEnumerable<ISymbol> chain) => string.Join(" → ", chain.Select(Name));

    private static string Name(ISymbol symbol) => symbol switch
    {
        IMethodSymbol { MethodKind: MethodKind.Constructor or MethodKind.StaticConstructor } =>
            $"constructor of {symbol.ContainingType.ToShortName()}",
        IMethodSymbol { AssociatedSymbol: { } property } => $"{symbol.ContainingType.ToShortName()}.{property.Name}",
        _ => $"{symbol.ContainingType.ToShortName()}.{symbol.Name}",
    };
}

/// <summary>A body that a root reaches.</summary>
internal readonly struct Reached(ISymbol body, BodyFacts facts, IReadOnlyDictionary<ISymbol, ISymbol?> cameFrom, bool isCertain)
{
    public ISymbol Body => body;

    public BodyFacts Facts => facts;

    /// <summary>Whether its hazards may be errors.</summary>
    public bool IsCertain => isCertain;

    /// <summary>The shortest chain of calls from a root.</summary>
    public IReadOnlyList<ISymbol> CallChain()
    {
        var chain = new List<ISymbol>();
        for (ISymbol? step = body; step is not null; step = cameFrom[step])
            chain.Add(step);
        chain.Reverse();
        return chain;
    }

    /// <summary>The diagnostic with the chain, which is built only here: chains may be long, and most bodies have no hazard.</summary>
    public Diagnostic ToDiagnostic(Hazard hazard) =>
        (isCertain ? hazard : hazard with { IsCertain = false }).ToDiagnostic(CallGraph.Describe(CallChain()));
}
