using System.Collections.Generic;
using System.Collections.Immutable;
using System.Composition;
using System.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CodeFixes;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Operations;

namespace ReplicatedState.CodeFixes.Determinism;

/// <summary>
/// RSM1008: replaces the collection by one that is sorted by key, if the keys have an order, or by one that keeps the order of insertion.
/// </summary>
[ExportCodeFixProvider(LanguageNames.CSharp, Name = nameof(OrderCollectionFix)), Shared]
public sealed class OrderCollectionFix : SyntaxFix
{
    /// <inheritdoc/>
    public override ImmutableArray<string> FixableDiagnosticIds { get; } = ["RSM1008"];

    internal override IEnumerable<Rewrite> Rewrites(Finding finding)
    {
        // A method that takes the hash table as a class would not take the other collection.
        if (finding.Model.GetOperation(finding.Node) is { } used
            && (used as IArgumentOperation ?? used.Parent as IArgumentOperation)?.Parameter?.Type.TypeKind == TypeKind.Class)
            yield break;
        foreach (ISymbol member in finding.Node.DescendantNodesAndSelf()
            .OfType<SimpleNameSyntax>()
            .Where(static name => !IsLookedUp(name))
            .Select(name => finding.Model.GetSymbolInfo(name).Symbol)
            .Where(static symbol => symbol is IFieldSymbol or IPropertySymbol)
            .OfType<ISymbol>())
        {
            var type = (member is IFieldSymbol field ? field.Type : ((IPropertySymbol)member).Type) as INamedTypeSymbol;
            if (type is not { Name: "Dictionary" or "HashSet", TypeArguments.IsEmpty: false }
                || MemberDeclarations.Find(finding.Root, member) is not { } declaration
                || MemberDeclarations.TypeOf(declaration) is not GenericNameSyntax written)
                continue;
            if (IsChangedInItsLoop(finding, member))
                yield break;
            bool isMap = type.Name == "Dictionary";
            if (HasOrder(type.TypeArguments[0])
                && Changed(
                    finding.Root, declaration, written, isMap ? "SortedDictionary" : "SortedSet", type.TypeArguments[0]) is { } sorted
                && FileCompiles(finding, sorted))
                yield return new Rewrite($"Keep '{member.Name}' sorted: {(isMap ? "SortedDictionary" : "SortedSet")}", sorted, "Sorted");
            if (isMap && Changed(finding.Root, declaration, written, "OrderedDictionary", key: null) is { } ordered
                && FileCompiles(finding, ordered))
                yield return new Rewrite($"Keep '{member.Name}' in the order of insertion: OrderedDictionary", ordered, "Ordered");
            yield break;
        }
    }

    /// <summary>In <c>_groups[name].First()</c>, the collection without an order is the element.</summary>
    private static bool IsLookedUp(SimpleNameSyntax name) => Whole(name).Parent
        is ElementAccessExpressionSyntax or MemberAccessExpressionSyntax { Name.Identifier.Text: "GetValueOrDefault" };

    /// <summary>A hash table lets its loop remove elements and replace values. The ordered collections throw then.</summary>
    private static bool IsChangedInItsLoop(Finding finding, ISymbol member)
    {
        return finding.Root.DescendantNodes().OfType<CommonForEachStatementSyntax>().Any(loop =>
            loop.Expression is not InvocationExpressionSyntax
            {
                Expression: MemberAccessExpressionSyntax { Name.Identifier.Text: "ToArray" or "ToList" },
            }
            && Uses(loop.Expression).Any()
            && Uses(loop.Statement).Any(static use => use.Parent switch
            {
                MemberAccessExpressionSyntax call => call.Name.Identifier.Text is "Remove" or "RemoveWhere" or "Clear",
                ElementAccessExpressionSyntax { Parent: AssignmentExpressionSyntax assignment } element => assignment.Left == element,
                var other => other is ElementAccessExpressionSyntax { Parent: PrefixUnaryExpressionSyntax or PostfixUnaryExpressionSyntax },
            }));

        IEnumerable<SyntaxNode> Uses(SyntaxNode code) => code.DescendantNodesAndSelf()
            .OfType<SimpleNameSyntax>()
            .Where(name => SymbolEqualityComparer.Default.Equals(finding.Model.GetSymbolInfo(name).Symbol, member))
            .Select(Whole);
    }

    /// <summary>A member's name with the object before it.</summary>
    private static SyntaxNode Whole(SimpleNameSyntax name) =>
        name.Parent is MemberAccessExpressionSyntax access && access.Name == name ? access : name;

    /// <summary>
    /// A sorted collection merges keys that compare as equal. A tuple compares its strings by a culture, and an application's type may
    /// compare only a part of itself.
    /// </summary>
    private static bool HasOrder(ITypeSymbol key) => key is INamedTypeSymbol { IsTupleType: true } tuple
        ? tuple.TupleElements.All(static element => element.Type.SpecialType != SpecialType.System_String && HasOrder(element.Type))
        : key.TypeKind == TypeKind.Enum
        || (key.ContainingNamespace?.ToDisplayString() is "System" or "System.Numerics" or "System.Text"
            && key.AllInterfaces.Any(static contract => contract.Name == "IComparable"));

    /// <summary>
    /// The file with another collection; null if the member's initializer can't be converted. Strings are sorted ordinally.
    /// </summary>
    private static CompilationUnitSyntax? Changed(
        CompilationUnitSyntax root, MemberDeclarationSyntax declaration, GenericNameSyntax written, string name, ITypeSymbol? key)
    {
        TypeSyntax type = written.WithIdentifier(SyntaxFactory.Identifier(name)).WithTriviaFrom(written);
        if (MemberDeclarations.InitializerOf(declaration) is not { Value: { } value } initializer)
            return root.ReplaceNode(written, type);
        bool isEmpty = value is CollectionExpressionSyntax { Elements.Count: 0 }
            or BaseObjectCreationExpressionSyntax { Initializer: null, ArgumentList: null or { Arguments.Count: 0 } };
        string? comparer = value is BaseObjectCreationExpressionSyntax { Initializer: null, ArgumentList.Arguments: { Count: 1 } arguments }
            && arguments[0].ToString() is var argument
            && argument.StartsWith("StringComparer.", System.StringComparison.Ordinal)
            ? argument
            : null;
        if (!isEmpty && comparer is null)
            return null;
        bool isText = key?.SpecialType == SpecialType.System_String;
        ExpressionSyntax made = comparer is null && !isText
            ? value is CollectionExpressionSyntax ? value : SyntaxFactory.ParseExpression("new()")
            : SyntaxFactory.ParseExpression($"new({comparer ?? "StringComparer.Ordinal"})");
        return Import(
            root.ReplaceNodes([written, (SyntaxNode)initializer.Value], (old, _) => old == written ? type : made.WithTriviaFrom(old)),
            isText ? "System" : null);
    }
}
