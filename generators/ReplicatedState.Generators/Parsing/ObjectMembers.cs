using System;
using System.Collections.Generic;
using System.Linq;
using Microsoft.CodeAnalysis;

namespace ReplicatedState.Generators.Parsing;

/// <summary>Which members of an object are encoded, and in which order.</summary>
internal static class ObjectMembers
{
    private const int KeyMax = 1023;

    /// <summary>
    /// The order without [MessagePackObject]: the positional members of a record, then the others as declared, base classes first.
    /// </summary>
    public static IReadOnlyList<ISymbol?>? ByDeclaration(INamedTypeSymbol type, Compilation compilation, out string? reason)
    {
        reason = null;
        if (IsKeyValuePair(type))
            return [type.GetMembers("Key").First(), type.GetMembers("Value").First()];
        var slots = new List<ISymbol?>();
        foreach (ISymbol member in Declared(type, compilation))
        {
            if (RefusalOf(member) is { } why)
            {
                reason = why;
                return null;
            }

            slots.Add(member);
        }

        // Without [MessagePackObject] the keys have no effect, but the same key on two members is always a mistake.
        if (slots
            .Where(static member => member is not IPropertySymbol { IsOverride: true })
            .Select(static member => member!.FindAttribute(KnownNames.Key)?.ConstructorArguments.FirstOrDefault().Value)
            .Where(static key => key is not null)
            .GroupBy(static key => key)
            .FirstOrDefault(static members => members.Count() > 1) is { } twice)
        {
            reason = $"has the key {twice.Key} twice";
            return null;
        }

        // Members of one class in different files have no order, and the order defines the encoding.
        if (!UnencodedFields.IsForeign(type, compilation)
            && slots
                .Where(member => PositionInPrimaryConstructor(type, member!) == int.MaxValue)
                .Where(member => !UnencodedFields.IsForeign(member!.ContainingType, compilation))
                .GroupBy(static member => member!.ContainingType, SymbolEqualityComparer.Default)
                .Any(static members =>
                    members.Select(static member => member!.Locations.FirstOrDefault()?.SourceTree).Distinct().Count() > 1))
        {
            reason = "declares its members in several files, so their order is undefined; number them with [MessagePackObject] and [Key]";
            return null;
        }

        return [.. slots.OrderBy(member => PositionInPrimaryConstructor(type, member!))];
    }

    /// <summary>The order with [MessagePackObject]: by the numbers of [Key]; null for a number that no member has.</summary>
    public static IReadOnlyList<ISymbol?>? ByNumber(INamedTypeSymbol type, Compilation compilation, out string? reason)
    {
        reason = null;
        var slots = new SortedDictionary<int, ISymbol>();
        foreach (ISymbol member in Declared(type, compilation))
        {
            if (member.FindAttribute(KnownNames.Key)?.ConstructorArguments.FirstOrDefault().Value is not (int key and >= 0 and <= KeyMax))
                reason = $"has the member '{member.Name}' without a [Key(0…{KeyMax})]; give it one, or [IgnoreMember]";
            else if (slots.ContainsKey(key))
                reason = $"has the key {key} twice";
            else
                slots.Add(key, member);
            if (reason is not null)
                return null;
        }

        return [.. Enumerable.Range(0, slots.Count == 0 ? 0 : slots.Keys.Last() + 1)
            .Select(key => slots.TryGetValue(key, out ISymbol? member) ? member : null)];
    }

    /// <summary>The order with [MessagePackObject] and names as keys: by name, so that the order of declarations has no effect.</summary>
    public static IReadOnlyList<ISymbol?>? ByName(INamedTypeSymbol type, Compilation compilation, out string? reason)
    {
        reason = null;
        var slots = new SortedDictionary<string, ISymbol>(StringComparer.Ordinal);
        foreach (ISymbol member in Declared(type, compilation))
        {
            string name = NameOf(member);
            if (member is not IEventSymbol && RefusalOf(member) is { } why)
                reason = why;
            else if (member.FindAttribute(KnownNames.Key)?.ConstructorArguments.FirstOrDefault().Value is int)
                reason = $"has the member '{member.Name}' with a number as key, and others with names; use one or the other";
            else if (slots.ContainsKey(name))
                reason = $"has the key '{name}' twice";
            else
                slots.Add(name, member);
            if (reason is not null)
                return null;
        }

        return [.. slots.Values];
    }

    /// <summary>Whether the keys of a [MessagePackObject] are names.</summary>
    public static bool HasNames(INamedTypeSymbol type, AttributeData attribute, Compilation compilation) =>
        attribute.ConstructorArguments.Any(static argument => argument.Value is true)
        || Declared(type, compilation)
            .Any(static member => member.FindAttribute(KnownNames.Key)?.ConstructorArguments.FirstOrDefault().Value is string);

