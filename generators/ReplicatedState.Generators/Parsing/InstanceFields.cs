using System;
using System.Collections.Generic;
using System.Linq;
using System.Reflection.Metadata;
using System.Reflection.Metadata.Ecma335;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace ReplicatedState.Generators.Parsing;

/// <summary>Finds the instance fields of a type in the order of declaration, including private ones and those behind properties.</summary>
/// <remarks>
/// Roslyn shows private members only for types in source. For a type from another assembly they are read from its metadata. A reference
/// assembly doesn't contain the private members of classes.
/// </remarks>
internal static class InstanceFields
{
    private const string BackingPrefix = "<";
    private const string BackingSuffix = ">k__BackingField";

    /// <summary>The fields that the type itself declares, without those of its base classes; null if they can't be determined.</summary>
    public static IReadOnlyList<InstanceField>? Of(INamedTypeSymbol type, Compilation compilation)
    {
        INamedTypeSymbol definition = type.OriginalDefinition;
        if (definition.Locations.Any(static location => location.IsInSource))
        {
            return [.. definition.GetMembers().OfType<IFieldSymbol>().Where(static field => !field.IsStatic)
                .Select(field => new InstanceField(
                    field.Name,
                    (field.AssociatedSymbol as IPropertySymbol)?.Name,
                    field.IsReadOnly,
                    IsIgnored(field) || (field.AssociatedSymbol is { } property && IsIgnored(property)))
                {
                    IsSetByConstructor = IsSetByConstructor(definition, field.AssociatedSymbol ?? field),
                })];
        }

        if (definition.MetadataToken == 0 || MetadataOf(definition, compilation) is not { } metadata
            || (definition.IsReferenceType
                && definition.ContainingAssembly.HasAttribute("System.Runtime.CompilerServices.ReferenceAssemblyAttribute")))
            return null;
        var fields = new List<InstanceField>();
        foreach (FieldDefinitionHandle handle in metadata
            .GetTypeDefinition((TypeDefinitionHandle)MetadataTokens.EntityHandle(definition.MetadataToken))
            .GetFields())
        {
            FieldDefinition field = metadata.GetFieldDefinition(handle);
            if ((field.Attributes & System.Reflection.FieldAttributes.Static) != 0)
                continue;
            string name = metadata.GetString(field.Name);
            string? property = PropertyBehind(name);
            bool isIgnored = (field.Attributes & System.Reflection.FieldAttributes.NotSerialized) != 0
                || HasIgnoringAttribute(metadata, field.GetCustomAttributes())
                || (property is not null
                    && PropertyAttributes(metadata, definition, property) is { } attributes
                    && HasIgnoringAttribute(metadata, attributes));
            fields.Add(new InstanceField(name, property, (field.Attributes & System.Reflection.FieldAttributes.InitOnly) != 0, isIgnored));
        }

        return fields;
    }

    /// <summary>An ignored member that a constructor assigns, and no other code of its type; null if there is none.</summary>
    public static string? SetOnlyBy(IMethodSymbol constructor, Compilation compilation)
    {
        INamedTypeSymbol type = constructor.ContainingType.OriginalDefinition;
        SyntaxNode[] own = [.. constructor.OriginalDefinition.CodeReferences().Select(static reference => reference.GetSyntax())
            .OfType<ConstructorDeclarationSyntax>()];
        SyntaxNode[] others = [.. type.GetMembers().OfType<IMethodSymbol>()
            .Where(static method => method.MethodKind != MethodKind.Constructor || method.Parameters.IsEmpty)
            .SelectMany(static method => method.CodeReferences())
            .Select(static reference => reference.GetSyntax())];
        if (others.Any(static code => code is ConstructorDeclarationSyntax { Initializer.ThisOrBaseKeyword.Text: "this" }))
            return null;
        return (Of(type, compilation) ?? []).Where(static field => field.IsIgnored).Select(static field => field.Property ?? field.Name)
            .Intersect(AssignedIn(own))
            .Except(AssignedIn(others))
            .FirstOrDefault();
    }

    /// <summary>
    /// An ignored member of a struct whose initializer this constructor runs, but <c>new()</c> doesn't; null if there is none.
    /// </summary>
    public static string? InitializedOnlyBy(IMethodSymbol constructor) =>
        constructor is { Parameters.IsEmpty: false, ContainingType: { IsValueType: true } type }
        && type.InstanceConstructors.Any(static other => other is { Parameters.IsEmpty: true, IsImplicitlyDeclared: true })
            ? type.GetMembers()
                .FirstOrDefault(static member => !member.IsStatic
                    && IsIgnored(member)
                    && MemberInitializer.Of(member) is { } value
                    && !StateParser.IsNullOrDefault(value))?.Name
            : null;

