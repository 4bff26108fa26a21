using System.Collections.Generic;
using System.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;
using ReplicatedState.Generators.Model;
using ReplicatedState.Generators.Parsing;

namespace ReplicatedState.Analyzers.Determinism;

/// <summary>
/// Determines the comparer by which a collection looks up or sorts its elements: the code that names it, "" for the default one, and null
/// if it can't be determined.
/// </summary>
internal static class CollectionComparers
{
    public const string Default = "";

    private const int DepthMax = 8;

    /// <summary>The comparer of a collection.</summary>
    public static string? Of(IOperation? collection, Body body, int depth = 0)
    {
        collection = Body.Unwrap(collection);
        if (collection is null || depth > DepthMax)
            return null;
        switch (collection)
        {
            case IObjectCreationOperation creation when KindOf(creation.Type) != CollectionComparer.None:
                return OfArguments(creation.Arguments, creation.Type, body, depth);
            case ICollectionExpressionOperation expression when KindOf(expression.Type) != CollectionComparer.None:
                return OfArguments(CollectionExpressions.Arguments(expression), expression.Type, body, depth);
            case IInvocationOperation call:
                return OfCall(call, body, depth);
            case IMemberReferenceOperation { Member: { Name: "Empty", IsStatic: true } }:
                return Default;
            case IMemberReferenceOperation { Member: { IsStatic: false } member } when member.HasAttribute(KnownNames.StateAttribute):
                return OfMember(member, body, depth + 1);
            case IParameterReferenceOperation { Parameter: { } parameter }
                when SymbolEqualityComparer.Default.Equals(parameter.ContainingSymbol, body.Owner)
                    && body.Owner.HasAttribute(KnownNames.CommandAttribute):
                // Calls contain no comparers. Sorted collections of strings are decoded with ordinal order.
                return KindOf(parameter.Type) == CollectionComparer.Order && IsText(parameter.Type) ? "StringComparer.Ordinal" : Default;
            case ILocalReferenceOperation local:
                return Of(body.ValueOf(local.Local), body, depth + 1);
            default:
                return null;
        }
    }

    /// <summary>The comparer of a member in a new machine; null if it has none, or if it can't be determined.</summary>
    public static string? OfMember(ISymbol member, Body body, int depth = 0) =>
        SingleDistinct((body.Source?.InitialOf(member) ?? []).Select(value => Of(value.Value, value.Body, depth + 1)));

    public static CollectionComparer KindOf(ITypeSymbol? type) => ModelOf(type)?.Comparer ?? CollectionComparer.None;

    /// <summary>The model by which snapshots treat a collection type; null for any other type.</summary>
    public static CollectionModel? ModelOf(ITypeSymbol? type) =>
        type is INamedTypeSymbol named
            && CollectionTypes.TryFind(named.OriginalDefinition.ToMetadataName(), out _, out CollectionModel model)
            ? model
            : null;

    private static string? OfCall(IInvocationOperation call, Body body, int depth)
    {
        IMethodSymbol method = call.TargetMethod;
        if (method.Locations.Any(static location => location.IsInSource))
            return SingleDistinct((body.Source?.ReturnedBy(method) ?? []).Select(returned => OfReturned(returned, call, body, depth)));
        if (call.Instance is { } instance)
        {
            if (method.Name is "WithComparer" or "WithComparers")
                return OfArguments(call.Arguments, method.ReturnType, body, depth);

            // Immutable collections and their builders pass their comparer on to what they return.
            return method.Name is "ToImmutable" or "ToBuilder"
                || SymbolEqualityComparer.Default.Equals(method.ReturnType.OriginalDefinition, instance.Type?.OriginalDefinition)
                ? Of(instance, body, depth + 1)
                : null;
        }

        if (call.Arguments.FirstOrDefault(static argument => argument.Parameter?.Ordinal == 0)
            is { Value.Type: { Name: "Builder" } } builder)
            return Of(builder.Value, body, depth + 1);
        return KindOf(method.ReturnType) != CollectionComparer.None || method.Name == "CreateBuilder"
            ? OfArguments(call.Arguments, method.ReturnType, body, depth)
            : null;
    }

