using System;
using System.Collections.Generic;
using System.Linq;
using Microsoft.CodeAnalysis;
using ReplicatedState.Generators.Model;

namespace ReplicatedState.Generators.Parsing;

/// <summary>
/// Collects the ids of warnings that the compiler would report for emitted code because the machine uses obsolete or experimental types and
/// members. The general ids for obsolete members aren't included.
/// </summary>
internal sealed class CustomWarnings
{
    private readonly SortedSet<string> _ids = new(StringComparer.Ordinal);
    private readonly HashSet<ISymbol> _seen = new(SymbolEqualityComparer.Default);

    public static EquatableArray<string> Of(INamedTypeSymbol machine)
    {
        var warnings = new CustomWarnings();
        warnings.Visit(machine);
        return warnings._ids.ToList().ToEquatableArray();
    }

    private void Visit(ITypeSymbol type)
    {
        if (type is IArrayTypeSymbol array)
            Visit(array.ElementType);
        if (type is not INamedTypeSymbol constructed)
            return;
        foreach (ITypeSymbol argument in constructed.TypeArguments)
            Visit(argument);
        for (INamedTypeSymbol? around = constructed.ContainingType; around is not null; around = around.ContainingType)
            around.TypeArguments.ToList().ForEach(Visit);

        // The members of a constructed type can lead to ever new ones, as Result<U> Map<U>() does.
        INamedTypeSymbol named = constructed.OriginalDefinition;
        if (!_seen.Add(named))
            return;
        Read(named);
        if (named.SpecialType != SpecialType.None || IsOfFramework(named))
            return;
        if (named.ContainingAssembly is { } assembly && _seen.Add(assembly))
            Read(assembly);
        if (named.BaseType is { } parent)
            Visit(parent);
        if (named.ContainingType is { } outer)
            Read(outer);
        foreach (ISymbol member in named.GetMembers())
            VisitMember(member);
    }

    private void VisitMember(ISymbol member)
    {
        Read(member);
        switch (member)
        {
            case IFieldSymbol field:
                Visit(field.Type);
                break;
            case IPropertySymbol property:
                Visit(property.Type);
                break;
            case IMethodSymbol { MethodKind: MethodKind.Ordinary or MethodKind.Constructor } method:
                Visit(method.ReturnType);
                foreach (IParameterSymbol parameter in method.Parameters)
                    Visit(parameter.Type);
                break;
        }
    }

    private void Read(ISymbol symbol)
    {
        foreach (AttributeData attribute in symbol.GetAttributes())
        {
            if (attribute.AttributeClass is not { } type)
                continue;
            string name = type.ToMetadataName();
            if (name == KnownNames.Obsolete)
                Add(attribute.Named("DiagnosticId", ""));
            else if (name == "System.Diagnostics.CodeAnalysis.ExperimentalAttribute" && attribute.ConstructorArguments.Length == 1)
                Add(attribute.ConstructorArguments[0].Value as string);

            // Attributes name the cases of a union and the events of a machine.
            foreach (ITypeSymbol named in type.TypeArguments.Concat(attribute.ConstructorArguments
                .Select(static argument => argument.Kind == TypedConstantKind.Type ? argument.Value as ITypeSymbol : null)
                .OfType<ITypeSymbol>()))
                Visit(named);
        }
    }

    /// <summary>Adds an id if it is valid in a pragma. Any other text would end the line.</summary>
    private void Add(string? id)
    {
        if (!string.IsNullOrEmpty(id) && Microsoft.CodeAnalysis.CSharp.SyntaxFacts.IsValidIdentifier(id))
            _ids.Add(id!);
    }

    private static bool IsOfFramework(INamedTypeSymbol type) =>
        type.ContainingNamespace is { IsGlobalNamespace: false } space
        && (space.ToDisplayString() + ".").StartsWith("System.", StringComparison.Ordinal);
}
