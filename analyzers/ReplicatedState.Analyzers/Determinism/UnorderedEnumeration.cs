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
        "SkipLast", "SkipWhile", "Aggregate", "AggregateBy", "Index", "Zip", "SequenceEqual",
    };

    public static void Inspect(IOperation operation, Body body, BodyFacts facts)
    {
        switch (operation)
        {
            case IForEachLoopOperation loop:
                if (UnorderedSources.IsUnordered(loop.Collection, body) && LoopOrder.Dependence(loop, body) is { } why)
                    Report(loop.Collection.Syntax, why, facts);
                break;
            case IInvocationOperation call:
                InspectCall(call, body, facts);
                break;
            case IObjectCreationOperation or ICollectionExpressionOperation:
                InspectCopy(operation, body, facts);
                break;
            case IPropertyReferenceOperation property:
                UnorderedAccess.Inspect(property, property.Instance, property.Arguments.FirstOrDefault()?.Value, body, facts);
                bool isOnlySet = property.Parent is ISimpleAssignmentOperation set && set.Target == property;
                UnorderedArguments.InspectReceiver(
                    property.Instance, isOnlySet ? property.Property.SetMethod : property.Property.GetMethod, body, facts);
                break;
            case IArrayElementReferenceOperation element:
                UnorderedAccess.Inspect(element, element.ArrayReference, element.Indices.FirstOrDefault(), body, facts);
                break;
            case IImplicitIndexerReferenceOperation element:
                UnorderedAccess.Inspect(element, element.Instance, element.Argument, body, facts);
                break;
            case IIsPatternOperation { Pattern: IListPatternOperation } match:
                UnorderedAccess.Inspect(match, body, facts);
                break;
            case ISimpleAssignmentOperation assignment:
                InspectAssignment(assignment, body, facts);
                break;
        }
    }

    /// <summary>Checks a part of a value that is stored in the state, for a variable with a copy.</summary>
    public static void InspectStored(SharedPart part, Body body, BodyFacts facts)
    {
        if (part is { Extent: SharedExtent.One, Source: ILocalReferenceOperation variable }
            && body.ValueOf(variable.Local) is { } value
            && UnorderedSources.IsCopy(value, body)
            && !body.IsSorted(variable.Local)
            && !facts.Hazards.Exists(hazard => hazard.Location == variable.Syntax.GetLocation()))
            Report(variable.Syntax, "the copy keeps this order", facts);
    }

    private static void InspectCall(IInvocationOperation call, Body body, BodyFacts facts)
    {
        IMethodSymbol method = call.TargetMethod;
        if (UnorderedSources.IsLinq(method))
        {
            if (UnorderedSources.Sequences(call).FirstOrDefault(sequence => UnorderedSources.IsUnordered(sequence, body)) is not { } source)
                return;
            if (OrderDependent.Contains(method.Name)
                || method.Name is "MinBy" or "MaxBy" && !IsUniqueKey(call)
                || method.Name is "Select" or "SelectMany" or "Where" && IsNumbered(call))
                Report(source.Syntax, $"{method.Name} depends on the order", facts);
            else if (method.Name is "Sum" or "Average" && IsInexact(method))
                Report(UnorderedSources.Source(call)!.Syntax, "a sum of floating-point numbers depends on the order", facts);
            else if (method.Name is "OrderBy" or "OrderByDescending" && HasTies(call) && !HasCallersKey(call, body))
                Report(UnorderedSources.Source(call)!.Syntax, "elements with equal sort keys keep this order", facts);
            else if (call.Arguments.Skip(1).Select(FunctionOf).Any(static function => function is not null && Draws(function)))
                Report(source.Syntax, $"the function of {method.Name} takes another value from the context for each element", facts);
            else if (method.Name is "ToArray" or "ToList")
                InspectCopy(call, body, facts);
        }
        else if (method.Name == "Sort" && call.Arguments.Select(FunctionOf).LastOrDefault() is { } comparison)
        {
            if (Body.Unwrap(UnorderedSources.Source(call)) is ILocalReferenceOperation sorted
                && UnorderedSources.IsUnordered(body.ValueOf(sorted.Local), body)
                && !ComparesUniqueKeys(comparison))
                Report(sorted.Syntax, "the order of elements with equal sort keys depends on this one", facts);
        }
        else if (method.ContainingType?.SpecialType == SpecialType.System_String && method.Name is "Join" or "Concat"
            || method.Name == "AppendJoin"
            || method.ContainingType?.ToMetadataName() == "System.Random"
            || ExtendsImmutableList(call, body)
            || StateWrites.IsMutator(call) && !UnorderedSources.IsKeyed(call.Instance!.Type))
        {
            foreach (IArgumentOperation argument in call.Arguments
                .Where(argument => IsSequence(argument.Parameter?.Type) && UnorderedSources.IsUnordered(argument.Value, body)))
                Report(argument.Value.Syntax, $"{method.Name} keeps this order", facts);
        }
        else if (method.ContainingType?.Name == "JsonSerializer" && method.Name.StartsWith("Serialize", StringComparison.Ordinal))
        {
            foreach (IArgumentOperation argument in call.Arguments.Where(argument => UnorderedSources.IsUnordered(argument.Value, body)
                && !UnorderedSources.IsCopy(argument.Value, body)))
                Report(argument.Value.Syntax, "the JSON has this order", facts);
        }
        else if (UnorderedSources.IsImmutableCopy(call))
        {
            InspectCopy(call, body, facts);
        }
        else
        {
            UnorderedAccess.Inspect(call, body, facts);
            UnorderedArguments.Inspect(call, body, facts);
        }
    }

    /// <summary>A copy among the arguments is reported as a copy.</summary>
    private static bool ExtendsImmutableList(IInvocationOperation call, Body body) =>
        call.TargetMethod is { Name: "AddRange" or "InsertRange", ContainingType.Name: "ImmutableList" or "ImmutableArray" }
        && !IsSortedFully(call)
        && !call.Arguments.Any(argument => Body.Unwrap(argument.Value) is IInvocationOperation made && UnorderedSources.IsCopy(made, body));

    private static bool IsSortedFully(IOperation list) =>
        list.Parent is IInvocationOperation { TargetMethod.Name: "Sort", Arguments: { Length: <= 1 } arguments }
        && (FunctionOf(arguments.FirstOrDefault()) is not { } comparison || ComparesUniqueKeys(comparison));

    private static IAnonymousFunctionOperation? FunctionOf(IArgumentOperation? argument) =>
        (Body.Unwrap(argument?.Value) as IDelegateCreationOperation)?.Target as IAnonymousFunctionOperation;

    private static bool Draws(IAnonymousFunctionOperation function) => function.Descendants().Any(static operation => operation switch
    {
        IInvocationOperation call => call.TargetMethod.ContainingType?.ToMetadataName() == KnownNames.CommandContext,
        _ => operation is IPropertyReferenceOperation { Property: { Name: "Random", ContainingType.Name: "CommandContext" } },
    });

    /// <summary>Whether a comparison uses the elements as a whole, or a property that <see cref="HasTies"/> takes for unique.</summary>
    private static bool ComparesUniqueKeys(IAnonymousFunctionOperation comparison) =>
        comparison.Descendants().Any(operation => operation switch
        {
            IParameterReferenceOperation { Parent: not IMemberReferenceOperation } element =>
                SymbolEqualityComparer.Default.Equals(element.Parameter.ContainingSymbol, comparison.Symbol),
            _ => IsUniqueProperty(operation),
        });

    public static bool IsUniqueProperty(IOperation? key) =>
        key is IMemberReferenceOperation { Member.Name: "Key" or "Id" or "Name", Instance: not null };

    /// <summary>Checks whether a variable with a copy is assigned to the state.</summary>
    private static void InspectAssignment(ISimpleAssignmentOperation assignment, Body body, BodyFacts facts)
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
            case IArgumentOperation { Parent: IInvocationOperation merge } when IsMergeWithoutOrder(merge, body):
            case IPropertyReferenceOperation { Property.Name: "Count" or "Length" }:
                return;
            default:
                if (!body.Block.Syntax.FullSpan.IsEmpty && !IsQueryResult(body.Owner))
                    Report(copy.Syntax, "the copy keeps this order", facts);
                return;
        }
    }

    /// <summary>A set that a command makes counts as ordered, so it must not be filled in the order of a hash table.</summary>
    private static bool IsMergeWithoutOrder(IInvocationOperation merge, Body body) =>
        merge is { Instance: { } set, TargetMethod.Name: var name }
        && UnorderedSources.IsKeyed(set.Type)
        && name.EndsWith("With", StringComparison.Ordinal)
        && (name is "ExceptWith" or "IntersectWith"
            || UnorderedSources.IsSorted(set.Type)
            || UnorderedSources.IsUnordered(set, body)
            || StateWrites.MemberOf(set, body) is not null);

    // The result of a query comes from one replica and isn't compared.
    private static bool IsQueryResult(ISymbol owner) => owner.HasAttribute(KnownNames.QueryAttribute);

    /// <summary>Whether the function of a LINQ method gets the index of each element too.</summary>
    private static bool IsNumbered(IInvocationOperation call) =>
        FunctionOf(call.Arguments.FirstOrDefault(static argument => argument.Parameter?.Ordinal == 1)) is { Symbol.Parameters.Length: 2 };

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

    private static bool HasCallersKey(IInvocationOperation sort, Body body) =>
        body.CallDepth > 0 && sort.Arguments.Skip(1).Any(static argument => Body.Unwrap(argument.Value) is IParameterReferenceOperation);

    private static IInvocationOperation? Next(IOperation sort) =>
        sort.Parent is IArgumentOperation { Parent: IInvocationOperation { TargetMethod.Name: "ThenBy" or "ThenByDescending" } then }
            ? then
            : null;

    private static bool IsUniqueKey(IInvocationOperation sort)
    {
        IAnonymousFunctionOperation? lambda = FunctionOf(sort.Arguments.FirstOrDefault(static given => given.Parameter?.Ordinal == 1));
        IOperation? key = Body.Unwrap((lambda?.Body.Operations.FirstOrDefault() as IReturnOperation)?.ReturnedValue);
        bool takesOne = sort.TargetMethod.Name is "MinBy" or "MaxBy";
        return (key is ITupleOperation tuple ? tuple.Elements.Select(Body.Unwrap) : [key])
            .Any(part => IsElement(part) || (IsUniqueProperty(part) && (!takesOne || IsElement(HolderOf(part)))));

        bool IsElement(IOperation? value) => value is IParameterReferenceOperation given
            && SymbolEqualityComparer.Default.Equals(given.Parameter.ContainingSymbol, lambda!.Symbol);

        // The id of something that the element refers to may repeat.
        static IOperation? HolderOf(IOperation? member) => (member as IMemberReferenceOperation)?.Instance switch
        {
            IPropertyReferenceOperation { Property.Name: "Value" } pair => pair.Instance,
            var holder => holder,
        };
    }

    public static void Report(SyntaxNode place, string why, BodyFacts facts) =>
        facts.Add(DeterminismRules.UnorderedEnumeration, place, detail: why);
}