    /// <summary>The key of a member in an object that is encoded by names.</summary>
    public static string NameOf(ISymbol member) =>
        member.FindAttribute(KnownNames.Key)?.ConstructorArguments.FirstOrDefault().Value as string ?? member.Name;

    /// <summary>Whether a type is KeyValuePair, the only framework type that is encoded by its members.</summary>
    public static bool IsKeyValuePair(INamedTypeSymbol type) =>
        type.OriginalDefinition.ToMetadataName() == "System.Collections.Generic.KeyValuePair`2";

    /// <summary>Every member that holds data, accessible or not: fields, and properties with a field of their own.</summary>
    private static IEnumerable<ISymbol> Declared(INamedTypeSymbol type, Compilation compilation)
    {
        IEnumerable<ISymbol> inherited = type.BaseType is { SpecialType: SpecialType.None } and { TypeKind: TypeKind.Class } parent
            ? Declared(parent, compilation)
            : [];
        bool isForeign = UnencodedFields.IsForeign(type, compilation);
        IEnumerable<ISymbol> own = type.GetMembers().Where(member =>
            HoldsData(member, isForeign)
            && !member.HasAttribute(KnownNames.IgnoreMember)
            && !member.HasAttribute(KnownNames.IgnoreDataMember));

        // For other projects, an editor sees the source and the compiler sees metadata, which lists fields first and lacks the private
        // members of classes. Both must give the same result.
        return inherited.Concat(isForeign
            ? own.Where(member =>
                type.IsValueType
                || member.DeclaredAccessibility != Accessibility.Private
                    && compilation.IsSymbolAccessibleWithin(member, compilation.Assembly, type))
                .OrderBy(static member => member is not IFieldSymbol)
            : own);
    }

    private static bool HoldsData(ISymbol member, bool isForeign) => member switch
    {
        { IsStatic: true } => false,
        // Metadata doesn't mark the field behind a struct's property as implicit, but its name shows it. The field behind a captured
        // parameter has another name, and no property that would carry its value.
        IFieldSymbol { AssociatedSymbol: null, IsImplicitlyDeclared: false } =>
            !member.Name.EndsWith(">k__BackingField", StringComparison.Ordinal),
        IPropertySymbol { IsIndexer: false } property => HasBackingField(property, isForeign) || property.HasAttribute(KnownNames.Key),
        IEventSymbol { IsAbstract: false, AddMethod.IsImplicitlyDeclared: true } =>
            !member.ContainingType.HasAttribute(KnownNames.MessagePackObject),
        _ => false,
    };

    /// <summary>
    /// In the machine's own project the field itself is visible. Metadata may lack it, so a property counts there if the compiler generated
    /// its accessors, or if it has both.
    /// </summary>
    private static bool HasBackingField(IPropertySymbol property, bool isForeign) =>
        !isForeign
            ? property.ContainingType.GetMembers()
                .OfType<IFieldSymbol>()
                .Any(field => SymbolEqualityComparer.Default.Equals(field.AssociatedSymbol, property))
            : property is { GetMethod: not null, SetMethod: not null }
                || (property is { GetMethod: { } getter, Name: not "EqualityContract" } && Accessors.IsAutomatic(getter));

    private static string? RefusalOf(ISymbol member) => member switch
    {
        IEventSymbol => $"has the event '{member.Name}', whose handlers would be lost",
        IFieldSymbol field when HiddenFields.PropertyOver(field) is { } property =>
            $"has the member '{field.Name}', which is private and would be lost; use the keyword 'field' in the accessors of "
            + $"'{property.Name}' instead, make it public, or mark it [IgnoreMember] if it can be computed again",
        { DeclaredAccessibility: not (Accessibility.Public or Accessibility.Internal or Accessibility.ProtectedOrInternal) } =>
            $"has the member '{member.Name}', which is {member.DeclaredAccessibility.ToString().ToLowerInvariant()} and would be lost; "
            + "make it public, or mark it [IgnoreMember] if it can be computed again",
        IPropertySymbol { GetMethod: null } => $"has the member '{member.Name}', which can't be read",
        _ => null,
    };

    /// <summary>The index of a record's positional member; <see cref="int.MaxValue"/> for any other.</summary>
    public static int PositionInPrimaryConstructor(INamedTypeSymbol type, ISymbol member)
    {
        if (!type.IsRecord)
            return int.MaxValue;
        IMethodSymbol? primary = type.InstanceConstructors
            .Where(constructor =>
                !(constructor.Parameters.Length == 1 && SymbolEqualityComparer.Default.Equals(constructor.Parameters[0].Type, type)))
            .OrderByDescending(static constructor => constructor.Parameters.Length)
            .FirstOrDefault();
        int position = primary?.Parameters.ToList().FindIndex(parameter => parameter.Name == member.Name) ?? -1;
        return position < 0 ? int.MaxValue : position;
    }
}
