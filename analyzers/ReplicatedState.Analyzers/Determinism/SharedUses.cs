using System;
using System.Collections.Generic;
using System.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;
using ReplicatedState.Generators.Parsing;

namespace ReplicatedState.Analyzers.Determinism;

/// <summary>
/// Uses of objects for which one object in two places differs from two equal objects: code changes the object, or compares references.
/// </summary>
internal sealed class SharedUses
{
    private static readonly HashSet<string> Comparing = new(StringComparer.Ordinal)
    {
        "Contains", "ContainsKey", "ContainsValue", "Distinct", "Equals", "Except", "IndexOf", "Intersect", "LastIndexOf",
        "ReferenceEquals", "Remove", "SequenceEqual", "Union",
    };

    /// <summary>Members that are changed, or whose value is, after the object was created.</summary>
    private readonly HashSet<ISymbol> _changed = new(SymbolEqualityComparer.Default);

    /// <summary>Members whose collection is changed in place.</summary>
    private readonly HashSet<ISymbol> _filled = new(SymbolEqualityComparer.Default);

    /// <summary>State members with a collection as an element that is changed in place.</summary>
    private readonly HashSet<ISymbol> _changedBelow = new(SymbolEqualityComparer.Default);

    /// <summary>Types of collections that are changed at a place which can't be determined.</summary>
    private readonly HashSet<ISymbol> _changedTypes = new(SymbolEqualityComparer.Default);

    /// <summary>Classes without equality whose objects are compared.</summary>
    private readonly HashSet<ISymbol> _compared = new(SymbolEqualityComparer.Default);

    /// <summary>State members from which something is removed.</summary>
    public HashSet<ISymbol> RemovedFrom { get; } = new(SymbolEqualityComparer.Default);

    public void UnionWith(SharedUses other)
    {
        _changed.UnionWith(other._changed);
        _filled.UnionWith(other._filled);
        _changedBelow.UnionWith(other._changedBelow);
        _changedTypes.UnionWith(other._changedTypes);
        _compared.UnionWith(other._compared);
    }

    public void Inspect(IOperation operation, Body body)
    {
        switch (operation)
        {
            case IFieldReferenceOperation or IPropertyReferenceOperation { Property.IsIndexer: false } when StateWrites.IsTarget(operation):
                ISymbol member = ((IMemberReferenceOperation)operation).Member;
                if (member.HasAttribute(KnownNames.StateAttribute))
                    RemovedFrom.Add(member);
                else if (!member.IsStatic
                    && operation.Parent?.Parent is not IObjectOrCollectionInitializerOperation
                    && !IsOwnConstructor(body.Owner, member))
                    _changed.Add(member.OriginalDefinition);
                break;
            case IPropertyReferenceOperation { Instance: { } instance } indexer when StateWrites.IsTarget(operation):
                Change(instance, body);
                CompareKeys(instance.Type, indexer.Arguments.FirstOrDefault()?.Value, instance, body);
                break;
            case IPropertyReferenceOperation { Property.IsIndexer: true, Instance: { } instance } indexer:
                CompareKeys(instance.Type, indexer.Arguments.FirstOrDefault()?.Value, instance, body);
                break;
            case IArrayElementReferenceOperation element when StateWrites.IsTarget(operation):
                Change(element.ArrayReference, body);
                break;
            case IImplicitIndexerReferenceOperation element when StateWrites.IsTarget(operation):
                Change(element.Instance, body);
                break;
            case IInvocationOperation call:
                Inspect(call, body);
                break;
            case IBinaryOperation
            {
                OperatorKind: BinaryOperatorKind.Equals or BinaryOperatorKind.NotEquals,
                OperatorMethod: null
            } comparison:
                Compare(comparison.LeftOperand, comparison.RightOperand, body);
                break;
        }
    }

