using System.Collections.Generic;
using System.Collections.Immutable;
using System.Linq;
using System.Threading.Tasks;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CodeActions;
using Microsoft.CodeAnalysis.CodeFixes;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace ReplicatedState.CodeFixes;

/// <summary>
/// A code fix that rewrites the root of one file. Each diagnostic may have several fixes, and the editor offers all of them.
/// </summary>
public abstract class SyntaxFix : CodeFixProvider
{
    /// <inheritdoc/>
    public sealed override FixAllProvider GetFixAllProvider() => new SequentialFixAllProvider(this);

    /// <inheritdoc/>
    public sealed override async Task RegisterCodeFixesAsync(CodeFixContext context)
    {
        if (await context.Document.GetSyntaxRootAsync(context.CancellationToken).ConfigureAwait(false) is not CompilationUnitSyntax root
            || await context.Document.GetSemanticModelAsync(context.CancellationToken).ConfigureAwait(false) is not { } model)
            return;
        foreach (Diagnostic diagnostic in context.Diagnostics)
        {
            foreach (Rewrite rewrite in Rewrites(new Finding(root, NodeOf(root, diagnostic), model, diagnostic)))
            {
                CodeAction action = CodeAction.Create(
                    rewrite.Title,
                    _ => Task.FromResult(context.Document.WithSyntaxRoot(rewrite.Root)),
                    equivalenceKey: rewrite.EquivalenceKey);
                context.RegisterCodeFix(action, diagnostic);
            }
        }
    }

    /// <summary>The possible fixes for a diagnostic; empty if none is certain to be right.</summary>
    internal abstract IEnumerable<Rewrite> Rewrites(Finding finding);

    /// <summary>The file with one node replaced, and with a using directive for the namespace that the new node needs.</summary>
    private protected static CompilationUnitSyntax Replace(
        CompilationUnitSyntax root, SyntaxNode old, SyntaxNode replacement, string? space = null) =>
        Import(root.ReplaceNode(old, replacement.WithTriviaFrom(old)), space);

    private protected static CompilationUnitSyntax Import(CompilationUnitSyntax root, string? space)
    {
        if (space is null || root.DescendantNodes().OfType<UsingDirectiveSyntax>().Any(directive => directive.Name?.ToString() == space))
            return root;
        UsingDirectiveSyntax directive = SyntaxFactory.UsingDirective(SyntaxFactory.ParseName(" " + space))
            .WithTrailingTrivia(SyntaxFactory.EndOfLine("\n"));
        return root.AddUsings(directive);
    }

    /// <summary>The list with one more parameter or argument. Comments and line breaks between the others stay.</summary>
    private protected static SeparatedSyntaxList<T> Insert<T>(SeparatedSyntaxList<T> list, int place, T item)
        where T : SyntaxNode
    {
        SyntaxToken comma = SyntaxFactory.Token(SyntaxKind.CommaToken).WithTrailingTrivia(SyntaxFactory.Space);
        if (list.Count == 0)
            return list.Add(item);

        // The new item shares the line of its neighbour, so it takes over that one's indentation or end of line.
        T neighbour = list[System.Math.Max(place - 1, 0)];
        return SyntaxFactory.SeparatedList<T>(list.GetWithSeparators().ReplaceRange(
            neighbour,
            place == 0
                ? [item.WithLeadingTrivia(neighbour.GetLeadingTrivia()), comma, neighbour.WithoutLeadingTrivia()]
                : [neighbour.WithoutTrailingTrivia(), comma, item.WithTrailingTrivia(neighbour.GetTrailingTrivia())]));
    }

    /// <summary>Whether the member around the finding has no more errors afterwards. The rewrite must keep the file's members.</summary>
    private protected static bool Compiles(Finding finding, CompilationUnitSyntax rewritten)
    {
        if (finding.Node.FirstAncestorOrSelf<MemberDeclarationSyntax>() is not { } member)
            return false;

        // Parsed again, because a tree that was put together may have a shape that its text doesn't have.
        SyntaxTree before = finding.Model.SyntaxTree;
        SyntaxTree after = before.WithChangedText(rewritten.GetText());
        int place = Members(finding.Root).TakeWhile(other => other != member).Count();
        return Members(after.GetRoot()).ElementAtOrDefault(place) is { } changed
            && Errors(finding.Model.Compilation.ReplaceSyntaxTree(before, after).GetSemanticModel(after), changed)
            <= Errors(finding.Model, member);

        static IEnumerable<SyntaxNode> Members(SyntaxNode root) => root.DescendantNodes().OfType<MemberDeclarationSyntax>();
    }

