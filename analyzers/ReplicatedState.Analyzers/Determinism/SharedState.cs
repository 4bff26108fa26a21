using System;
using System.Collections.Generic;
using System.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;
using ReplicatedState.Generators.Parsing;

namespace ReplicatedState.Analyzers.Determinism;

/// <summary>
/// Finds objects that are stored in two places of the state by a copy: of a list, of a record, or by LINQ. Whether that matters depends on
/// what all commands do with these objects, so they stay possible hazards until all bodies were read.
/// </summary>
internal static class SharedState
{
    public static void Inspect(Body body, BodyFacts facts)
    {
        if (body.Block is ISymbolInitializerOperation initializer && body.Owner.HasAttribute(KnownNames.StateAttribute))
        {
            foreach (SharedPart part in SharedParts.Of(initializer.Value, body))
                StaticState.InspectStored(part, body.Owner, body, facts);
        }

        if (ReplacedComparer.IsConstruction(body.Owner) && body.Owner is not IMethodSymbol)
            return;
        var before = new List<(Store Store, SharedPart Part)>();
        foreach (IOperation operation in body.Block.DescendantsAndSelf())
        {
            foreach (Store store in Stored(operation, body))
            {
                SharedPart[] parts = store.IsFill
                    ? [new SharedPart(store.Value.Type!, default, SharedExtent.Repeated, store.Value)]
                    : [.. store.IsSequence ? SharedParts.ElementsOf(store.Value, body) : SharedParts.Of(store.Value, body)];
                foreach (SharedPart part in parts)
                {
                    StaticState.InspectStored(part, store.Member, body, facts);
                    UnorderedEnumeration.InspectStored(part, body, facts);
                    if (part.Root.Static is null
                        && SharedPlaces(store, part, parts, before, body) is { } shared
                        && !facts.Hazards.Any(hazard =>
                            hazard.Rule == DeterminismRules.AliasedState && store.Value.Syntax.Span.Contains(hazard.Location.SourceSpan)))
                    {
                        facts.PossibleHazards.Add(new PossibleHazard(
                            new Hazard(
                                DeterminismRules.AliasedState,
                                store.Value.Syntax.GetLocation(),
                                BodyFacts.Shorten(store.Value.Syntax),
                                shared.Words),
                            part.Type,
                            [.. new[] { store.Member, shared.Other, part.Holder }.OfType<ISymbol>()],
                            shared.Other));
                    }
                }

                before.AddRange(parts.Select(part => (store, part)));
            }
        }
    }

    private static (string Words, ISymbol? Other)? SharedPlaces(
        Store store, SharedPart part, SharedPart[] all, List<(Store Store, SharedPart Part)> before, Body body)
    {
        if (part.Extent == SharedExtent.Repeated)
            return ($"'{store.Member.Name}' several times", null);
        if (part.Root.Member is { } source)
        {
            if (!SymbolEqualityComparer.Default.Equals(source, store.Member))
                return ($"'{store.Member.Name}' and in '{source.Name}'", source);
            return (part.Extent == SharedExtent.One || StateWrites.IsSlice(part.Source))
                && part.Root.Levels > 0
                && (store.Adds || AreOtherKeys(store.Operation, part.Source))
                ? ($"'{store.Member.Name}' twice", source)
                : null;
        }

        if (all.Count(other => other.Extent == SharedExtent.One && IsSame(other, part)) > 1)
            return ($"'{store.Member.Name}' twice", null);
        foreach ((Store stored, SharedPart other) in before)
        {
            if (SymbolEqualityComparer.Default.Equals(other.Root.Variable, part.Root.Variable)
                && Overlap(other, part)
                && !Alternatives.AreExclusive(stored.Operation, store.Operation)
                && !SymbolEqualityComparer.Default.Equals(stored.Member, store.Member))
                return ($"'{stored.Member.Name}' and '{store.Member.Name}'", null);
        }

        return null;
    }

    /// <summary>Whether two parts of one variable certainly have an object in common. Two selections of elements may have none.</summary>
    private static bool Overlap(SharedPart one, SharedPart other) => IsAll(one) || IsAll(other) || IsSame(one, other);

    private static bool IsAll(SharedPart part) =>
        part.Extent == SharedExtent.All || part.Extent == SharedExtent.One && part.Root.Levels == 0;