    /// <summary>Whether it matters that two places hold the same object of a type.</summary>
    /// <param name="type">The type.</param>
    /// <param name="holders">The state members that hold the object, and the member of a record if that holds it.</param>
    public bool SharingMatters(ITypeSymbol type, IEnumerable<ISymbol> holders) =>
        IsMutableCollection(type)
            && (_changedTypes.Contains(type.OriginalDefinition)
                || holders.Any(holder => _changedBelow.Contains(holder) || _filled.Contains(holder)))
        || SharingMatters(type, new HashSet<ISymbol>(SymbolEqualityComparer.Default));

    /// <summary>Whether two objects of a class are compared by reference.</summary>
    public bool AreCompared(ITypeSymbol type) =>
        type is INamedTypeSymbol named && _compared.Any(compared => AreRelated((INamedTypeSymbol)compared, named));

    /// <summary>The instance fields and properties that make up the value of a type that isn't from the framework.</summary>
    public static IEnumerable<(ISymbol Symbol, ITypeSymbol Type)> MembersOf(ITypeSymbol? type)
    {
        for (; type is not null && !ObjectRoots.IsOfFramework(type); type = type.BaseType)
        {
            foreach (ISymbol member in type.GetMembers().Where(static member =>
                !member.IsStatic && !member.IsImplicitlyDeclared
                || member is IPropertySymbol { IsStatic: false, Name: not "EqualityContract" }))
            {
                if (member is IFieldSymbol field)
                    yield return (field, field.Type);
                else if (member is IPropertySymbol { IsIndexer: false, IsOverride: false } property)
                    yield return (property, property.Type);
            }
        }
    }

    private bool SharingMatters(ITypeSymbol type, HashSet<ISymbol> seen)
    {
        if (!seen.Add(type))
            return false;
        if (type is IArrayTypeSymbol array)
            return SharingMatters(array.ElementType, seen);
        if (type is not INamedTypeSymbol named || type.TypeKind is TypeKind.Enum or TypeKind.Delegate)
            return false;
        if (type.IsUnion)
            return type.UnionCaseTypes.Any(held => SharingMatters(held, seen));
        if (ObjectRoots.IsOfFramework(type))
            return named.TypeArguments.Any(argument => SharingMatters(argument, seen));
        return AreCompared(named)
            || _changed.Any(member => AreRelated(member.ContainingType, named))
            || MembersOf(named).Any(member => SharingMatters(member.Type, seen));
    }

    private void Inspect(IInvocationOperation call, Body body)
    {
        IMethodSymbol method = call.TargetMethod;
        if (StateWrites.IsMutator(call))
        {
            Change(call.Instance!, body);
            if (AliasedState.IsRemoval(method.Name) && ObjectRoots.Of(call.Instance, body).Member is { } member)
                RemovedFrom.Add(member);
        }

        if (!ObjectRoots.IsOfFramework(method))
            return;
        if (call.Instance is { } instance)
            CompareKeys(instance.Type, call.Arguments.FirstOrDefault()?.Value, instance, body);
        if (!Comparing.Contains(method.Name))
            return;
        IOperation? with = UnorderedSources.Source(call);
        foreach (IArgumentOperation argument in call.Arguments.Where(argument => argument.Value != with))
            Compare(argument.Value, with, body);
    }

    /// <summary>A hash table whose keys are objects of a class compares these with every key that it looks up.</summary>
    private void CompareKeys(ITypeSymbol? table, IOperation? key, IOperation instance, Body body)
    {
        if (key is not null && UnorderedSources.IsHashTable(table))
            Compare(key, instance, body);
    }

