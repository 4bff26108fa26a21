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
            if (Of(declaring, slots).FirstOrDefault(parameter =>
                IsChanged(parameter) || IsGivenFromOutside(parameter) || IsGivenChangeable(parameter, type, slots)) is { } lost)
                return $"loses '{lost.Name}', a parameter of the primary constructor of {declaring.ToShortName()}, "
                    + "at every call and restart; store it in a public property";
        }

        return null;

        bool IsEncoded(IParameterSymbol parameter) => slots.Any(slot => slot is not null && ObjectParser.Matches(parameter, slot));

        // Decoding calls a constructor whose parameters are all encoded. Another one may have passed any value.
        bool IsGivenFromOutside(IParameterSymbol captured) => !IsEncoded(captured) && type.InstanceConstructors
            .SelectMany(static constructor => constructor.Parameters)
            .Any(given => !IsEncoded(given) && IsPassedOn(given));
    }

    /// <summary>The captured parameters that a machine changes outside of its state.</summary>
    public static IEnumerable<IParameterSymbol> ChangedIn(INamedTypeSymbol machine) =>
        Of(machine, machine.GetMembers().Where(static member => member.HasAttribute(KnownNames.StateAttribute))).Where(IsChanged);

    /// <summary>The captured parameters that no encoded property returns.</summary>
    private static IEnumerable<IParameterSymbol> Of(INamedTypeSymbol type, IEnumerable<ISymbol?> encoded) => type.InstanceConstructors
        .Where(static constructor => constructor.DeclaringSyntaxReferences.FirstOrDefault()?.GetSyntax() is TypeDeclarationSyntax)
        .SelectMany(static constructor => constructor.Parameters)
        .Where(parameter => !type.GetMembers($"<{parameter.Name}>P").IsEmpty
            && !encoded.Any(slot => slot is IPropertySymbol { GetMethod: { } getter } && HiddenFields.Mentions(getter, parameter.Name)));

    /// <summary>Whether a derived class passes the first value of a member with a setter. Decoding passes the latest one.</summary>
    private static bool IsGivenChangeable(IParameterSymbol captured, INamedTypeSymbol type, IReadOnlyList<ISymbol?> slots) =>
        type.InstanceConstructors.Any(constructor =>
            constructor.DeclaringSyntaxReferences.FirstOrDefault()?.GetSyntax() is { } syntax
            && PlainConstructor.BaseCall(constructor, syntax) is var (called, arguments)
            && SymbolEqualityComparer.Default.Equals(called, captured.ContainingSymbol)
            && PlainConstructor.ArgumentFor(captured, arguments) is { } value
            && constructor.Parameters.Any(given => value.DescendantTokens().Any(token => token.ValueText == given.Name)
                && slots.Any(slot => slot is IPropertySymbol { SetMethod.IsInitOnly: false } or IFieldSymbol { IsReadOnly: false }
                    && ObjectParser.Matches(given, slot))));

    private static bool IsPassedOn(IParameterSymbol parameter) =>
        parameter.DeclaringSyntaxReferences.FirstOrDefault()?.GetSyntax().Parent?.Parent
            is ConstructorDeclarationSyntax { Initializer: { } passed }
        && passed.DescendantTokens().Any(token => token.ValueText == parameter.Name);

    private static bool IsChanged(IParameterSymbol parameter) => parameter.ContainingType.GetMembers()
        .OfType<IMethodSymbol>()
        .Where(static method => method.MethodKind != MethodKind.Constructor)
        .SelectMany(static method => method.CodeReferences())
        .Select(static reference => reference.GetSyntax())
        .Any(code => !Hides(code, parameter.Name)
            && (HiddenFields.Changes(code, parameter.Name, IsMutable(parameter.Type)) || ChangesItems(code, parameter)));

    /// <summary>Unlike with an ignored field, nobody has declared such a collection a cache.</summary>
    private static bool ChangesItems(SyntaxNode code, IParameterSymbol parameter) =>
        IsMutable(parameter.Type)
        && parameter.Type.AllInterfaces.Any(static type => type.SpecialType == SpecialType.System_Collections_IEnumerable)
        && code.DescendantNodes().OfType<IdentifierNameSyntax>().Any(use => use.Identifier.ValueText == parameter.Name && use.Parent switch
        {
            ElementAccessExpressionSyntax item => item.Parent switch
            {
                AssignmentExpressionSyntax assignment => assignment.Left == item,
                PrefixUnaryExpressionSyntax { OperatorToken.Text: "++" or "--" } => true,
                PostfixUnaryExpressionSyntax { OperatorToken.Text: "++" or "--" } => true,
                _ => false,
            },
            MemberAccessExpressionSyntax { Parent: InvocationExpressionSyntax } call => call.Expression == use
                && call.Name.Identifier.ValueText is "TryAdd" or "Remove" or "RemoveAt" or "RemoveAll" or "Clear" or "Dequeue"
                    or "TryDequeue" or "Pop" or "TryPop" or "UnionWith" or "ExceptWith",
            _ => false,
        });

    /// <summary>Methods such as Add of the other types return a new value.</summary>
    private static bool IsMutable(ITypeSymbol type) =>
        type is { IsReferenceType: true, SpecialType: not SpecialType.System_String } && !type.Name.Contains("Immutable");

    private static bool Hides(SyntaxNode code, string name) => code.DescendantTokens().Any(token =>
        token.Parent is ParameterSyntax or VariableDeclaratorSyntax or SingleVariableDesignationSyntax
        && string.Equals(token.ValueText, name, StringComparison.Ordinal));
}
