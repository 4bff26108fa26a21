using System;
using System.Collections.Generic;
using System.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace ReplicatedState.Generators.Parsing;

/// <summary>Finds parameters of primary constructors that methods use. The compiler keeps them in fields, which aren't encoded.</summary>
internal static class CapturedParameters
{
    /// <summary>
    /// Finds a parameter whose value a restore loses. Returns the end of a sentence that begins with the type; null if there is none.
    /// </summary>
    /// <param name="type">The type.</param>
    /// <param name="slots">The members that are encoded.</param>
    public static string? Lost(INamedTypeSymbol type, IReadOnlyList<ISymbol?> slots)
    {
        for (INamedTypeSymbol? declaring = type; declaring is { SpecialType: SpecialType.None }; declaring = declaring.BaseType)
        {
            if (Of(declaring).FirstOrDefault(parameter => IsChanged(parameter) || IsGivenFromOutside(parameter)) is { } lost)
                return $"loses '{lost.Name}', a parameter of the primary constructor of {declaring.ToShortName()}, "
                    + "at every call and restart; store it in a public property";
        }

        return null;

        bool IsEncoded(IParameterSymbol parameter) => slots.Any(slot => slot is not null && ObjectParser.Matches(parameter, slot));

        // Decoding calls a constructor whose parameters are all encoded. Another one may have passed any value.
        bool IsGivenFromOutside(IParameterSymbol captured) => !IsEncoded(captured)
            && type.InstanceConstructors.Any(constructor => !constructor.IsImplicitlyDeclared && !constructor.Parameters.All(IsEncoded));
    }

    /// <summary>The captured parameters that a type's own code changes.</summary>
    public static IEnumerable<IParameterSymbol> ChangedIn(INamedTypeSymbol type) => Of(type).Where(IsChanged);

    private static IEnumerable<IParameterSymbol> Of(INamedTypeSymbol type) => type.InstanceConstructors
        .Where(static constructor => constructor.DeclaringSyntaxReferences.FirstOrDefault()?.GetSyntax() is TypeDeclarationSyntax)
        .SelectMany(static constructor => constructor.Parameters)
        .Where(parameter => !type.GetMembers($"<{parameter.Name}>P").IsEmpty);

    private static bool IsChanged(IParameterSymbol parameter) => parameter.ContainingType.GetMembers()
        .OfType<IMethodSymbol>()
        .Where(static method => method.MethodKind != MethodKind.Constructor)
        .SelectMany(static method => method.DeclaringSyntaxReferences)
        .Select(static reference => reference.GetSyntax())
        .Any(code => HiddenFields.Changes(code, parameter.Name) && !Hides(code, parameter.Name));

    private static bool Hides(SyntaxNode code, string name) => code.DescendantTokens().Any(token =>
        token.Parent is ParameterSyntax or VariableDeclaratorSyntax or SingleVariableDesignationSyntax
        && string.Equals(token.ValueText, name, StringComparison.Ordinal));
}
