using System.Collections.Generic;
using System.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace ReplicatedState.Generators.Parsing;

/// <summary>
/// Determines whether a constructor only stores its arguments in the members that are named after them. Then running it again on their
/// values changes nothing and throws nothing.
/// </summary>
internal static class PlainConstructor
{
    /// <summary>Returns true only if the source shows it.</summary>
    /// <param name="constructor">The constructor.</param>
    /// <param name="members">The encoded members.</param>
    /// <param name="inAnyOrder">Whether an argument may end up in another positional member of a base record.</param>
    public static bool Is(IMethodSymbol constructor, IEnumerable<ISymbol> members, bool inAnyOrder = false)
    {
        if (constructor.Parameters.IsEmpty || ObjectMembers.IsKeyValuePair(constructor.ContainingType))
            return true;
        ISymbol[] kept = [.. members];
        return constructor.Parameters.All(parameter =>
                kept.FirstOrDefault(member => ObjectParser.Matches(parameter, member)) is { } member
                && Stores(constructor, parameter, member, inAnyOrder))
            && HasNoOtherCode(constructor);
    }

    /// <summary>Whether a member's initializer computes from the constructor's parameters, and so may throw for later values.</summary>
    public static bool Computes(IMethodSymbol constructor, ISymbol member) =>
        InitializerOf(member) is { } initializer
        && initializer.DescendantNodes().OfType<IdentifierNameSyntax>()
            .Any(name => constructor.Parameters.Any(parameter => parameter.Name == name.Identifier.ValueText));

    /// <summary>The constructor of the base class that is called, and its arguments; null unless their number identifies it.</summary>
    public static (IMethodSymbol Called, SeparatedSyntaxList<ArgumentSyntax> Arguments)? BaseCall(
        IMethodSymbol constructor, SyntaxNode syntax)
    {
        ArgumentListSyntax? list = syntax switch
        {
            TypeDeclarationSyntax type => type.BaseList?.Types.OfType<PrimaryConstructorBaseTypeSyntax>().FirstOrDefault()?.ArgumentList,
            ConstructorDeclarationSyntax { Initializer: { RawKind: (int)SyntaxKind.BaseConstructorInitializer } initializer } =>
                initializer.ArgumentList,
            _ => null,
        };
        IMethodSymbol[] candidates = [.. (constructor.ContainingType.BaseType?.InstanceConstructors ?? [])
            .Where(candidate => candidate.Parameters.Length == list?.Arguments.Count && !IsCopy(candidate))];
        return candidates.Length == 1 ? (candidates[0], list!.Arguments) : null;
    }

    /// <summary>The value that a call passes for a parameter, by name or by position.</summary>
    public static ExpressionSyntax? ArgumentFor(IParameterSymbol parameter, SeparatedSyntaxList<ArgumentSyntax> arguments) => arguments
        .Where((argument, position) =>
            argument.NameColon is { } named ? named.Name.Identifier.ValueText == parameter.Name : position == parameter.Ordinal)
        .FirstOrDefault()?.Expression;

    public static ExpressionSyntax? InitializerOf(ISymbol member) => member.DeclaringSyntaxReferences.FirstOrDefault()?.GetSyntax() switch
    {
        PropertyDeclarationSyntax property => property.Initializer?.Value,
        VariableDeclaratorSyntax field => field.Initializer?.Value,
        _ => null,
    };

    private static bool Stores(IMethodSymbol constructor, IParameterSymbol parameter, ISymbol member, bool inAnyOrder)
    {
        if (SyntaxOf(constructor) is not { } syntax)
            // The source is unknown. Even a record may declare a positional property itself: 'int A { get; } = A + 1'.
            return false;
        if (!SymbolEqualityComparer.Default.Equals(member.ContainingType.OriginalDefinition, constructor.ContainingType.OriginalDefinition))
            return PassesToBase(constructor, syntax, parameter, member, inAnyOrder);
        return syntax is TypeDeclarationSyntax
            ? ((member.IsImplicitlyDeclared || IsPositional(member)) && (inAnyOrder || ObjectParser.Matches(parameter, member)))
                || (InitializerOf(member) is IdentifierNameSyntax name && name.Identifier.ValueText == parameter.Name)
            : Assignments(syntax).Any(assignment => NameOf(assignment.Left) == member.Name && NameOf(assignment.Right) == parameter.Name)
                && (member is not IPropertySymbol { SetMethod: { } setter } || Accessors.IsAutomatic(setter));
    }

