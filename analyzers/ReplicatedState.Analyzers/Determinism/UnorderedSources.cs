using System;
using System.Collections.Generic;
using System.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;
using ReplicatedState.Generators.Parsing;

namespace ReplicatedState.Analyzers.Determinism;

/// <summary>Recognizes sequences whose order comes from a hash table.</summary>
internal static class UnorderedSources
{
    private static readonly HashSet<string> Types = new(StringComparer.Ordinal)
    {
        "System.Collections.Generic.Dictionary`2", "System.Collections.Generic.HashSet`1", "System.Collections.Hashtable",
        "System.Collections.Immutable.ImmutableDictionary`2", "System.Collections.Immutable.ImmutableHashSet`1",
        "System.Collections.Concurrent.ConcurrentDictionary`2", "System.Collections.Concurrent.ConcurrentBag`1",
        "System.Collections.Frozen.FrozenDictionary`2", "System.Collections.Frozen.FrozenSet`1",
    };

    /// <summary>LINQ methods whose result has an order that follows from that of the elements.</summary>
    private static readonly HashSet<string> OrderPreserving = new(StringComparer.Ordinal)
    {
        "Append", "AsEnumerable", "Cast", "Chunk", "Concat", "CountBy", "DefaultIfEmpty", "Distinct", "DistinctBy", "Except", "ExceptBy",
        "FullJoin", "GroupBy", "GroupJoin", "Index", "Intersect", "IntersectBy", "Join", "LeftJoin", "OfType", "Prepend", "Reverse",
        "RightJoin", "Select", "SelectMany", "ToArray", "ToList", "ToLookup", "Union", "UnionBy", "Where",
    };

    /// <summary>Whether the order of a sequence comes from a hash table.</summary>
    public static bool IsUnordered(IOperation? operation, Body body, int depth = 0)
    {
        operation = Body.Unwrap(operation);
        if (operation is null or IMemberReferenceOperation { Member: { Name: "Empty", IsStatic: true } }
            || operation is ICollectionExpressionOperation { Elements.IsEmpty: true } empty && !CollectionExpressions.Copied(empty).Any()
            || depth > 16)
            return false;
        if (operation is IParameterReferenceOperation { Parameter: { } parameter }
            && SymbolEqualityComparer.Default.Equals(parameter, body.UnorderedParameter))
            return !body.IsAssigned(parameter) && !body.IsSorted(parameter);
        if (IsHashTable(operation.Type))
            return EnumeratesByHashCode(operation.Type!) || HasOtherHistory(operation, body, depth);
        return operation switch
        {
            { Type.Name: "IGrouping" } when GroupsOf(operation, body) is { } groups => IsUnordered(groups, body, depth + 1),
            IConditionalOperation conditional =>
                IsUnordered(conditional.WhenTrue, body, depth + 1) || IsUnordered(conditional.WhenFalse, body, depth + 1),
            ICoalesceOperation coalesce => IsUnordered(coalesce.Value, body, depth + 1) || IsUnordered(coalesce.WhenNull, body, depth + 1),
            ILocalReferenceOperation local => !body.IsSorted(local.Local)
                && (IsUnordered(body.ValueOf(local.Local), body, depth + 1) || IsUnordered(body.CopiedInto(local.Local), body, depth + 1)),
            IPropertyReferenceOperation { Property.Name: "Keys" or "Values" or "Items", Instance: { } table } =>
                (IsHashTable(table.Type) || table.Type?.TypeKind == TypeKind.Interface) && IsUnordered(table, body, depth + 1),
            IMemberReferenceOperation { Type.TypeKind: TypeKind.Interface, Member: { } member }
                when member.HasAttribute(KnownNames.StateAttribute) =>
                body.Source?.InitialOf(member).Any(static initial => IsHashTable(Body.Unwrap(initial.Value)?.Type)) == true,
            IPropertyReferenceOperation { Property.Name: "UnorderedItems" } => true,
            IInvocationOperation call when IsLinq(call.TargetMethod) && OrderPreserving.Contains(call.TargetMethod.Name) =>
                Sequences(call).Concat(Flattened(call)).Any(sequence => IsUnordered(sequence, body, depth + 1)),
            IInvocationOperation call when IsImmutableCopy(call) => IsUnordered(Source(call), body, depth + 1),
            // Recursive helpers would multiply the paths, so a call counts for many steps.
            IInvocationOperation { Type.Name: "IEnumerable" or "IReadOnlyCollection" } call => Returns(call.TargetMethod),
            IPropertyReferenceOperation { Type.Name: "IEnumerable" or "IReadOnlyCollection", Property.GetMethod: { } getter } =>
                Returns(getter),
            IObjectCreationOperation { Arguments.Length: 1 } copy when IsOrderedCopy(copy.Type) =>
                IsUnordered(copy.Arguments[0].Value, body, depth + 1),
            ICollectionExpressionOperation collection when !IsSorted(collection.Type) =>
                CollectionExpressions.Copied(collection).Any(copied => IsUnordered(copied, body, depth + 1)),
            _ => false,
        };

        bool Returns(IMethodSymbol method) =>
            body.Source?.ReturnedBy(method).Any(returned => IsUnordered(returned.Value, returned.Body, depth + 6)) == true;
    }

