using System;
using System.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;
using ReplicatedState.Generators.Model;
using ReplicatedState.Generators.Parsing;

namespace ReplicatedState.Analyzers.Determinism;

/// <summary>
/// Finds collections behind an interface that can't be restored: those that would get another type, for which no snapshot is written, and
/// those that can't be refilled.
/// </summary>
internal static class HiddenCollection
{
    private enum Kind
    {
        Unknown,
        Sequence,
        HashSet,
        SortedSet,
        Map,
        SortedMap,
        OrderedMap,
    }

    public static void Inspect(IOperation operation, Body body, BodyFacts facts)
    {
        (ISymbol? member, IOperation? value) = StoredValue.Of(operation);
        INamedTypeSymbol? declared = (member as IFieldSymbol)?.Type as INamedTypeSymbol
            ?? (member as IPropertySymbol)?.Type as INamedTypeSymbol;
        if (member is null || declared?.TypeKind != TypeKind.Interface || CollectionComparers.ModelOf(declared) is not { } model)
            return;
        bool isOfMachine = member.HasAttribute(KnownNames.StateAttribute);
        if (!isOfMachine && !IsKeptAsItIs(operation, member))
            return;
        foreach (IOperation held in ReplacedComparer.Branches(value))
        {
            if (KindOf(held.Type) != Kind.Unknown
                && (held.Type!.TypeKind != TypeKind.Interface || held is ICollectionExpressionOperation or IParameterReferenceOperation)
                && (isOfMachine ? Problem(held, member, declared, model, body) : NestedProblem(held, declared, model, body)) is { } problem
                && (isOfMachine || body.Source?.IsNestedState(member) == true))
                facts.Add(DeterminismRules.HiddenCollection, held.Syntax, member.Name, problem);
        }
    }

    /// <summary>A setter may copy the collection, and an object that is returned may only be a result.</summary>
    public static bool IsKeptAsItIs(IOperation storing, ISymbol member)
    {
        IOperation? statement = storing;
        while (statement is not (null or IReturnOperation or IExpressionStatementOperation))
            statement = statement.Parent;
        return statement is not IReturnOperation && !(storing is ISimpleAssignmentOperation && Accessors.HasLogicInSetter(member));
    }

    /// <summary>Within an object, a collection is never refilled: a restore creates it anew.</summary>
    private static string? NestedProblem(IOperation held, INamedTypeSymbol declared, CollectionModel model, Body body)
    {
        (string name, string made) = (NameOf(held, declared, model), Restored(declared, model));
        if (held.Type!.TypeKind == TypeKind.Interface || model.Concrete.EndsWith($".{held.Type.Name}", StringComparison.Ordinal))
            return null;
        if (model.Comparer != CollectionComparer.None || model.Refill == CollectionRefill.InPlace)
            return NoSnapshot(name, made);
        if (KindOf(declared) == Kind.Sequence
            && IsFixed(held.Type)
            && KindOf(held.Type) is Kind.HashSet or Kind.Map
            && (!held.Type.Name.StartsWith("ReadOnly", StringComparison.Ordinal) || UnorderedSources.IsUnordered(WrappedBy(held), body)))
            return $"gets {WithArticle(name)}, whose order can differ between processes, but is hashed in order, so replicas would differ";
        return IsSet(held.Type)
            && CollectionComparers.Of(held, body) is not (null or CollectionComparers.Default or "StringComparer.Ordinal")
            ? $"gets {WithArticle(name)} with a comparer, but a snapshot restores {WithArticle(made)}, which finds other elements"
            : null;
    }

    /// <summary>A read-only view has the order of the collection that it wraps.</summary>
    private static IOperation? WrappedBy(IOperation view) =>
        view is IInvocationOperation call
            ? (ObjectRoots.IsOfFramework(call.TargetMethod) ? UnorderedSources.Source(call) : null)
            : (view as IObjectCreationOperation)?.Arguments.FirstOrDefault()?.Value;

