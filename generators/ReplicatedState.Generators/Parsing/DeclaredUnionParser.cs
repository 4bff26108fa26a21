using System.Collections.Generic;
using System.Linq;
using Microsoft.CodeAnalysis;
using ReplicatedState.Generators.Model;

namespace ReplicatedState.Generators.Parsing;

/// <summary>Parses <c>union Pet(Cat, Dog)</c> into its cases, which are numbered in the order of their declaration.</summary>
internal static class DeclaredUnionParser
{
    private static readonly SymbolDisplayFormat CaseName = new(
        genericsOptions: SymbolDisplayGenericsOptions.IncludeTypeParameters,
        miscellaneousOptions: SymbolDisplayMiscellaneousOptions.UseSpecialTypes);

    /// <summary>The model, or null and the reason.</summary>
    public static TypeModel? Parse(INamedTypeSymbol type, string name, string identifier, TypeParser types, out string? reason)
    {
        reason = Refusal(type, types.Compilation);
        if (reason is not null)
            return null;
        var cases = new List<TypeUse>();
        foreach (ITypeSymbol alternative in type.UnionCaseTypes)
        {
            if (types.Find(alternative.WithNullableAnnotation(NullableAnnotation.NotAnnotated), out reason) is not { } use)
            {
                reason = $"has the case {alternative.ToShortName()}, which {reason}";
                return null;
            }

            cases.Add(use);
        }

        return new TypeModel
        {
            Shape = TypeShape.Union,
            TypeName = name,
            Identifier = identifier,
            IsReference = false,
            ShortName = type.Name,
            Arguments = cases.ToEquatableArray(),
            CaseNumbers = Enumerable.Range(0, cases.Count).ToEquatableArray(),
            CaseNames = type.UnionCaseTypes.Select(NameOf).ToEquatableArray(),
        };
    }

    private static string? Refusal(INamedTypeSymbol type, Compilation compilation)
    {
        if (!type.IsValueType
            || type.GetMembers().Count(static member => member is IFieldSymbol { IsStatic: false }) != 1
            || !type.GetMembers("Value").Any(static member => member is IPropertySymbol { DeclaredAccessibility: Accessibility.Public }))
            return "is a union with storage of its own; declare it with 'union', or give it a [MessagePackFormatter]";

        // UnionCaseTypes hides nullable cases, and type arguments that repeat a case.
        ITypeSymbol[] cases = [.. type.InstanceConstructors
            .Where(static constructor => constructor is { Parameters.Length: 1, DeclaredAccessibility: Accessibility.Public })
            .Select(static constructor => constructor.Parameters[0].Type)];
        if (cases.FirstOrDefault(static one => one.NullableAnnotation == NullableAnnotation.Annotated) is { } nullable)
            return $"has the nullable case {nullable.ToShortName().TrimEnd('?')}?; use {type.Name}?, or a case for no value";
        return cases
            .SelectMany((one, place) => cases.Skip(place + 1).Where(other => Overlap(one, other, compilation))
                .Select(other => $"has the cases {one.ToShortName()} and {other.ToShortName()}, and one value can be both; "
                    + "wrap one of them in a record"))
            .FirstOrDefault();
    }

    /// <summary>A union holds only the value, so its type must tell the case.</summary>
    private static bool Overlap(ITypeSymbol one, ITypeSymbol other, Compilation compilation) =>
        (one.TypeKind == TypeKind.Interface && other.TypeKind == TypeKind.Interface)
        || IsA(one, other, compilation)
        || IsA(other, one, compilation);

    private static bool IsA(ITypeSymbol one, ITypeSymbol other, Compilation compilation) =>
        Microsoft.CodeAnalysis.CSharp.CSharpExtensions.ClassifyConversion(compilation, one, other)
            is { IsIdentity: true } or { IsImplicit: true, IsReference: true } or { IsBoxing: true };

    /// <summary>Without spaces, which separate lists of names, and without the names of tuple elements.</summary>
    private static string NameOf(ITypeSymbol type) => string.Concat(type.ToDisplayParts(CaseName)
        .Where(static part => part.Kind is not (SymbolDisplayPartKind.Space or SymbolDisplayPartKind.FieldName)));
}