    private static IEnumerable<string> AssignedIn(IEnumerable<SyntaxNode> code) => code
        .SelectMany(static part => part.DescendantNodes().OfType<AssignmentExpressionSyntax>())
        .Where(static assignment => assignment.Parent is not InitializerExpressionSyntax
            && !StateParser.IsNullOrDefault(assignment.Right)) // that empties a cache
        .Select(static assignment => assignment.Left)
        .Select(static left => left is MemberAccessExpressionSyntax { Expression: InstanceExpressionSyntax } own ? own.Name : left)
        .OfType<IdentifierNameSyntax>()
        .Select(static target => target.Identifier.ValueText);

    /// <summary>Whether an initializer, a constructor or another member's setter sets a member.</summary>
    private static bool IsSetByConstructor(INamedTypeSymbol type, ISymbol member) =>
        member.DeclaringSyntaxReferences
            .Select(static reference => reference.GetSyntax())
            .Any(static syntax => syntax is PropertyDeclarationSyntax { Initializer: not null }
                or VariableDeclaratorSyntax { Initializer: not null } or ParameterSyntax)
        || ConstructionOf(type).Any(code => code.DescendantNodes()
            .OfType<IdentifierNameSyntax>()
            .Any(name => name.Identifier.ValueText == member.Name || CallsOwnMethod(name)));

    /// <summary>The constructors and setters that a type declares.</summary>
    private static IEnumerable<SyntaxNode> ConstructionOf(INamedTypeSymbol type) => type.GetMembers()
        .OfType<IMethodSymbol>()
        .Where(static method => method.MethodKind is MethodKind.Constructor or MethodKind.PropertySet)
        .SelectMany(static method => method.CodeReferences())
        .Select(static reference => reference.GetSyntax())
        .Where(static syntax => syntax is ConstructorDeclarationSyntax or AccessorDeclarationSyntax);

    /// <summary>
    /// Whether a name is a call of one of the type's own methods. The bodies of these aren't examined, so a call may set any member.
    /// </summary>
    private static bool CallsOwnMethod(IdentifierNameSyntax name) =>
        name.Identifier.ValueText != "nameof"
        && (name.Parent is InvocationExpressionSyntax
            || name.Parent is MemberAccessExpressionSyntax { Expression: ThisExpressionSyntax, Parent: InvocationExpressionSyntax });

    /// <summary>The property whose automatic accessors use a field of this name; null for any other field.</summary>
    private static string? PropertyBehind(string field) =>
        field.StartsWith(BackingPrefix, StringComparison.Ordinal) && field.EndsWith(BackingSuffix, StringComparison.Ordinal)
            ? field.Substring(BackingPrefix.Length, field.Length - BackingPrefix.Length - BackingSuffix.Length)
            : null;

    private static MetadataReader? MetadataOf(INamedTypeSymbol type, Compilation compilation)
    {
        if (compilation.GetMetadataReference(type.ContainingAssembly) is not PortableExecutableReference reference
            || reference.GetMetadata() is not AssemblyMetadata assembly)
            return null;
        return assembly.GetModules().FirstOrDefault(module => module.Name == type.ContainingModule.MetadataName)?.GetMetadataReader();
    }

    private static CustomAttributeHandleCollection? PropertyAttributes(MetadataReader metadata, INamedTypeSymbol type, string name)
    {
        foreach (PropertyDefinitionHandle handle in metadata
            .GetTypeDefinition((TypeDefinitionHandle)MetadataTokens.EntityHandle(type.MetadataToken))
            .GetProperties())
        {
            PropertyDefinition property = metadata.GetPropertyDefinition(handle);
            if (metadata.StringComparer.Equals(property.Name, name))
                return property.GetCustomAttributes();
        }

        return null;
    }

    public static bool IsIgnored(ISymbol member) =>
        member.HasAttribute(KnownNames.IgnoreMember)
        || member.HasAttribute(KnownNames.IgnoreDataMember)
        || member.HasAttribute("System.NonSerializedAttribute");

    private static bool HasIgnoringAttribute(MetadataReader metadata, CustomAttributeHandleCollection attributes)
    {
        foreach (CustomAttributeHandle handle in attributes)
        {
            if (metadata.GetCustomAttribute(handle).Constructor is not { Kind: HandleKind.MemberReference } constructor
                || metadata.GetMemberReference((MemberReferenceHandle)constructor).Parent is not { Kind: HandleKind.TypeReference } parent)
                continue;
            if (metadata.GetString(metadata.GetTypeReference((TypeReferenceHandle)parent).Name) is "IgnoreMemberAttribute"
                or "IgnoreDataMemberAttribute")
                return true;
        }

        return false;
    }
}

/// <summary>One instance field.</summary>
/// <param name="Name">Its name in metadata.</param>
/// <param name="Property">The property that it belongs to, or null.</param>
/// <param name="IsReadOnly">Whether only a constructor assigns it.</param>
/// <param name="IsIgnored">Whether an attribute marks it as no data.</param>
internal sealed record InstanceField(string Name, string? Property, bool IsReadOnly, bool IsIgnored)
{
    /// <summary>
    /// Whether the constructor or an initializer gives it its first value. Metadata doesn't show this, so it is assumed there.
    /// </summary>
    public bool IsSetByConstructor { get; init; } = true;
}
