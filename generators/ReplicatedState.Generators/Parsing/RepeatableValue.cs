using System;
using System.Collections.Generic;
using System.Linq;
using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace ReplicatedState.Generators.Parsing;

/// <summary>Decides whether a member gets the same first value on every replica, as far as the source shows.</summary>
internal sealed class RepeatableValue(Compilation compilation)
{
    /// <summary>The framework's types whose members depend on their arguments alone, except for <see cref="Varying"/>.</summary>
    private static readonly HashSet<string> Pure = new(StringComparer.Ordinal)
    {
        "Array", "DateOnly", "DateTime", "DateTimeOffset", "Decimal", "Enumerable", "Guid", "Int32", "Int64", "Math", "String",
        "StringComparer", "TimeOnly", "TimeSpan", "Uri", "Version",
    };

    private static readonly HashSet<string> Varying = new(StringComparer.Ordinal)
    {
        "CreateVersion7", "GetHashCode", "LocalDateTime", "NewGuid", "Now", "Shuffle", "Today", "ToLocalTime", "ToUniversalTime", "UtcNow",
    };

    private readonly HashSet<ISymbol> _seen = new(SymbolEqualityComparer.Default);

    /// <summary>Checks a member's initializer and what a constructor does to it.</summary>
    public bool Holds(ISymbol member, IMethodSymbol constructor) =>
        _seen.Add(member.OriginalDefinition)
        && Holds(MemberInitializer.Of(member))
        && StatementsFor(member, constructor.ContainingType, MemberInitializer.Bodies(constructor)).All(Holds);

    /// <summary>Whether a constructor may replace what a member's initializer gives it.</summary>
    public static bool MayBeReplaced(ISymbol member, IMethodSymbol constructor) =>
        StatementsFor(member, constructor.ContainingType, MemberInitializer.Bodies(constructor)).Any()
        || ConstructedValue.IsSet(member, constructor, out _);

    private bool Holds(SyntaxNode? code)
    {
        if (code is null)
            return true;
        if (!compilation.ContainsSyntaxTree(code.SyntaxTree))
            return false;
#pragma warning disable RS1030 // Few members get here: those whose first value is no literal.
        SemanticModel model = compilation.GetSemanticModel(code.SyntaxTree);
#pragma warning restore RS1030
        return code.DescendantNodesAndSelf()
            .Where(static node => node is SimpleNameSyntax or BaseObjectCreationExpressionSyntax or ConstructorInitializerSyntax)
            .All(node => model.GetSymbolInfo(node).Symbol?.OriginalDefinition switch
            {
                // Text without an offset gets that of the local time zone.
                { Name: "Parse" or "ParseExact" or "TryParse" or "TryParseExact", ContainingType.Name: "DateTimeOffset" } =>
                    GetsOffset(node),
                var symbol => IsRepeatable(symbol),
            });
    }

    private bool IsRepeatable(ISymbol? symbol) => symbol switch
    {
        ILocalSymbol => !_seen.Add(symbol) || StatementsWith(symbol).All(Holds),
        null or INamespaceOrTypeSymbol or IParameterSymbol or IFieldSymbol { IsConst: true } or { ContainingType: null } => true,
        IMethodSymbol { MethodKind: MethodKind.Constructor, ContainingType.SpecialType: SpecialType.System_Object } => true,
        IFieldSymbol { IsStatic: true, IsReadOnly: false } or IPropertySymbol { IsStatic: true, SetMethod: not null } => false,
        _ when !UnencodedFields.IsForeign(symbol.ContainingType, compilation) =>
            !_seen.Add(symbol) || (!symbol.IsAbstract && CodeOf(symbol).All(Holds) && BaseConstructors(symbol).All(IsRepeatable)),
        _ when symbol.ContainingNamespace.ToDisplayString().StartsWith("System.Collections", StringComparison.Ordinal) => true,
        _ when symbol.ContainingType.Name.EndsWith("Exception", StringComparison.Ordinal) => true,
        _ => Pure.Contains(symbol.ContainingType.Name) && !Varying.Contains(symbol.Name),
    };

    /// <summary>What runs for a member of the project: its declaration, and the code that constructs its value.</summary>
    private static IEnumerable<SyntaxNode?> CodeOf(ISymbol symbol) => SyntaxOf(symbol)
        .Where(static syntax => syntax is not TypeDeclarationSyntax)
        .Concat(symbol switch
        {
            IMethodSymbol { MethodKind: MethodKind.Constructor } =>
                symbol.ContainingType.GetMembers().Where(static member => !member.IsStatic).Select(MemberInitializer.Of),
            IFieldSymbol or IPropertySymbol => StatementsFor(symbol, symbol.ContainingType, symbol.ContainingType.Constructors
                .Where(constructor => constructor.IsStatic == symbol.IsStatic)
                .SelectMany(SyntaxOf)
                .OfType<ConstructorDeclarationSyntax>()),
            _ => Enumerable.Empty<SyntaxNode?>(),
        });

    /// <summary>The constructors of the base class, unless the code names the one that runs.</summary>
    private static IEnumerable<ISymbol> BaseConstructors(ISymbol symbol) =>
        symbol is IMethodSymbol { MethodKind: MethodKind.Constructor, ContainingType.BaseType: { SpecialType: SpecialType.None } parent }
        && !SyntaxOf(symbol).Any(static syntax => syntax is ConstructorDeclarationSyntax { Initializer: not null })
            ? parent.OriginalDefinition.InstanceConstructors
            : Enumerable.Empty<ISymbol>();

    /// <summary>The statements of a type's constructors that can set a member: those that name it, or a helper that does.</summary>
    private static IEnumerable<SyntaxNode> StatementsFor(
        ISymbol member, INamedTypeSymbol type, IEnumerable<ConstructorDeclarationSyntax> constructors)
    {
        List<ISymbol> helpers = [.. type.GetMembers().Concat(member.ContainingType.GetMembers())
            .Where(static helper => helper is IMethodSymbol { MethodKind: MethodKind.Ordinary, Name: not ("ToString" or "Equals") })];
        HashSet<string> names = [member.Name];
        while (helpers.Find(helper => !names.Contains(helper.Name) && SyntaxOf(helper).Any(code => Names(code, names))) is { } setting)
            names.Add(setting.Name);
        return constructors
            .SelectMany(static constructor => constructor.Body?.Statements.Cast<SyntaxNode>() ?? [constructor.ExpressionBody!])
            .Where(statement => statement is not null && Names(statement, names));
    }

    private static IEnumerable<SyntaxNode> StatementsWith(ISymbol local) => SyntaxOf(local)
        .SelectMany(static declaration => declaration.FirstAncestorOrSelf<BlockSyntax>()?.Statements ?? default)
        .Where(statement => Names(statement, [local.Name]));

    private static bool Names(SyntaxNode code, HashSet<string> names) =>
        code.DescendantTokens().Any(token => names.Contains(token.ValueText));

    /// <summary>Whether a name is that of a method that gets a time with its offset, as a literal.</summary>
    private static bool GetsOffset(SyntaxNode name) =>
        name.Parent?.Parent is InvocationExpressionSyntax { ArgumentList.Arguments: { Count: > 0 } arguments }
        && arguments[0].Expression is LiteralExpressionSyntax text
        && Regex.IsMatch(text.Token.ValueText, @"(Z|[+-]\d\d:\d\d)$");

    private static IEnumerable<SyntaxNode> SyntaxOf(ISymbol symbol) =>
        symbol.DeclaringSyntaxReferences.Select(static reference => reference.GetSyntax());
}