    /// <summary>Whether a value is a variable's own sequence after steps that keep its order: <c>found = found.Where(…)</c>.</summary>
    public static bool KeepsOrderOf(ILocalSymbol local, IOperation? value) => Body.Unwrap(value) switch
    {
        IInvocationOperation call => IsLinq(call.TargetMethod)
            && OrderPreserving.Contains(call.TargetMethod.Name)
            && KeepsOrderOf(local, Source(call)),
        var other => other is ILocalReferenceOperation used && SymbolEqualityComparer.Default.Equals(used.Local, local),
    };

    /// <summary>The sequence of groups from which a loop or a function of LINQ takes one. Sorting the groups doesn't sort within.</summary>
    private static IOperation? GroupsOf(IOperation group, Body body)
    {
        IOperation? groups = group is ILocalReferenceOperation local ? body.SourceOf(local.Local) : null;
        for (IOperation? outer = group; outer is not null && group is IParameterReferenceOperation given; outer = outer.Parent)
        {
            if (outer is IAnonymousFunctionOperation { Parent.Parent.Parent: IInvocationOperation call } function
                && SymbolEqualityComparer.Default.Equals(function.Symbol, given.Parameter.ContainingSymbol)
                && IsLinq(call.TargetMethod))
                groups = Source(call);
        }

        while (Body.Unwrap(groups) is IInvocationOperation { TargetMethod.Name: not ("GroupBy" or "ToLookup") } step
            && IsLinq(step.TargetMethod))
            groups = Source(step);
        return groups;
    }

    /// <summary>
    /// Whether a Dictionary or HashSet may have had other insertions and removals on another replica. One that the body created, or that
    /// came as an argument, has the same history on all replicas, and so the same order. One in the state loses its history when a snapshot
    /// is restored.
    /// </summary>
    private static bool HasOtherHistory(IOperation operation, Body body, int depth)
    {
        switch (operation)
        {
            case IParameterReferenceOperation or IDefaultValueOperation or ILiteralOperation:
                return false;
            case ILocalReferenceOperation local when body.MatchOf(local.Local) is { } tested:
                return tested.IsPart || !IsHashTable(Body.Unwrap(tested.Value)?.Type)
                    ? ObjectRoots.Of(tested.Value, body).Member is not null
                    : IsUnordered(tested.Value, body, depth + 1);
            case ILocalReferenceOperation local:
                return body.ValueOf(local.Local) is { } value
                    ? IsUnordered(value, body, depth + 1)
                    : body.SourceOf(local.Local) is not null || IsRemovedValue(local.Local, body);
            case IObjectCreationOperation creation:
                return creation.Arguments.Any(argument => argument.Parameter?.Ordinal == 0 && IsUnordered(argument.Value, body, depth + 1));
            case ICollectionExpressionOperation collection:
                return CollectionExpressions.Copied(collection).Any(copied => IsUnordered(copied, body, depth + 1));
            case IPropertyReferenceOperation { Property.Name: "Keys" or "Values", Instance: { } table } when IsHashTable(table.Type):
                return IsUnordered(table, body, depth + 1);
            case IInvocationOperation call when IsLinq(call.TargetMethod):
                return IsUnordered(Source(call), body, depth + 1);
            case IConditionalOperation conditional:
                return IsUnordered(conditional.WhenTrue, body, depth + 1) || IsUnordered(conditional.WhenFalse, body, depth + 1);
            default:
                return true;
        }
    }

    /// <summary>On sorted dictionaries and interfaces, <c>Remove(key, out var value)</c> is an extension method.</summary>
    private static bool IsRemovedValue(ILocalSymbol local, Body body) => body.Block.Descendants().Any(operation =>
        operation is ILocalReferenceOperation
        {
            IsDeclaration: true,
            Parent.Parent.Parent: IInvocationOperation { TargetMethod: { Name: "Remove", ContainingType.Name: "CollectionExtensions" } }
        } declared
        && SymbolEqualityComparer.Default.Equals(declared.Local, local));