    /// <summary>Whether the parameter is passed on unchanged to a constructor of the base class that stores it.</summary>
    private static bool PassesToBase(
        IMethodSymbol constructor, SyntaxNode syntax, IParameterSymbol parameter, ISymbol member, bool inAnyOrder)
    {
        if (BaseCall(constructor, syntax) is not var (called, arguments))
            return false;
        int position = arguments.IndexOf(argument => argument.NameColon is null && NameOf(argument.Expression) == parameter.Name);
        return position >= 0 && Stores(called, called.Parameters[position], member, inAnyOrder) && HasNoOtherCode(called);
    }

    private static bool HasNoOtherCode(IMethodSymbol constructor) => SyntaxOf(constructor) switch
    {
        null or TypeDeclarationSyntax => true,
        ConstructorDeclarationSyntax { Initializer.RawKind: (int)SyntaxKind.ThisConstructorInitializer } => false,
        ConstructorDeclarationSyntax syntax => Assignments(syntax).Count() == constructor.Parameters.Length - BaseArgumentCount(syntax)
            && (syntax.Body is null
                || syntax.Body.Statements.All(static statement => statement is ExpressionStatementSyntax
                {
                    Expression: AssignmentExpressionSyntax { RawKind: (int)SyntaxKind.SimpleAssignmentExpression }
                })),
        _ => false,
    };

    private static int BaseArgumentCount(ConstructorDeclarationSyntax syntax) => syntax.Initializer?.ArgumentList.Arguments.Count ?? 0;

    private static IEnumerable<(ExpressionSyntax Left, ExpressionSyntax Right)> Assignments(SyntaxNode constructor)
    {
        if (constructor is not ConstructorDeclarationSyntax syntax)
            yield break;
        IEnumerable<ExpressionSyntax> expressions = syntax.ExpressionBody is { } arrow ? [arrow.Expression]
            : syntax.Body?.Statements.OfType<ExpressionStatementSyntax>().Select(static statement => statement.Expression) ?? [];
        foreach (AssignmentExpressionSyntax assignment in expressions.OfType<AssignmentExpressionSyntax>()
            .Where(static assignment => assignment.IsKind(SyntaxKind.SimpleAssignmentExpression)))
        {
            if (assignment is { Left: TupleExpressionSyntax left, Right: TupleExpressionSyntax right }
                && left.Arguments.Count == right.Arguments.Count)
            {
                for (int i = 0; i < left.Arguments.Count; i++)
                    yield return (left.Arguments[i].Expression, right.Arguments[i].Expression);
            }
            else
            {
                yield return (assignment.Left, assignment.Right);
            }
        }
    }

    private static string? NameOf(ExpressionSyntax expression) => expression switch
    {
        IdentifierNameSyntax name => name.Identifier.ValueText,
        MemberAccessExpressionSyntax { Expression: ThisExpressionSyntax, Name: IdentifierNameSyntax name } => name.Identifier.ValueText,
        _ => null,
    };

    private static bool IsPositional(ISymbol member) => member.DeclaringSyntaxReferences.FirstOrDefault()?.GetSyntax() is ParameterSyntax;

    private static bool IsCopy(IMethodSymbol constructor) =>
        constructor.Parameters.Length == 1
        && SymbolEqualityComparer.Default.Equals(constructor.Parameters[0].Type, constructor.ContainingType);

    private static SyntaxNode? SyntaxOf(IMethodSymbol constructor) => constructor.DeclaringSyntaxReferences.FirstOrDefault()?.GetSyntax();
}
