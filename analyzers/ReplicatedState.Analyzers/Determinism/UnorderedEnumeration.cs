using System;
using System.Collections.Generic;
using System.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Operations;
using ReplicatedState.Generators.Parsing;

namespace ReplicatedState.Analyzers.Determinism;

/// <summary>
/// Finds places where the order of a hash table affects a result. Counting, adding integers, searching for any or all, filling another hash
/// table, and sorting are independent of the order and aren't reported.
/// </summary>
internal static class UnorderedEnumeration
{
    private static readonly HashSet<string> OrderDependent = new(StringComparer.Ordinal)
    {
        "First", "FirstOrDefault", "Last", "LastOrDefault", "ElementAt", "ElementAtOrDefault", "Take", "TakeLast", "TakeWhile", "Skip",
        "SkipLast", "SkipWhile", "Aggregate", "AggregateBy", "Index", "Zip", "SequenceEqual", "MinBy", "MaxBy",
    };

    public static void Inspect(IForEachLoopOperation loop, Body body, BodyFacts facts)
    {
        if (UnorderedSources.IsUnordered(loop.Collection, body) && LoopOrder.Dependence(loop, body) is { } why)
            Report(loop.Collection.Syntax, why, facts);
    }

    public static void Inspect(IInvocationOperation call, Body body, BodyFacts facts)
    {
        IMethodSymbol method = call.TargetMethod;
        if (UnorderedSources.IsLinq(method))
        {
            if (UnorderedSources.Sequences(call).FirstOrDefault(sequence => UnorderedSources.IsUnordered(sequence, body)) is not { } source)
                return;
            if (OrderDependent.Contains(method.Name) || method.Name is "Select" or "SelectMany" or "Where" && IsNumbered(call))
                Report(source.Syntax, $"{method.Name} depends on the order", facts);
            else if (method.Name is "Sum" or "Average" && IsInexact(method))
                Report(UnorderedSources.Source(call)!.Syntax, "a sum of floating-point numbers depends on the order", facts);
            else if (method.Name is "OrderBy" or "OrderByDescending" && HasTies(call))
                Report(UnorderedSources.Source(call)!.Syntax, "elements with equal sort keys keep this order", facts);
            else if (method.Name is "ToArray" or "ToList")
                InspectCopy(call, body, facts);
        }
        else if (method.ContainingType?.SpecialType == SpecialType.System_String && method.Name is "Join" or "Concat"
            || method.Name == "AppendJoin"
            || method.ContainingType?.ToMetadataName() == "System.Random"
            || StateWrites.IsMutator(call) && !UnorderedSources.IsKeyed(call.Instance!.Type))
        {
            foreach (IArgumentOperation argument in call.Arguments
                .Where(argument => IsSequence(argument.Parameter?.Type) && UnorderedSources.IsUnordered(argument.Value, body)))
                Report(argument.Value.Syntax, $"{method.Name} keeps this order", facts);
        }
        else if (UnorderedSources.IsImmutableCopy(call))
        {
            InspectCopy(call, body, facts);
        }
        else
        {
            UnorderedAccess.Inspect(call, body, facts);
        }
    }

    public static void Inspect(IObjectCreationOperation creation, Body body, BodyFacts facts) => InspectCopy(creation, body, facts);

    public static void Inspect(ISpreadOperation spread, Body body, BodyFacts facts)
    {
        if (spread.Parent is ICollectionExpressionOperation collection)
            InspectCopy(collection, body, facts);
    }

    /// <summary>Checks whether a variable with a copy is assigned to the state.</summary>
    public static void Inspect(ISimpleAssignmentOperation assignment, Body body, BodyFacts facts)
    {
        if (Body.Unwrap(assignment.Value) is ILocalReferenceOperation value
            && !UnorderedSources.IsKeyed(value.Type)
            && assignment.Target is IMemberReferenceOperation
            && StateWrites.MemberOf(assignment.Target, body) is not null
            && UnorderedSources.IsUnordered(value, body))
            Report(value.Syntax, "the copy keeps this order", facts);
    }

