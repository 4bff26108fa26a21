using System;
using System.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace ReplicatedState.CodeFixes.Determinism;

/// <summary>Changes the arguments in <c>[with(arguments), elements]</c>.</summary>
internal static class CollectionArguments
{
    /// <summary>The collection with changed arguments. One without <c>with</c> counts as having none.</summary>
    public static CollectionExpressionSyntax Change(
        CollectionExpressionSyntax collection, Func<ArgumentListSyntax, ArgumentListSyntax> change)
    {
        if (collection.Elements.FirstOrDefault() is WithElementSyntax given)
            return collection.ReplaceNode(given.ArgumentList, change(given.ArgumentList));
        WithElementSyntax added = SyntaxFactory.WithElement(change(SyntaxFactory.ArgumentList()));
        if (collection.Elements.Count == 0)
            return collection.AddElements(added);
        added = added.WithLeadingTrivia(collection.Elements[0].GetLeadingTrivia()
            .Reverse()
            .TakeWhile(static trivia => trivia.IsKind(SyntaxKind.WhitespaceTrivia)));
        SyntaxToken comma = SyntaxFactory.Token(SyntaxKind.CommaToken).WithTrailingTrivia(collection.OpenBracketToken.TrailingTrivia
            .Where(static trivia => trivia.IsKind(SyntaxKind.EndOfLineTrivia))
            .DefaultIfEmpty(SyntaxFactory.Space));
        SyntaxNodeOrTokenList elements = collection.Elements.GetWithSeparators().InsertRange(0, [added, comma]);
        return collection.WithElements(SyntaxFactory.SeparatedList<CollectionElementSyntax>(elements));
    }
}
