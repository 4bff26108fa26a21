using System.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using ReplicatedState.Generators.Model;

namespace ReplicatedState.Generators.Parsing;

/// <summary>Parses one encoded member of an object: how it is set, and what it holds if a message lacks it.</summary>
internal static class MemberParser
{
    public const string SetsRequiredMembers = "System.Diagnostics.CodeAnalysis.SetsRequiredMembersAttribute";

    public static MemberModel? Parse(ISymbol slot, IMethodSymbol constructor, TypeParser types, out string? reason)
    {
        ITypeSymbol type = slot is IFieldSymbol field ? field.Type : ((IPropertySymbol)slot).Type;
        if (!types.Compilation.IsSymbolAccessibleWithin((slot as IPropertySymbol)?.GetMethod ?? slot, types.Scope))
        {
            reason = "isn't accessible from the machine";
            return null;
        }

        if (slot.IsObsoleteAsError(types.Scope) && !HidingMembers.IsHidden(constructor.ContainingType, slot, types.Compilation))
        {
            reason = "is [Obsolete] as an error, so the generated code can't read it; make that a warning";
            return null;
        }

        if (types.Find(type, out reason, slot.FindAttribute(KnownNames.MessagePackFormatter)) is not { } use)
        {
            reason = $"is of type {type.ToShortName()}, which {reason}";
            return null;
        }

        IParameterSymbol? parameter = constructor.Parameters.FirstOrDefault(candidate => ObjectParser.Matches(candidate, slot));
        MemberRole? role = parameter is not null ? MemberRole.Constructor : RoleOf(slot, types);
        if (role is null)
        {
            reason = "can neither be set nor passed to the constructor, and would be lost; "
                + "give it a setter that the machine can access, or a constructor parameter of its name and type";
            return null;
        }

        bool isRequired = parameter is not null && slot is IFieldSymbol { IsRequired: true } or IPropertySymbol { IsRequired: true }
            && !constructor.HasAttribute(SetsRequiredMembers);
        ExpressionSyntax? initializer = parameter is null && RunsInitializers(constructor) ? MemberInitializer.Of(slot) : null;
        bool isFollowedByCode = constructor.Parameters.IsEmpty && MemberInitializer.IsFollowedByCode(constructor);
        string? text = initializer is null || isFollowedByCode ? null : MemberInitializer.TextOf(initializer);
        string? defaultValue = parameter is not null ? DefaultValue.Of(parameter, type)
            : IsOptional(slot) && initializer is null && !isFollowedByCode && (use.IsNullable || type.IsValueType) ? "default"
            : IsOptional(slot) ? text : null;
        bool isConstructed = parameter is null && initializer is null && IsOptional(slot)
            && ConstructedValue.IsSet(slot, constructor, out text);
        bool isSetFromArguments = role == MemberRole.Assignment && !constructor.Parameters.IsEmpty
            && MemberInitializer.AssignedByCode(slot, constructor).Any(value => initializer is not null || !ConstructedValue.IsNull(value));
        return new MemberModel(
            slot.Name, use, type.ToDeclaredName(), role.Value, parameter?.Ordinal ?? -1, defaultValue, IsRequired: isRequired)
        {
            HasInitializer = initializer is not null
                || isSetFromArguments
                || (isFollowedByCode && (use.IsNullable || MemberInitializer.AssignedByCode(slot, constructor).Any())),
            NullForgiving = parameter is { Type: { IsReferenceType: true, NullableAnnotation: NullableAnnotation.NotAnnotated } }
                && type.NullableAnnotation == NullableAnnotation.Annotated
                ? "!"
                : "",
            Initializer = isSetFromArguments ? null : text,
            IsSetByConstructor = isConstructed,
        };
    }

    /// <summary>
    /// Whether a new object may be created without the property, which can't be set afterwards. Properties of other assemblies don't count,
    /// because their initializers are unknown.
    /// </summary>
    private static bool IsOptional(ISymbol slot) =>
        slot is IPropertySymbol { IsRequired: false, SetMethod.IsInitOnly: true, DeclaringSyntaxReferences.IsEmpty: false };

    /// <summary>Whether initializers run. They don't in a struct without a constructor of its own, whose fields are all zero.</summary>
    public static bool RunsInitializers(IMethodSymbol constructor) =>
        !(constructor.ContainingType.IsValueType && constructor.IsImplicitlyDeclared);

    /// <summary>How a member is set without the constructor; null if it can't be.</summary>
    public static MemberRole? RoleOf(ISymbol slot, TypeParser types) => slot switch
    {
        IFieldSymbol { IsReadOnly: true } => null,
        IFieldSymbol { IsRequired: true } or IPropertySymbol { IsRequired: true } => MemberRole.Initializer,
        IFieldSymbol => MemberRole.Assignment,
        IPropertySymbol { SetMethod: { } setter } when types.Compilation.IsSymbolAccessibleWithin(setter, types.Scope) =>
            setter.IsInitOnly ? MemberRole.Initializer : MemberRole.Assignment,
        _ => null,
    };
}
