using System;
using System.Collections.Generic;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;
using ReplicatedState.Generators.Model;
using ReplicatedState.Generators.Parsing;

namespace ReplicatedState.Analyzers.Determinism;

/// <summary>Finds objects of a derived class that are stored where the state declares its base class, which no snapshot keeps.</summary>
internal static class DerivedObject
{
    private static readonly HashSet<string> Adding = new(StringComparer.Ordinal)
    {
        "Add", "AddFirst", "AddLast", "Enqueue", "Insert", "Push", "SetItem", "TryAdd",
    };

    public static void Inspect(IOperation operation, Body body, BodyFacts facts)
    {
        if (operation is not IConversionOperation
            {
                Type: INamedTypeSymbol { TypeKind: TypeKind.Class, IsAbstract: false, SpecialType: SpecialType.None } declared,
                Operand.Type: INamedTypeSymbol { TypeKind: TypeKind.Class } actual,
                Conversion: { IsReference: true, IsImplicit: true, IsIdentity: false },
            }
            || body.Source is not { } source
            || !IsStored(operation, body))
            return;
        if (source.IsNestedState(declared))
            Report("so no snapshot is written; give both an abstract base class with [Union]");
        else if (IsOfCollection(declared) && !IsOfCollection(actual) && IsLostByRestore(operation.Parent!, declared))
            Report("so a snapshot restores it without its own behaviour and members; store the declared type");

        void Report(string consequence) =>
            facts.Add(DeterminismRules.DerivedObject, operation.Syntax, actual.ToShortName(), $"'{declared.ToShortName()}', {consequence}");
    }

    /// <summary>A restore puts the elements of a [State] member into the collection that a new machine has, if it can.</summary>
    private static bool IsLostByRestore(IOperation storing, INamedTypeSymbol declared)
    {
        if (storing is IConditionalOperation or ICoalesceOperation)
            return IsLostByRestore(storing.Parent!, declared);
        if (StoredValue.Of(storing).Member is not { } member || member is IPropertySymbol { IsIndexer: true })
            return true;
        return member.HasAttribute(KnownNames.StateAttribute)
            ? CollectionComparers.ModelOf(declared)?.Refill == CollectionRefill.Never
            : HiddenCollection.IsKeptAsItIs(storing, member);
    }

    private static bool IsStored(IOperation value, Body body) => value.Parent switch
    {
        null => false,
        IConditionalOperation or ICoalesceOperation => IsStored(value.Parent, body),
        IArgumentOperation { Parent: IInvocationOperation call } =>
            Adding.Contains(call.TargetMethod.Name) && IsOfCollection(call.TargetMethod) && IsInState(call.Instance, body),
        ISimpleAssignmentOperation { Target: IPropertyReferenceOperation { Property.IsIndexer: true } element } =>
            IsOfCollection(element.Property) && IsInState(element.Instance, body),
        var parent => StoredValue.Of(parent).Member is { } member && IsState(member, body),
    };

    private static bool IsInState(IOperation? collection, Body body) => Body.Unwrap(collection) switch
    {
        IPropertyReferenceOperation { Property.IsIndexer: true } element => IsInState(element.Instance, body),
        IMemberReferenceOperation reference => IsState(reference.Member, body),
        ILocalReferenceOperation local => (body.ValueOf(local.Local) ?? body.SourceOf(local.Local)) is { } origin
            && origin.Syntax.SpanStart < local.Syntax.SpanStart
            && !origin.Syntax.Span.Contains(local.Syntax.Span)
            && IsInState(origin, body),
        _ => false,
    };

    private static bool IsState(ISymbol member, Body body) =>
        member.HasAttribute(KnownNames.StateAttribute) || body.Source!.IsNestedState(member);

    private static bool IsOfCollection(ISymbol member) =>
        member.ContainingNamespace.ToDisplayString().StartsWith("System.Collections.", StringComparison.Ordinal);
}
