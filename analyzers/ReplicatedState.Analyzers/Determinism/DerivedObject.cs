using System;
using System.Collections.Generic;
using System.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Operations;
using ReplicatedState.Generators.Parsing;

namespace ReplicatedState.Analyzers.Determinism;

/// <summary>Finds objects of a derived class that are stored where the state declares its base class, which no snapshot allows.</summary>
internal static class DerivedObject
{
    private static readonly HashSet<string> Adding = new(StringComparer.Ordinal)
    {
        "Add", "AddFirst", "AddLast", "Enqueue", "Insert", "Push", "SetItem", "TryAdd",
    };

    public static void Inspect(IOperation operation, Body body, BodyFacts facts)
    {
        if (operation is IConversionOperation
            {
                Type: INamedTypeSymbol { TypeKind: TypeKind.Class, IsAbstract: false, SpecialType: SpecialType.None } declared,
                Operand.Type: INamedTypeSymbol { TypeKind: TypeKind.Class } actual,
                Conversion: { IsReference: true, IsImplicit: true, IsIdentity: false },
            }
            && body.Source is { } source
            && IsStored(operation, source)
            && source.IsNestedState(declared))
            facts.Add(DeterminismRules.DerivedObject, operation.Syntax, actual.ToShortName(), declared.ToShortName());
    }

    private static bool IsStored(IOperation value, SourceValues source) => value.Parent switch
    {
        null => false,
        IConversionOperation { IsImplicit: true } or IConditionalOperation or ICoalesceOperation => IsStored(value.Parent, source),
        IArgumentOperation { Parent: IInvocationOperation call } => Adding.Contains(call.TargetMethod.Name)
            && IsOfCollection(call.TargetMethod)
            && !IsLocal(call.Instance),
        ISimpleAssignmentOperation { Target: IPropertyReferenceOperation { Property.IsIndexer: true } element } =>
            IsOfCollection(element.Property) && !IsLocal(element.Instance),
        var parent => StoredValue.Of(parent).Member is { } member
            && (member.HasAttribute(KnownNames.StateAttribute) || source.IsNestedState(member)),
    };

    /// <summary>A collection that the method itself declares may only help to compute something.</summary>
    private static bool IsLocal(IOperation? collection) => collection is IInstanceReferenceOperation
        || (collection is ILocalReferenceOperation { Local.DeclaringSyntaxReferences: var declarations }
            && declarations.Any(static reference => reference.GetSyntax() is VariableDeclaratorSyntax));

    private static bool IsOfCollection(ISymbol member) =>
        member.ContainingNamespace.ToDisplayString().StartsWith("System.Collections.", StringComparison.Ordinal);
}
