using System;
using System.Collections.Generic;
using System.Linq;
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

    /// <summary>Checks a member's initializer and its assignments by a constructor.</summary>
    public bool Holds(ISymbol member, IMethodSymbol constructor) =>
        Holds(MemberInitializer.Of(member))
        && MemberInitializer.AssignmentsOf(member, constructor).All(assignment => Holds(assignment.Right));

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
            .Where(static node => node is SimpleNameSyntax or BaseObjectCreationExpressionSyntax)
            .All(node => IsRepeatable(model.GetSymbolInfo(node).Symbol?.OriginalDefinition));
    }

    private bool IsRepeatable(ISymbol? symbol) => symbol switch
    {
        null or INamespaceOrTypeSymbol or IParameterSymbol or ILocalSymbol or IFieldSymbol { IsConst: true } => true,
        IFieldSymbol { IsStatic: true, IsReadOnly: false } => false,
        _ when !UnencodedFields.IsForeign(symbol.ContainingType, compilation) => !_seen.Add(symbol) || CodeOf(symbol).All(Holds),
        _ when symbol.ContainingNamespace.ToDisplayString().StartsWith("System.Collections", StringComparison.Ordinal) => true,
        _ => Pure.Contains(symbol.ContainingType.Name) && !Varying.Contains(symbol.Name),
    };

    /// <summary>What runs for a member of the project. For a constructor, that includes the initializers.</summary>
    private static IEnumerable<SyntaxNode?> CodeOf(ISymbol symbol) => symbol.DeclaringSyntaxReferences
        .Select(static reference => reference.GetSyntax())
        .Where(static syntax => syntax is not TypeDeclarationSyntax)
        .Concat(symbol is IMethodSymbol { MethodKind: MethodKind.Constructor }
            ? symbol.ContainingType.GetMembers().Where(static member => !member.IsStatic).Select(MemberInitializer.Of)
            : []);
}