    /// <summary>
    /// Records classes whose objects are compared by reference. Objects from one state member are still found there after a restore.
    /// Objects from two members aren't, because a restore makes two objects of one.
    /// </summary>
    private void Compare(IOperation one, IOperation? other, Body body)
    {
        INamedTypeSymbol?[] types = [IdentityOf(one), .. SharedParts.IsCollection(one.Type)
            ? ((INamedTypeSymbol?)(Body.Unwrap(one)?.Type as INamedTypeSymbol))?.TypeArguments
                .Select(static type => type as INamedTypeSymbol)
                ?? []
            : []];
        foreach (INamedTypeSymbol type in types.OfType<INamedTypeSymbol>().Where(HasIdentity))
        {
            if (other?.ConstantValue is { HasValue: true } || Body.Unwrap(other)?.ConstantValue is { HasValue: true })
                return;
            if (ObjectRoots.Of(one, body).Member is not { } member
                || !SymbolEqualityComparer.Default.Equals(member, ObjectRoots.Of(other, body).Member))
                _compared.Add(type.OriginalDefinition);
        }
    }

    private static INamedTypeSymbol? IdentityOf(IOperation value) =>
        Body.Unwrap(value) is { ConstantValue.HasValue: false, Type: INamedTypeSymbol type } ? type : null;

    /// <summary>Whether objects of a class are equal only to themselves.</summary>
    public static bool HasIdentity(INamedTypeSymbol type)
    {
        if (type is not { TypeKind: TypeKind.Class, IsRecord: false } || ObjectRoots.IsOfFramework(type))
            return false;
        for (INamedTypeSymbol? step = type; step is { SpecialType: not SpecialType.System_Object }; step = step.BaseType)
        {
            if (step.GetMembers("Equals").Any(static member => member is IMethodSymbol { IsOverride: true })
                || step.GetMembers("op_Equality").Length > 0)
                return false;
        }

        return !type.AllInterfaces.Any(static contract => contract.Name == "IEquatable");
    }

    /// <summary>Records the members or types whose content a change of a collection affects.</summary>
    private void Change(IOperation collection, Body body)
    {
        IOperation? holder = Body.Unwrap(collection);
        if (holder is IMemberReferenceOperation { Member: { IsStatic: false } member }
            && !member.HasAttribute(KnownNames.StateAttribute)
            && !ObjectRoots.IsOfFramework(member)
            && member is not IPropertySymbol { IsIndexer: true })
        {
            _changed.Add(member.OriginalDefinition);
            _filled.Add(member.OriginalDefinition);
            return;
        }

        ObjectRoot root = ObjectRoots.Of(holder, body);
        if (root.Member is not null)
        {
            if (root.Levels > 0)
                _changedBelow.Add(root.Member);
        }
        else if (root.Variable is IParameterSymbol && holder?.Type is { } type && !body.Owner.HasAttribute(KnownNames.CommandAttribute))
        {
            _changedTypes.Add(type.OriginalDefinition);
        }
    }

    private static bool IsMutableCollection(ITypeSymbol type) =>
        type is IArrayTypeSymbol
        || type.TypeKind == TypeKind.Class
            && type.ContainingNamespace?.ToDisplayString() is "System.Collections.Generic" or "System.Collections.ObjectModel"
        || type.TypeKind == TypeKind.Interface && type.Name is "IList" or "ICollection" or "ISet" or "IDictionary";

    private static bool IsOwnConstructor(ISymbol owner, ISymbol member) =>
        owner is IMethodSymbol { MethodKind: MethodKind.Constructor }
        && SymbolEqualityComparer.Default.Equals(owner.ContainingType, member.ContainingType);

    /// <summary>Whether an object of one type may also be one of the other.</summary>
    private static bool AreRelated(INamedTypeSymbol one, INamedTypeSymbol other) =>
        IsA(one.OriginalDefinition, other.OriginalDefinition) || IsA(other.OriginalDefinition, one.OriginalDefinition);

    private static bool IsA(INamedTypeSymbol type, INamedTypeSymbol wanted)
    {
        for (INamedTypeSymbol? step = type; step is not null; step = step.BaseType)
        {
            if (SymbolEqualityComparer.Default.Equals(step.OriginalDefinition, wanted))
                return true;
        }

        return type.AllInterfaces.Contains(wanted, SymbolEqualityComparer.Default);
    }
}