    private static bool IsSame(SharedPart one, SharedPart other) =>
        SymbolEqualityComparer.Default.Equals(one.Root.Variable, other.Root.Variable)
        && one.Extent == SharedExtent.One
        && other.Extent == SharedExtent.One
        && one.Source.Syntax.ToString() == other.Source.Syntax.ToString();

    /// <summary>
    /// Whether an element is stored under another key than its own, where both keys are given: <c>_teams[to] = _teams[from] with { … }</c>.
    /// </summary>
    private static bool AreOtherKeys(IOperation store, IOperation source) =>
        store is ISimpleAssignmentOperation { Target: IPropertyReferenceOperation { Arguments: { Length: 1 } target } }
        && Body.Unwrap(source) is IPropertyReferenceOperation { Arguments: { Length: 1 } from }
        && (Body.Unwrap(target[0].Value), Body.Unwrap(from[0].Value)) switch
        {
            (IParameterReferenceOperation one, IParameterReferenceOperation other) =>
                !SymbolEqualityComparer.Default.Equals(one.Parameter, other.Parameter),
            (ILiteralOperation one, ILiteralOperation other) => !Equals(one.ConstantValue.Value, other.ConstantValue.Value),
            _ => false,
        };

    /// <summary>The values that an operation stores in state members.</summary>
    private static IEnumerable<Store> Stored(IOperation operation, Body body)
    {
        switch (operation)
        {
            case ISimpleAssignmentOperation { Parent: not IObjectOrCollectionInitializerOperation } assignment
                when ObjectRoots.Of(assignment.Target, body).Member is { } member:
                yield return new Store(member, assignment.Value, assignment);
                break;
            case ICoalesceAssignmentOperation assignment when ObjectRoots.Of(assignment.Target, body).Member is { } member:
                yield return new Store(member, assignment.Value, assignment);
                break;
            case IInvocationOperation { Instance: { } instance } call
                when StateWrites.IsMutator(call) && ObjectRoots.Of(instance, body).Member is { } member:
                string name = call.TargetMethod.Name;
                if (AliasedState.IsRemoval(name) || name is "ExceptWith" or "IntersectWith" or "Reverse" or "Sort")
                    break;
                bool isSequence = name.EndsWith("Range", StringComparison.Ordinal) || name.EndsWith("With", StringComparison.Ordinal);
                foreach (IArgumentOperation argument in call.Arguments)
                    yield return new Store(member, argument.Value, call)
                    {
                        IsSequence = isSequence,
                        Adds = !isSequence && instance.Type?.Name is not "HashSet" and not "SortedSet"
                    };
                break;
            case IInvocationOperation { TargetMethod: { Name: "Fill", ContainingType.SpecialType: SpecialType.System_Array } } fill
                when ObjectRoots.Of(fill.Arguments[0].Value, body).Member is { } member
                    && fill.Arguments[1].Value is { Type.IsReferenceType: true, ConstantValue.HasValue: false } value:
                yield return new Store(member, value, fill) { IsFill = true };
                break;
        }

        // A dictionary also stores its keys.
        if (operation is IPropertyReferenceOperation { Property.IsIndexer: true, Instance: { } table } indexer
            && StateWrites.IsTarget(operation)
            && UnorderedSources.IsHashTable(table.Type)
            && ObjectRoots.Of(table, body).Member is { } keyed)
            yield return new Store(keyed, indexer.Arguments[0].Value, operation);
    }

    /// <summary>A value that is stored in the state.</summary>
    private readonly record struct Store(ISymbol Member, IOperation Value, IOperation Operation)
    {
        /// <summary>Whether the elements of the value are stored, and not the value itself.</summary>
        public bool IsSequence { get; init; }

        /// <summary>Whether the value is added, and replaces nothing.</summary>
        public bool Adds { get; init; }

        /// <summary>Whether the value is stored in every element of an array.</summary>
        public bool IsFill { get; init; }
    }
}

/// <summary>An object in two places of the state. That is a hazard only if commands change the object or compare it by reference.</summary>
/// <param name="Hazard">The hazard to report in that case.</param>
/// <param name="Type">The type of the object.</param>
/// <param name="Holders">The members that hold it.</param>
/// <param name="Source">
/// The state member that the object comes from, if any. If something is removed from that member, the object may have been moved.
/// </param>
internal sealed record PossibleHazard(Hazard Hazard, ITypeSymbol Type, ISymbol[] Holders, ISymbol? Source);
