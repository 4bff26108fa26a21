using System.Collections.Generic;
using System.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Operations;
using ReplicatedState.Generators.Parsing;

namespace ReplicatedState.Analyzers.Determinism;

/// <summary>Finds text that is sorted by a culture, and the project's own comparisons, which a sort calls.</summary>
internal static class SortOrders
{
    public static void Inspect(IOperation operation, BodyFacts facts)
    {
        switch (operation)
        {
            case IObjectCreationOperation creation when !HasComparer(creation.Arguments):
                InspectKey(KeyOf(creation.Type), creation.Syntax, null, facts);
                break;
            case ICollectionExpressionOperation collection when KeyOf(collection.Type) is { } key
                && !HasComparer(CollectionExpressions.Arguments(collection)):
                InspectKey(key, collection.Syntax, collection.Type!.ToShortName(), facts);
                break;
            case IInvocationOperation call when KeyOf(call.TargetMethod) is { } key && !HasComparer(call.Arguments):
                InspectKey(key, Named(call), call.TargetMethod.Name, facts);
                break;
            case IFieldReferenceOperation { Field.Name: "Empty" } empty
                when empty.Parent is not IInvocationOperation { TargetMethod.Name: "WithComparer" or "WithComparers" }:
                InspectKey(KeyOf(empty.Type), empty.Syntax, null, facts);
                break;
            case IArgumentOperation argument when IsComparer(argument.Parameter?.Type):
                AddCalls(Body.Unwrap(argument.Value)?.Type, "Compare", facts);
                break;
        }
    }

    private static void InspectKey(ITypeSymbol? key, SyntaxNode place, string? subject, BodyFacts facts)
    {
        if (key is null)
            return;
        ITypeSymbol[] parts = [.. PartsOf(key)];
        if (parts.Any(static part => part.SpecialType == SpecialType.System_String))
            facts.Add(DeterminismRules.CultureComparison, place, subject);
        foreach (ITypeSymbol part in parts)
            AddCalls(part, "CompareTo", facts);
    }

    /// <summary>A tuple compares each element by its default comparer.</summary>
    private static IEnumerable<ITypeSymbol> PartsOf(ITypeSymbol key) =>
        key is INamedTypeSymbol { Name: "ValueTuple" or "Tuple" } tuple && ObjectRoots.IsOfFramework(tuple)
            ? tuple.TypeArguments.SelectMany(PartsOf)
            : [key];

    private static void AddCalls(ITypeSymbol? type, string name, BodyFacts facts)
    {
        if (type?.DeclaringSyntaxReferences.IsEmpty != false)
            return;
        ISymbol[] members = [.. type.AllInterfaces.Where(ObjectRoots.IsOfFramework).SelectMany(contract => contract.GetMembers(name))];
        // The framework prefers the generic interface.
        bool hasGeneric = members.Any(static member => member.ContainingType.IsGenericType);
        foreach (ISymbol member in members.Where(member => member.ContainingType.IsGenericType == hasGeneric))
        {
            if (type.FindImplementationForInterfaceMember(member) is { } implementation)
                facts.AddCall(implementation.OriginalDefinition);
        }
    }

    /// <summary>The type by which a collection is sorted; null if it isn't.</summary>
    private static ITypeSymbol? KeyOf(ITypeSymbol? type) =>
        type is not INamedTypeSymbol { TypeArguments.IsEmpty: false } named || !ObjectRoots.IsOfFramework(named) ? null
        : UnorderedSources.IsSorted(named) ? named.TypeArguments[0]
        : named.Name == "PriorityQueue" ? named.TypeArguments[1]
        : null;

    /// <summary>The type by which a method sorts; null if it doesn't.</summary>
    private static ITypeSymbol? KeyOf(IMethodSymbol method) =>
        (method.ContainingType?.OriginalDefinition.ToMetadataName(), method.Name) switch
        {
            ("System.Linq.Enumerable", "OrderBy" or "OrderByDescending" or "ThenBy" or "ThenByDescending" or "MinBy" or "MaxBy") =>
                method.TypeArguments.ElementAtOrDefault(1),
            ("System.Linq.Enumerable" or "System.MemoryExtensions", "Min" or "Max") => method.ReturnType,
            ("System.Collections.Generic.List`1" or "System.Collections.Immutable.ImmutableArray`1"
                or "System.Collections.Immutable.ImmutableList`1", "Sort" or "BinarySearch") => method.ContainingType!.TypeArguments[0],
            ("System.Collections.Immutable.ImmutableSortedDictionary" or "System.Collections.Immutable.ImmutableSortedSet", _)
                when method.Name != "CreateBuilder" && method.Parameters.FirstOrDefault()?.Type.Name != "Builder" =>
                KeyOf(method.ReturnType),
            ("System.Linq.Enumerable", "Order" or "OrderDescending")
                or ("System.Array", "Sort" or "BinarySearch")
                or ("System.MemoryExtensions", "Sort")
                or ("System.Collections.Immutable.ImmutableSortedDictionary", "CreateBuilder")
                or ("System.Collections.Immutable.ImmutableSortedSet", "CreateBuilder") =>
                method.TypeArguments.FirstOrDefault(),
            _ => null,
        };

    private static bool HasComparer(IEnumerable<IArgumentOperation> arguments) => arguments.Any(static argument =>
        IsComparer(argument.Parameter?.Type)
        || argument.Parameter?.OriginalDefinition.Type is { TypeKind: TypeKind.Delegate, Name: "Comparison" } or { Name: "TComparer" });

    private static bool IsComparer(ITypeSymbol? type) => type is { Name: "IComparer" } && ObjectRoots.IsOfFramework(type);

    /// <summary>The name of the called method, so that the diagnostic doesn't mark a whole chain of calls.</summary>
    private static SyntaxNode Named(IInvocationOperation invocation) =>
        invocation.Syntax is InvocationExpressionSyntax { Expression: MemberAccessExpressionSyntax access }
            ? access.Name
            : invocation.Syntax;
}