    private static string? Problem(IOperation held, ISymbol member, INamedTypeSymbol declared, CollectionModel model, Body body)
    {
        (string name, string made) = (NameOf(held, declared, model), Restored(declared, model));
        string? unordered = declared.Name == "ICollection" && held.Type!.Name == "HashSet"
            ? $"holds {WithArticle(name)}, whose order a restore can change, but is hashed in order, so equal replicas may seem to differ"
            : null;
        if (member is IFieldSymbol { IsReadOnly: true } or IPropertySymbol { SetMethod: null })
            return IsFixed(held.Type) ? $"holds {WithArticle(name)}, which a snapshot can't refill" : unordered;

        // The initial collection of a restored machine, if it can be cleared and refilled.
        ITypeSymbol? first = model.Refill != CollectionRefill.Never && StateParser.HasInitializer(member)
            ? body.Source?.InitialOf(member).Select(static value => Body.Unwrap(value.Value)?.Type).FirstOrDefault()
            : null;
        if (IsFixed(first) || KindOf(first) == Kind.Unknown)
            first = null;
        string restored = first is null or { TypeKind: TypeKind.Interface } ? made : first.ToShortName();
        if (name == restored)
            return unordered;
        bool isList = KindOf(declared) == Kind.Sequence;
        if (isList
            && !IsSet(first)
            && (!IsSet(held.Type)
                || model.Refill == CollectionRefill.IfWritable
                    && held.Type!.Name == "HashSet"
                    && CollectionComparers.Of(held, body) is null or CollectionComparers.Default))
            return null;
        return model.Refill == CollectionRefill.Never && model.Comparer == CollectionComparer.None ? null : NoSnapshot(name, restored);
    }

    private static string NoSnapshot(string name, string restored) =>
        $"gets {WithArticle(name)}, but a snapshot would restore {WithArticle(restored)}, so no snapshot is written";

    /// <summary>A collection that the compiler creates for an interface, or that comes from an argument, has the restored type.</summary>
    private static string NameOf(IOperation held, INamedTypeSymbol declared, CollectionModel model) =>
        held.Type!.TypeKind == TypeKind.Interface ? Restored(declared, model) : held.Type.ToShortName();

    /// <summary>The type that a snapshot creates if there is no collection to refill.</summary>
    private static string Restored(INamedTypeSymbol declared, CollectionModel model) =>
        model.Concrete.Substring(model.Concrete.LastIndexOf('.') + 1)
        + declared.ToShortName().Substring(declared.ToShortName().IndexOf('<'));

    private static string WithArticle(string name) => ("AEIOUaeiou".IndexOf(name[0]) >= 0 ? "an " : "a ") + name;

    private static bool IsSet(ITypeSymbol? type) => KindOf(type) is Kind.HashSet or Kind.SortedSet;

    private static bool IsFixed(ITypeSymbol? type) =>
        type is IArrayTypeSymbol || type is { Name: { } name, TypeKind: not TypeKind.Interface }
        && (name.StartsWith("Immutable", StringComparison.Ordinal)
            || name.StartsWith("Frozen", StringComparison.Ordinal)
            || name.StartsWith("ReadOnly", StringComparison.Ordinal));

    private static Kind KindOf(ITypeSymbol? type) => type switch
    {
        IArrayTypeSymbol { Rank: 1 } => Kind.Sequence,
        INamedTypeSymbol named
            when named.ContainingNamespace?.ToDisplayString().StartsWith("System.Collections.", StringComparison.Ordinal) == true =>
            named.Name switch
            {
                "List" or "LinkedList" or "Collection" or "ReadOnlyCollection" or "ImmutableArray" or "ImmutableList" or "IList"
                    or "ICollection" or "IReadOnlyList" or "IReadOnlyCollection" => Kind.Sequence,
                "HashSet" or "ImmutableHashSet" or "FrozenSet" or "ReadOnlySet" or "ISet" or "IReadOnlySet" => Kind.HashSet,
                "SortedSet" or "ImmutableSortedSet" => Kind.SortedSet,
                "Dictionary" or "ImmutableDictionary" or "FrozenDictionary" or "ReadOnlyDictionary" or "IDictionary"
                    or "IReadOnlyDictionary" => Kind.Map,
                "SortedDictionary" or "SortedList" or "ImmutableSortedDictionary" => Kind.SortedMap,
                "OrderedDictionary" => Kind.OrderedMap,
                _ => Kind.Unknown,
            },
        _ => Kind.Unknown,
    };
}
