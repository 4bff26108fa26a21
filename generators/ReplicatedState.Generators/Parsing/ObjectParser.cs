using System;
using System.Collections.Generic;
using System.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using ReplicatedState.Generators.Model;

namespace ReplicatedState.Generators.Parsing;

/// <summary>
/// Parses records, structs, plain classes and [MessagePackObject] types into their models, with the members that are encoded.
/// </summary>
/// <remarks>
/// A type is rejected if its encoding would lose a part of a value, because a snapshot would lose that part of the state.
/// </remarks>
internal static class ObjectParser
{
    /// <summary>Why no type of this kind can be encoded, or null.</summary>
    public static string? Refusal(INamedTypeSymbol type) => type switch
    {
        { TypeKind: TypeKind.Delegate } => "is a delegate: code can't be replicated",
        { TypeKind: TypeKind.Interface } => "is an interface that is neither a supported collection nor a [Union]",
        { IsAbstract: true } => "is abstract and has no [Union] that lists its derived types",
        { IsRefLikeType: true } => "is a ref struct",
        { SpecialType: SpecialType.System_Object } => "can be a value of any type; use a specific type",
        { SpecialType: SpecialType.System_IntPtr or SpecialType.System_UIntPtr } =>
            "has a size that depends on the processor; use long or ulong",
        _ when AsynchronousTypes.Contains(type) => "is asynchronous; use the type of its result",
        _ when ObjectMembers.IsKeyValuePair(type) => null,
        _ when IsFromFramework(type) => "is a framework type without a fixed encoding",
        _ when FrameworkBase(type) is { } parent =>
            $"derives from {parent.ToShortName()}, whose content would be lost; use a member of that type instead",
        _ when type.HasAttribute("System.Runtime.CompilerServices.InlineArrayAttribute") => "is an [InlineArray]; use an ordinary array",
        { TypeKind: TypeKind.Class or TypeKind.Struct } => null,
        _ => "is not a type that the generator can encode",
    };

    /// <summary>The model, or null and the reason.</summary>
    public static TypeModel? Parse(INamedTypeSymbol type, string name, string identifier, TypeParser types, out string? reason)
    {
        AttributeData? attribute = type.FindAttribute(KnownNames.MessagePackObject);
        bool isNamed = attribute is not null && ObjectMembers.HasNames(type, attribute, types.Compilation);
        var slots = isNamed ? ObjectMembers.ByName(type, types.Compilation, out reason)
            : attribute is not null ? ObjectMembers.ByNumber(type, types.Compilation, out reason)
            : ObjectMembers.ByDeclaration(type, types.Compilation, out reason);
        if (slots is null || Constructor(type, slots, types) is not { } constructor)
        {
            reason ??= IgnoredParameter(type) is { } ignored
                ? $"has the constructor parameter '{ignored}', whose member is ignored, so the decoder has no value for it; "
                    + "declare that member outside the constructor"
                : ParameterOfOtherType(type, slots) is { } other ? $"has the constructor parameter '{other}', whose type differs from that "
                    + "of the member with its name; give both the same type, or add a constructor without parameters"
                : "has no constructor whose parameters are all named after members";
            return null;
        }

        if ((HidingMembers.Refusal(slots) ?? UnsetRequiredMember(type, slots, constructor)) is { } refusal)
        {
            reason = refusal;
            return null;
        }

        if (!slots.Any(slot => slot is not null && !ObjectCreation.IsComputed(slot, types.Compilation))
            && UnencodedFields.Of(type, [], types.Compilation).FirstOrDefault() is { } lostField)
        {
            reason = $"has only members that aren't public in {type.ContainingAssembly.Name}, such as '{lostField}', "
                + "and would lose their values; make them public, or give the type a [MessagePackFormatter]";
            return null;
        }

        if (LostParameter(type, slots, constructor) is { } lost)
        {
            reason = $"has the primary constructor parameter '{lost}', whose value no member stores, so it would be lost; "
                + "store it in a public property";
            return null;
        }

        bool isCreatable = constructor.Parameters.IsEmpty
            && MemberParser.RunsInitializers(constructor)
            && !slots.Any(static slot => slot is IFieldSymbol { IsRequired: true } or IPropertySymbol { IsRequired: true });
        var members = new List<MemberModel>();
        foreach (ISymbol? slot in slots)
        {
            if (slot is null)
            {
                members.Add(new MemberModel("", default, "", MemberRole.Hole, -1, null));
                continue;
            }

            if (MemberParser.Parse(slot, constructor, types, out reason) is not { } member)
            {
                reason = $"has the member '{slot.Name}', which {reason}";
                return null;
            }

            if (!isCreatable && member is { HasInitializer: true, Initializer: null })
                member = WithRepeatedValue(member, slot, constructor, types.Compilation);
            members.Add(isNamed ? member with { Key = ObjectMembers.NameOf(slot) } : member);
        }

        int[] positions = [.. members.Where(static member => member.Role == MemberRole.Constructor).Select(static item => item.Position)];
        if (positions.Length != constructor.Parameters.Length)
        {
            reason = "has a constructor with parameters that are not encoded";
            return null;
        }

        if (positions.Distinct().Count() < positions.Length)
        {
            reason = "has constructor parameters that differ only in case; name each exactly as its member";
            return null;
        }

        if (type.AllInterfaces
            .Any(static implemented => implemented.ToMetadataName() == "MessagePack.IMessagePackSerializationCallbackReceiver"))
            types.Warn(
                type,
                "implements IMessagePackSerializationCallbackReceiver, whose methods are never called; "
                + "compute the values that they set in the getter of a property");
        if ((UnencodedFields.IsForeign(type, types.Compilation)
            ? ForeignTypeWarning.Of(type, slots, types.Compilation)
            : HiddenFields.PropertyOfIgnoredField(type, slots)
                ?? HiddenFields.ChangedIgnoredField(type)
                ?? HidingMembers.Lost(type, slots, types.Compilation)
                ?? PartialProperties.Lost(type, slots)
                ?? CapturedParameters.Lost(type, slots)
                ?? ForeignTypeWarning.OfBase(type, slots, types.Compilation))
            is { } warning)
            types.Warn(type, warning);
        CreationModel? creation = ObjectCreation.Parse(type, slots, members, constructor, types);
        if (!isNamed)
            RequireLeadingMembers(members);
        return new TypeModel
        {
            Shape = TypeShape.Object,
            TypeName = name,
            Identifier = identifier,
            IsReference = type.IsReferenceType,
            IsNamed = isNamed,
            IsOpen = type is { IsReferenceType: true, IsSealed: false },
            IsCreatable = isCreatable,
            ShortName = type.Name,
            Members = members.ToEquatableArray(),
            Creation = creation,
        };
    }