    /// <summary>Whether the whole file has no more errors afterwards, for a rewrite of a declaration.</summary>
    private protected static bool FileCompiles(Finding finding, CompilationUnitSyntax rewritten)
    {
        SyntaxTree before = finding.Model.SyntaxTree;
        SyntaxTree after = before.WithChangedText(rewritten.GetText());
        return Errors(finding.Model.Compilation.ReplaceSyntaxTree(before, after).GetSemanticModel(after), after.GetRoot())
            <= Errors(finding.Model, finding.Root);
    }

    private static int Errors(SemanticModel model, SyntaxNode part) =>
        model.GetDiagnostics(part.Span).Count(static diagnostic => diagnostic.DefaultSeverity == DiagnosticSeverity.Error);

    private static SyntaxNode NodeOf(SyntaxNode root, Diagnostic diagnostic) =>
        root.FindNode(diagnostic.Location.SourceSpan, getInnermostNodeForTie: true);

    /// <summary>
    /// Fixes all diagnostics of a file, beginning with the last one. Each fix gets the result of the one before, such as a changed
    /// parameter list. The usual provider drops all but one of the fixes that change the same text.
    /// </summary>
    private sealed class SequentialFixAllProvider(SyntaxFix fix) : DocumentBasedFixAllProvider
    {
        protected override async Task<Document?> FixAllAsync(
            FixAllContext context, Document document, ImmutableArray<Diagnostic> diagnostics)
        {
            if (await document.GetSyntaxRootAsync(context.CancellationToken).ConfigureAwait(false) is not { } before)
                return document;
            (Diagnostic Diagnostic, SyntaxNode Node)[] findings =
                [.. diagnostics
                    .OrderByDescending(static diagnostic => diagnostic.Location.SourceSpan.Start)
                    .Select(diagnostic => (diagnostic, NodeOf(before, diagnostic)))];
            document = document.WithSyntaxRoot(before.TrackNodes(findings.Select(static finding => finding.Node).Distinct()));
            foreach ((Diagnostic diagnostic, SyntaxNode node) in findings)
            {
                if (await document.GetSyntaxRootAsync(context.CancellationToken).ConfigureAwait(false) is not CompilationUnitSyntax root
                    || root.GetCurrentNode(node) is not { } current
                    || await document.GetSemanticModelAsync(context.CancellationToken).ConfigureAwait(false) is not { } model)
                    continue;
                Rewrite chosen = fix.Rewrites(new Finding(root, current, model, diagnostic))
                    .FirstOrDefault(rewrite => rewrite.EquivalenceKey == context.CodeActionEquivalenceKey);
                if (chosen.Root is not null)
                    document = document.WithSyntaxRoot(chosen.Root);
            }

            return document;
        }
    }
}

/// <summary>The input of a fix.</summary>
/// <param name="Root">The root of the file.</param>
/// <param name="Node">The innermost node that the diagnostic marks.</param>
/// <param name="Model">The semantic model of the file.</param>
/// <param name="Diagnostic">The diagnostic.</param>
internal readonly record struct Finding(CompilationUnitSyntax Root, SyntaxNode Node, SemanticModel Model, Diagnostic Diagnostic);

/// <summary>One fix, as the editor offers it.</summary>
/// <param name="Title">The text in the editor.</param>
/// <param name="Root">The root of the file after the fix.</param>
/// <param name="Key">The key by which "fix all" finds the same fix for other diagnostics; null if that is the title.</param>
internal readonly record struct Rewrite(string Title, SyntaxNode Root, string? Key = null)
{
    public string EquivalenceKey => Key ?? Title;
}
