using System.Collections.Generic;
using System.Collections.Immutable;
using System.Composition;
using System.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CodeFixes;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace ReplicatedState.CodeFixes.Shape;

/// <summary>RSM0015: makes a member assignable, so that it can be restored.</summary>
[ExportCodeFixProvider(LanguageNames.CSharp, Name = nameof(MakeRestorableFix)), Shared]
public sealed class MakeRestorableFix : SyntaxFix
{
    /// <inheritdoc/>
    public override ImmutableArray<string> FixableDiagnosticIds { get; } = ["RSM0015"];

    internal override IEnumerable<Rewrite> Rewrites(Finding finding)
    {
        if (finding.Node.FirstAncestorOrSelf<FieldDeclarationSyntax>() is { } field
            && field.Modifiers.FirstOrDefault(static modifier => modifier.IsKind(SyntaxKind.ReadOnlyKeyword)) is { RawKind: not 0 } keyword)
        {
            FieldDeclarationSyntax assignable = field.WithModifiers(field.Modifiers.Remove(keyword));
            yield return new Rewrite(
                "Remove readonly",
                finding.Root.ReplaceNode(
                    field, field.GetFirstToken() == keyword ? assignable.WithLeadingTrivia(keyword.LeadingTrivia) : assignable));
        }
        else if (finding.Node.FirstAncestorOrSelf<PropertyDeclarationSyntax>() is { AccessorList: { } accessors } property)
        {
            SyntaxToken modifier = SyntaxFactory.Token(SyntaxKind.PrivateKeyword).WithTrailingTrivia(SyntaxFactory.Space);
            bool isPrivate = finding.Model.GetDeclaredSymbol(property)?.DeclaredAccessibility == Accessibility.Private;
            SyntaxTokenList modifiers = isPrivate ? default : SyntaxFactory.TokenList(modifier);
            AccessorListSyntax changed;
            if (accessors.Accessors.FirstOrDefault(static accessor => accessor.Keyword.IsKind(SyntaxKind.InitKeyword)) is { } old)
            {
                SyntaxToken set = SyntaxFactory.Token(SyntaxKind.SetKeyword).WithTrailingTrivia(old.Keyword.TrailingTrivia);
                changed = accessors.ReplaceNode(old, SyntaxFactory
                    .AccessorDeclaration(
                        SyntaxKind.SetAccessorDeclaration, old.AttributeLists, modifiers, set,
                        old.Body, old.ExpressionBody, old.SemicolonToken)
                    .WithLeadingTrivia(old.GetLeadingTrivia()));
            }
            else if (accessors.Accessors.All(static accessor => accessor is { Body: null, ExpressionBody: null }))
            {
                changed = accessors.AddAccessors(SyntaxFactory.AccessorDeclaration(SyntaxKind.SetAccessorDeclaration)
                    .WithModifiers(modifiers)
                    .WithSemicolonToken(SyntaxFactory.Token(SyntaxKind.SemicolonToken))
                    .WithTrailingTrivia(SyntaxFactory.Space));
            }
            else
            {
                yield break; // an automatic setter would restore a hidden field, which this getter doesn't read
            }

            CompilationUnitSyntax root = finding.Root.ReplaceNode(accessors, changed);
            if (Compiles(finding, root))
                yield return new Rewrite("Add a private setter", root);
        }
    }
}