    /// <summary>Finds what replaces a member that JSON omits, where the generated code can't ask a new object.</summary>
    private static MemberModel WithRepeatedValue(MemberModel member, ISymbol slot, IMethodSymbol constructor, Compilation compilation) =>
        !new RepeatableValue(compilation).Holds(slot, constructor) ? member : member with
        {
            IsRepeatable = member.Role == MemberRole.Assignment,
            PortableInitializer = MemberInitializer.Of(slot) is { } initializer && !RepeatableValue.MayBeReplaced(slot, constructor)
                ? PortableValue.Of(initializer, compilation)
                : null,
        };

    private static string? ParameterOfOtherType(INamedTypeSymbol type, IReadOnlyList<ISymbol?>? slots) =>
        type.InstanceConstructors.SelectMany(static constructor => constructor.Parameters)
            .FirstOrDefault(parameter => slots?.Any(slot => slot is not null
                && !Matches(parameter, slot)
                && string.Equals(slot.Name, parameter.Name, System.StringComparison.OrdinalIgnoreCase)) == true)?.Name;

    private static string? IgnoredParameter(INamedTypeSymbol type) =>
        type.InstanceConstructors.SelectMany(static constructor => constructor.Parameters).Select(static parameter => parameter.Name)
            .FirstOrDefault(name => type.GetMembers().Any(member =>
                string.Equals(member.Name, name, System.StringComparison.OrdinalIgnoreCase)
                && (member.HasAttribute(KnownNames.IgnoreMember) || member.HasAttribute(KnownNames.IgnoreDataMember))));

    private static bool IsFromFramework(INamedTypeSymbol type)
    {
        INamespaceSymbol space = type.ContainingNamespace;
        while (space is { IsGlobalNamespace: false, ContainingNamespace.IsGlobalNamespace: false })
            space = space.ContainingNamespace;
        return space.Name is "System" or "Microsoft" && !type.HasAttribute(KnownNames.MessagePackObject)
            && !type.Locations.Any(static location => location.IsInSource);
    }