    /// <summary>
    /// Checks a copy. A copy in a variable is checked where the variable is used; any other copy keeps the order permanently.
    /// </summary>
    private static void InspectCopy(IOperation copy, Body body, BodyFacts facts)
    {
        if (!UnorderedSources.IsCopy(copy, body))
            return;
        IOperation? user = copy.Parent;
        while (user is IConversionOperation or IParenthesizedOperation)
            user = user.Parent;
        switch (user)
        {
            case IVariableInitializerOperation or IForEachLoopOperation:
            case IArgumentOperation { Parent: IInvocationOperation call } when UnorderedSources.IsLinq(call.TargetMethod):
            case IPropertyReferenceOperation { Property.Name: "Count" or "Length" }:
                return;
            default:
                if (!body.Block.Syntax.FullSpan.IsEmpty && !IsQueryResult(body.Owner))
                    Report(copy.Syntax, "the copy keeps this order", facts);
                return;
        }
    }

    // The result of a query comes from one replica and isn't compared.
    private static bool IsQueryResult(ISymbol owner) => owner.HasAttribute(KnownNames.QueryAttribute);

    /// <summary>Whether the function of a LINQ method gets the index of each element too.</summary>
    private static bool IsNumbered(IInvocationOperation call) => (Body.Unwrap(
        call.Arguments.FirstOrDefault(static argument => argument.Parameter?.Ordinal == 1)?.Value) as IDelegateCreationOperation)?.Target
        is IAnonymousFunctionOperation { Symbol.Parameters.Length: 2 };

    private static bool IsSequence(ITypeSymbol? type) =>
        type is not null
        && type.SpecialType != SpecialType.System_String
        && type.AllInterfaces
            .Concat(type is INamedTypeSymbol self ? [self] : [])
            .Any(static item => item.OriginalDefinition.SpecialType == SpecialType.System_Collections_Generic_IEnumerable_T);

    private static bool IsInexact(IMethodSymbol method) => method.Name == "Sum"
        ? Underlying(method.ReturnType).SpecialType is SpecialType.System_Double or SpecialType.System_Single
        : method.Parameters.Any(static parameter =>
            parameter.Type is INamedTypeSymbol { TypeArguments.IsEmpty: false } sequence
            && Underlying(sequence.TypeArguments[sequence.TypeArguments.Length - 1]).SpecialType is SpecialType.System_Double
                or SpecialType.System_Single);

    private static ITypeSymbol Underlying(ITypeSymbol type) =>
        type is INamedTypeSymbol { OriginalDefinition.SpecialType: SpecialType.System_Nullable_T } nullable
            ? nullable.TypeArguments[0]
            : type;

    /// <summary>
    /// Whether a sort may leave elements in their previous order. Only the element itself, and properties with the name Key, Id or Name,
    /// are assumed to be unique.
    /// </summary>
    private static bool HasTies(IInvocationOperation order)
    {
        for (IInvocationOperation? sort = order; sort is not null; sort = Next(sort))
        {
            if (IsUniqueKey(sort))
                return false;
        }

        return true;
    }

    private static IInvocationOperation? Next(IOperation sort) =>
        sort.Parent is IArgumentOperation { Parent: IInvocationOperation { TargetMethod.Name: "ThenBy" or "ThenByDescending" } then }
            ? then
            : null;

    private static bool IsUniqueKey(IInvocationOperation sort)
    {
        IOperation? selector = sort.Arguments.FirstOrDefault(static argument => argument.Parameter?.Ordinal == 1)?.Value;
        IAnonymousFunctionOperation? lambda = (selector as IDelegateCreationOperation)?.Target as IAnonymousFunctionOperation;
        IOperation? key = Body.Unwrap((lambda?.Body.Operations.FirstOrDefault() as IReturnOperation)?.ReturnedValue);
        return key is IParameterReferenceOperation
            or IPropertyReferenceOperation { Property.Name: "Key" or "Id" or "Name", Instance: not null };
    }

    public static void Report(SyntaxNode place, string why, BodyFacts facts) =>
        facts.Add(DeterminismRules.UnorderedEnumeration, place, detail: why);
}
