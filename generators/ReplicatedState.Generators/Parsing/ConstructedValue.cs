using System.Collections.Generic;
using System.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace ReplicatedState.Generators.Parsing;

/// <summary>Finds what a constructor gives a member that is neither one of its parameters nor has an initializer.</summary>
internal static class ConstructedValue
{
    /// <summary>Whether the constructor sets the member, so that JSON must not assume zero.</summary>
    /// <param name="member">A member that is declared in source.</param>
    /// <param name="constructor">The constructor that decoding calls.</param>
    /// <param name="text">The value, if it is the default of a base record's parameter; otherwise null.</param>
    public static bool IsSet(ISymbol member, IMethodSymbol constructor, out string? text)
    {
        text = null;
        if (PositionalParameterOf(member) is not { } parameter)
        {
            return MemberInitializer.IsSetByOwnCode(member, constructor)
                || member.ContainingType.InstanceConstructors.All(other => MemberInitializer.IsSetByOwnCode(member, other));
        }

        if (HeirOf(member.ContainingType, constructor.ContainingType) is { } heir
            && !BaseArguments(heir).Any(arguments => Passes(arguments, parameter)))
            text = DefaultValue.Of(parameter);
        return true;
    }

    private static IParameterSymbol? PositionalParameterOf(ISymbol member) =>
        member.DeclaringSyntaxReferences[0].GetSyntax() is ParameterSyntax syntax
            ? member.ContainingType.InstanceConstructors
                .SelectMany(static constructor => constructor.Parameters)
                .FirstOrDefault(parameter => parameter.DeclaringSyntaxReferences.Any(reference => reference.GetSyntax() == syntax))
            : null;

    /// <summary>The class that derives directly from a parent, on the way to a type.</summary>
    private static INamedTypeSymbol? HeirOf(INamedTypeSymbol parent, INamedTypeSymbol? type)
    {
        while (type is not null && !SymbolEqualityComparer.Default.Equals(type.BaseType, parent))
            type = type.BaseType;
        return type;
    }

    private static IEnumerable<ArgumentListSyntax> BaseArguments(INamedTypeSymbol type) => type.InstanceConstructors
        .SelectMany(static constructor => constructor.DeclaringSyntaxReferences)
        .Select(static reference => reference.GetSyntax() switch
        {
            TypeDeclarationSyntax primary => (primary.BaseList?.Types.FirstOrDefault() as PrimaryConstructorBaseTypeSyntax)?.ArgumentList,
            ConstructorDeclarationSyntax { Initializer: { } call } when call.IsKind(SyntaxKind.BaseConstructorInitializer) =>
                call.ArgumentList,
            _ => null,
        })
        .OfType<ArgumentListSyntax>();

    private static bool Passes(ArgumentListSyntax list, IParameterSymbol parameter) => list.Arguments
        .Where((argument, at) => argument.NameColon is { Name.Identifier.ValueText: var name }
            ? name == parameter.Name
            : at == parameter.Ordinal)
        .Any();
}