    private static INamedTypeSymbol? FrameworkBase(INamedTypeSymbol type)
    {
        for (INamedTypeSymbol? parent = type.BaseType; parent is { SpecialType: SpecialType.None }; parent = parent.BaseType)
        {
            if (IsFromFramework(parent))
                return parent;
        }

        return null;
    }

    /// <summary>C# lets nobody create the object without setting such a member.</summary>
    private static string? UnsetRequiredMember(INamedTypeSymbol type, IReadOnlyList<ISymbol?> slots, IMethodSymbol chosen)
    {
        if (chosen.HasAttribute(MemberParser.SetsRequiredMembers))
            return null;
        for (INamedTypeSymbol? declaring = type; declaring is not null; declaring = declaring.BaseType)
        {
            if (declaring.GetMembers().FirstOrDefault(member =>
                member is IFieldSymbol { IsRequired: true } or IPropertySymbol { IsRequired: true }
                && !slots.Any(slot => slot?.Name == member.Name)) is { } unset)
                return $"has the required member '{unset.Name}', which isn't encoded; remove 'required'";
        }

        return null;
    }

    /// <summary>
    /// A parameter of the primary constructor that no member carries. The whole type can use it like a field, and the other constructors
    /// don't restore it.
    /// </summary>
    private static string? LostParameter(INamedTypeSymbol type, IReadOnlyList<ISymbol?> slots, IMethodSymbol chosen)
    {
        if (chosen.HasAttribute(KnownNames.SerializationConstructor))
            return null;
        IMethodSymbol? primary = type.InstanceConstructors.FirstOrDefault(static constructor =>
            constructor.DeclaringSyntaxReferences.Any(static reference => reference.GetSyntax() is TypeDeclarationSyntax));
        return primary?.Parameters.FirstOrDefault(parameter => !slots.Any(slot => slot is not null && Matches(parameter, slot)))?.Name;
    }

    /// <summary>
    /// Members that are assigned after construction must be encoded after all others. One that isn't is set by the object initializer
    /// instead.
    /// </summary>
    private static void RequireLeadingMembers(List<MemberModel> members)
    {
        int last = members.FindLastIndex(static member => member.Role is MemberRole.Constructor or MemberRole.Initializer);
        for (int i = 0; i < last; i++)
        {
            if (members[i].Role == MemberRole.Assignment)
                members[i] = members[i] with { Role = MemberRole.Initializer };
        }
    }

    /// <summary>The constructor with [SerializationConstructor], or else the one with the most parameters.</summary>
    private static IMethodSymbol? Constructor(INamedTypeSymbol type, IReadOnlyList<ISymbol?> slots, TypeParser types)
    {
        var usable = type.InstanceConstructors
            .Where(constructor => types.Compilation.IsSymbolAccessibleWithin(constructor, types.Scope))
            .Where(constructor => constructor.Parameters
                .All(parameter => parameter.RefKind == RefKind.None && slots.Any(slot => slot is not null && Matches(parameter, slot))))
            .ToList();
        return usable.FirstOrDefault(static constructor => constructor.HasAttribute(KnownNames.SerializationConstructor))
            ?? usable.OrderByDescending(static constructor => constructor.Parameters.Length).FirstOrDefault();
    }

    /// <summary>Whether a constructor's parameter has the name of a member, in any case, and its type. The closest name wins.</summary>
    public static bool Matches(IParameterSymbol parameter, ISymbol slot) =>
        Distance(parameter, slot) is { } distance
        && (parameter.ContainingSymbol as IMethodSymbol)?.Parameters.Any(other => Distance(other, slot) < distance) != true;

    /// <summary>Of two parameters that differ in as many letters, the one that is another member's exact name is further.</summary>
    private static int? Distance(IParameterSymbol parameter, ISymbol slot) =>
        string.Equals(parameter.Name, slot.Name, StringComparison.OrdinalIgnoreCase)
        && SymbolEqualityComparer.Default.Equals(parameter.Type, slot is IFieldSymbol field ? field.Type : ((IPropertySymbol)slot).Type)
            ? (2 * parameter.Name.Where((letter, index) => letter != slot.Name[index]).Count())
                + (HasPublicMember(parameter.ContainingType, parameter.Name) ? 1 : 0)
            : null;

    private static bool HasPublicMember(INamedTypeSymbol? type, string name) => type is not null
        && (type.GetMembers(name).Any(static member => member.DeclaredAccessibility == Accessibility.Public)
            || HasPublicMember(type.BaseType, name));
}
