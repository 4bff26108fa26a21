using System.Collections.Generic;
using System.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace ReplicatedState.Generators.Parsing;

/// <summary>
/// Finds code that sets an ignored member of any object, such as a constructor that sets the parent of its children. No snapshot holds
/// such a member, so a restore must run that code.
/// </summary>
internal static class IgnoredMembers
{
    /// <summary>Whether one of the methods sets an ignored member, or calls code in this project that does.</summary>
    public static bool AreSetBy(IEnumerable<IMethodSymbol> methods, Compilation compilation)
    {
        var seen = new HashSet<ISymbol>(SymbolEqualityComparer.Default);
        var open = new Stack<IMethodSymbol>(methods);
        while (open.Count > 0)
        {
            IMethodSymbol method = open.Pop().OriginalDefinition;
            if (!seen.Add(method))
                continue;
            foreach ((SyntaxNode node, ISymbol used) in CodeOf(method).SelectMany(code => SymbolsIn(code, compilation)))
            {
                if (used is IFieldSymbol or IPropertySymbol && !used.IsStatic && InstanceFields.IsIgnored(used) && IsChanged(node))
                    return true;
                foreach (IMethodSymbol called in MethodsOf(used).OfType<IMethodSymbol>())
                    open.Push(called);
            }
        }

        return false;
    }

    /// <summary>
    /// An ignored member of a struct whose initializer this constructor runs, but <c>new()</c> doesn't; null if there is none.
    /// </summary>
    public static string? InitializedOnlyBy(IMethodSymbol constructor) =>
        constructor is { Parameters.IsEmpty: false, ContainingType: { IsValueType: true } type }
        && type.InstanceConstructors.Any(static other => other is { Parameters.IsEmpty: true, IsImplicitlyDeclared: true })
            ? type.GetMembers()
                .FirstOrDefault(static member => !member.IsStatic
                    && InstanceFields.IsIgnored(member)
                    && MemberInitializer.Of(member) is { } value
                    && !StateParser.IsNullOrDefault(value))?.Name
            : null;

    /// <summary>The code of a primary constructor is the call of its base class, and the initializers of its type.</summary>
    private static IEnumerable<SyntaxNode> CodeOf(IMethodSymbol method) => method.CodeReferences()
        .Select(static reference => reference.GetSyntax())
        .SelectMany(static code => code is TypeDeclarationSyntax type
            ? type.DescendantNodes(node => node == type || node is BaseListSyntax or PropertyDeclarationSyntax)
                .Where(static node => node is PrimaryConstructorBaseTypeSyntax or EqualsValueClauseSyntax or FieldDeclarationSyntax)
            : code is ParameterSyntax ? [] : [code]);

    private static IEnumerable<(SyntaxNode Node, ISymbol Symbol)> SymbolsIn(SyntaxNode code, Compilation compilation)
    {
        if (!compilation.ContainsSyntaxTree(code.SyntaxTree))
            return [];
        SemanticModel model = compilation.GetSemanticModel(code.SyntaxTree);
        return code.DescendantNodesAndSelf()
            .Where(static node => node is SimpleNameSyntax or ConstructorInitializerSyntax or PrimaryConstructorBaseTypeSyntax)
            .Select(node => (Node: node, Symbol: model.GetSymbolInfo(node).Symbol!))
            .Where(static found => found.Symbol is not null);
    }

    /// <summary>Whether a member is assigned or filled. Code that reads it, or empties a cache, needn't run at a restore.</summary>
    private static bool IsChanged(SyntaxNode name)
    {
        SyntaxNode access = name.Parent is MemberBindingExpressionSyntax
            || (name.Parent is MemberAccessExpressionSyntax outer && outer.Name == name) ? name.Parent : name;
        return access.Parent switch
        {
            AssignmentExpressionSyntax assignment => assignment.Left == access && !StateParser.IsNullOrDefault(assignment.Right),
            PostfixUnaryExpressionSyntax { OperatorToken.Text: "++" or "--" }
                or PrefixUnaryExpressionSyntax { OperatorToken.Text: "++" or "--" } => true,
            ArgumentSyntax argument => argument.RefKindKeyword.Text is "ref" or "out"
                || (argument.Parent is TupleExpressionSyntax { Parent: AssignmentExpressionSyntax all } tuple && all.Left == tuple),
            ElementAccessExpressionSyntax { Parent: AssignmentExpressionSyntax assignment } element => assignment.Left == element,
            MemberAccessExpressionSyntax { Parent: InvocationExpressionSyntax } call =>
                call.Name.Identifier.ValueText is "Add" or "AddLast" or "AddRange" or "Enqueue" or "Insert" or "Push" or "TryAdd",
            _ => false,
        };
    }

    private static IMethodSymbol?[] MethodsOf(ISymbol used) => used switch
    {
        IMethodSymbol method => [method.ReducedFrom ?? method],
        IPropertySymbol property => [property.SetMethod],
        _ => [],
    };
}
