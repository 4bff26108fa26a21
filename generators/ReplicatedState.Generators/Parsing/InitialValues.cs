using System.Collections.Generic;
using System.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace ReplicatedState.Generators.Parsing;

/// <summary>Finds where a state member of a new machine gets its value.</summary>
internal static class InitialValues
{
    /// <summary>Whether the member's initial value may be an object that is referenced elsewhere too, and not a new one.</summary>
    public static bool MayBeShared(INamedTypeSymbol machine, ISymbol member)
    {
        IEnumerable<ExpressionSyntax?> initializers = member.DeclaringSyntaxReferences
            .Select(static reference => reference.GetSyntax())
            .Select(static syntax =>
                (syntax as VariableDeclaratorSyntax)?.Initializer ?? (syntax as PropertyDeclarationSyntax)?.Initializer)
            .Select(static initializer => initializer?.Value);

        // A restore needs the field to replace a shared value, and fails without one. So only a plain case counts for such a property.
        return member is IPropertySymbol property && !StateParser.HasBackingField(property)
            ? Assignments(Constructors(machine), member).Any(static assignment => IsName(assignment.Right))
            : Assignments(WithCalledMethods(machine), member)
                .Where(static assignment => assignment.Left is not ElementAccessExpressionSyntax)
                .Select(static assignment => assignment.Right)
                .Concat(initializers)
                .Any(MayExist);
    }

    /// <summary>Whether a constructor assigns the member. Unlike an initializer, it can access other members.</summary>
    public static bool IsSetByConstructor(INamedTypeSymbol machine, ISymbol member) => Assignments(Constructors(machine), member).Any();

    private static bool IsName(ExpressionSyntax? value) => value is IdentifierNameSyntax or MemberAccessExpressionSyntax;

    /// <summary>Whether an expression may return an object that exists already. The generated code compares the references.</summary>
    private static bool MayExist(ExpressionSyntax? value) => value switch
    {
        ParenthesizedExpressionSyntax inner => MayExist(inner.Expression),
        CastExpressionSyntax cast => MayExist(cast.Expression),
        PostfixUnaryExpressionSyntax suppressed => MayExist(suppressed.Operand),
        ConditionalExpressionSyntax choice => MayExist(choice.WhenTrue) || MayExist(choice.WhenFalse),
        BinaryExpressionSyntax both when both.IsKind(SyntaxKind.CoalesceExpression) => MayExist(both.Left) || MayExist(both.Right),
        BinaryExpressionSyntax cast when cast.IsKind(SyntaxKind.AsExpression) => MayExist(cast.Left),
        SwitchExpressionSyntax choice => choice.Arms.Any(static arm => MayExist(arm.Expression)),
        _ => value is ElementAccessExpressionSyntax or InvocationExpressionSyntax || IsName(value),
    };

    private static IEnumerable<SyntaxNode> Constructors(INamedTypeSymbol machine) => machine.InstanceConstructors
        .SelectMany(static constructor => constructor.DeclaringSyntaxReferences)
        .Select(static reference => reference.GetSyntax())
        .OfType<ConstructorDeclarationSyntax>();

    /// <summary>The constructors, and the machine's methods that they name, also through other methods.</summary>
    private static List<SyntaxNode> WithCalledMethods(INamedTypeSymbol machine)
    {
        List<SyntaxNode> code = [.. Constructors(machine)];
        var seen = new HashSet<string>();
        for (int next = 0; next < code.Count; next++)
        {
            code.AddRange(code[next].DescendantNodes().OfType<SimpleNameSyntax>()
                .Select(static name => name.Identifier.ValueText)
                .Where(seen.Add)
                .SelectMany(name => machine.GetMembers(name).OfType<IMethodSymbol>())
                .SelectMany(static method => method.CodeReferences())
                .Select(static reference => reference.GetSyntax()));
        }

        return code;
    }

    private static IEnumerable<AssignmentExpressionSyntax> Assignments(IEnumerable<SyntaxNode> code, ISymbol member) => code
        .SelectMany(static body => body.DescendantNodes().OfType<AssignmentExpressionSyntax>())
        .Where(assignment => assignment.Left.DescendantNodesAndSelf()
            .OfType<IdentifierNameSyntax>()
            .Any(name => name.Identifier.ValueText == member.Name));
}