    /// <summary>If a method returns its parameter, the comparer is that of the caller's argument.</summary>
    private static string? OfReturned(SourceValue returned, IInvocationOperation call, Body caller, int depth) =>
        Body.Unwrap(returned.Value) is IParameterReferenceOperation { Parameter: { } parameter }
            && SymbolEqualityComparer.Default.Equals(parameter.ContainingSymbol, returned.Body.Owner)
            ? Of(call.Arguments.FirstOrDefault(argument => argument.Parameter?.Ordinal == parameter.Ordinal)?.Value, caller, depth + 1)
            : Of(returned.Value, returned.Body, depth + 1);

    private static string? OfArguments(IEnumerable<IArgumentOperation> arguments, ITypeSymbol? made, Body body, int depth) =>
        arguments.FirstOrDefault(static argument => IsComparer(argument.Parameter?.Type))
            is { ArgumentKind: not ArgumentKind.DefaultValue } given
            ? Named(given.Value, made, body, depth)
            : Default;

    /// <summary>
    /// The code that names a comparer. For equality, the ordinal comparer of strings is the same as the default one. For order it isn't,
    /// because the default order of strings is that of a culture.
    /// </summary>
    private static string? Named(IOperation? comparer, ITypeSymbol? made, Body body, int depth)
    {
        comparer = Body.Unwrap(comparer);
        if (depth > DepthMax)
            return null;
        switch (comparer)
        {
            case IDefaultValueOperation or { ConstantValue: { HasValue: true, Value: null } }:
                return Default;
            case ILocalReferenceOperation local:
                return Named(body.ValueOf(local.Local), made, body, depth + 1);
            case IPropertyReferenceOperation
            {
                Property: { IsStatic: true, Name: "Default", ContainingType.Name: "EqualityComparer" or "Comparer" }
            }:
                return Default;
            case IPropertyReferenceOperation { Property: { Name: "Comparer" or "KeyComparer", IsStatic: false }, Instance: { } other }:
                return Of(other, body, depth + 1);
            case IMemberReferenceOperation { Member: { IsStatic: true } named } when ObjectRoots.IsOfFramework(named):
                return named is { Name: "Ordinal", ContainingType.Name: "StringComparer" } && KindOf(made) == CollectionComparer.Equality
                    ? Default
                    : $"{named.ContainingType.ToShortName()}.{named.Name}";
            case IMemberReferenceOperation { Member: { IsStatic: true } named }:
                return SingleDistinct(
                    (body.Source?.InitialOf(named) ?? []).Select(value => Named(value.Value, made, value.Body, depth + 1)));
            case IInvocationOperation
            {
                TargetMethod: { Name: "Create", ContainingType.Name: "StringComparer" or "Comparer" or "EqualityComparer" }
            } or IObjectCreationOperation:
                return string.Join(
                    " ", comparer.Syntax.ToString().Split([' ', '\t', '\r', '\n'], System.StringSplitOptions.RemoveEmptyEntries));
            default:
                return null;
        }
    }

    private static string? SingleDistinct(IEnumerable<string?> comparers)
    {
        string?[] distinct = [.. comparers.Distinct()];
        return distinct.Length == 1 ? distinct[0] : null;
    }

    /// <summary>Whether a collection compares strings.</summary>
    public static bool IsText(ITypeSymbol? type) =>
        type is INamedTypeSymbol { TypeArguments: { IsEmpty: false } arguments } named
        && arguments[named.Name == "PriorityQueue" ? 1 : 0].SpecialType == SpecialType.System_String;

    public static bool IsComparer(ITypeSymbol? type) =>
        type is { Name: "IComparer" or "IEqualityComparer", ContainingNamespace: { } space }
        && space.ToDisplayString() == "System.Collections.Generic";
}