    /// <summary>Whether a hash table enumerates by hash code. Then even the same history gives another order in another process.</summary>
    private static bool EnumeratesByHashCode(ITypeSymbol type)
    {
        INamedTypeSymbol named = (INamedTypeSymbol)type.OriginalDefinition;
        return (named.ContainingType ?? named).Name is not "Dictionary" and not "HashSet";
    }

    /// <summary>Whether an operation copies an unordered sequence into a collection that keeps its order.</summary>
    public static bool IsCopy(IOperation operation, Body body) => Body.Unwrap(operation) switch
    {
        IInvocationOperation call when call.TargetMethod.Name is "ToArray" or "ToList" || IsImmutableCopy(call) => IsUnordered(call, body),
        IObjectCreationOperation creation => IsOrderedCopy(creation.Type) && IsUnordered(creation, body),
        ICollectionExpressionOperation collection =>
            !IsHashTable(collection.Type) && !IsSorted(collection.Type) && IsUnordered(collection, body),
        _ => false,
    };

    /// <summary>On an array, <c>Min</c> and <c>Max</c> are the methods for spans.</summary>
    public static bool IsLinq(IMethodSymbol method) => (method.ContainingType?.ToMetadataName(), method.Name)
        is ("System.Linq.Enumerable" or "System.Linq.ImmutableArrayExtensions", _) or ("System.MemoryExtensions", "Min" or "Max");

    /// <summary>
    /// The sequences whose order affects the result of a LINQ method. If the method combines or compares two, both are included.
    /// </summary>
    public static IEnumerable<IOperation?> Sequences(IInvocationOperation call) =>
        call.TargetMethod.Name is "Concat" or "FullJoin" or "SequenceEqual" or "Union" or "UnionBy" or "Zip"
            ? call.Arguments
                .Where(static argument => argument.Parameter?.Type.Name is "IEnumerable" or "ImmutableArray")
                .Select(static IOperation? (argument) => argument.Value)
            : [Source(call)];

    /// <summary>The sequences that the selector of SelectMany returns.</summary>
    private static IEnumerable<IOperation?> Flattened(IInvocationOperation call) =>
        call is { TargetMethod.Name: "SelectMany", Arguments.Length: > 1 }
            ? call.Arguments[1].Descendants().OfType<IAnonymousFunctionOperation>().Take(1)
                .SelectMany(static selector => selector.Body.Operations.OfType<IReturnOperation>())
                .Select(static returned => returned.ReturnedValue)
            : [];

    /// <summary>Whether a call copies a sequence into an immutable list, which keeps its order.</summary>
    public static bool IsImmutableCopy(IInvocationOperation call) =>
        call is
        {
            Instance: null,
            TargetMethod:
            {
                Name: "ToImmutableArray" or "ToImmutableList" or "CreateRange",
                ContainingType.Name: "ImmutableArray" or "ImmutableList" or "ImmutableQueue" or "ImmutableStack"
            }
        };

    /// <summary>The sequence on which a method operates.</summary>
    public static IOperation? Source(IInvocationOperation call) =>
        call.Instance ?? call.Arguments.FirstOrDefault(static argument => argument.Parameter?.Ordinal == 0)?.Value;

    public static bool IsHashTable(ITypeSymbol? type)
    {
        INamedTypeSymbol? named = (type as INamedTypeSymbol)?.OriginalDefinition;

        // The views Dictionary<,>.KeyCollection and ValueCollection are types nested in the hash table.
        return named is not null
            && (Types.Contains(named.ToMetadataName()) && named.ContainingType is null
                || named.ContainingType is { } outer && Types.Contains(outer.OriginalDefinition.ToMetadataName()));
    }

    /// <summary>Whether a collection places its elements by their keys, whatever the order in which they are added.</summary>
    public static bool IsKeyed(ITypeSymbol? type) => IsHashTable(type) || IsSorted(type) || type?.Name is "ISet" or "IDictionary";

    /// <summary>Whether a collection sorts its elements.</summary>
    public static bool IsSorted(ITypeSymbol? type) =>
        type?.Name is "SortedDictionary" or "SortedSet" or "SortedList" or "ImmutableSortedDictionary" or "ImmutableSortedSet";

    private static bool IsOrderedCopy(ITypeSymbol? type) =>
        type is INamedTypeSymbol { Name: "List" or "Queue" or "Stack" or "LinkedList" or "OrderedDictionary" or "ReadOnlyCollection" } named
        && named.ContainingNamespace.ToDisplayString().StartsWith("System.Collections", StringComparison.Ordinal);
}
