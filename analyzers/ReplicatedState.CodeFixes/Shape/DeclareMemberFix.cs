using System.Collections.Generic;
using System.Collections.Immutable;
using System.Composition;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CodeFixes;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace ReplicatedState.CodeFixes.Shape;

/// <summary>RSM0016: marks a member as [State], or as [Transient] and so not in snapshots.</summary>
[ExportCodeFixProvider(LanguageNames.CSharp, Name = nameof(DeclareMemberFix)), Shared]
public sealed class DeclareMemberFix : SyntaxFix
{
    /// <inheritdoc/>
    public override ImmutableArray<string> FixableDiagnosticIds { get; } = ["RSM0016"];

    internal override IEnumerable<Rewrite> Rewrites(Finding finding)
    {
        (CompilationUnitSyntax root, SyntaxNode node) = (finding.Root, finding.Node);
        if (node.FirstAncestorOrSelf<MemberDeclarationSyntax>() is not { } member
            || member is not (FieldDeclarationSyntax or PropertyDeclarationSyntax)
            // It has both, or "Fix all" gets here for each variable of one declaration.
            || AttributeArguments.Find(member, "State", "Transient") is not null)
            yield break;
        yield return new Rewrite("Include it in snapshots: [State]", root.ReplaceNode(member, WithAttribute(member, "State")));
        yield return new Rewrite("Exclude it from snapshots: [Transient]", root.ReplaceNode(member, WithAttribute(member, "Transient")));
    }

    internal static MemberDeclarationSyntax WithAttribute(MemberDeclarationSyntax member, string name)
    {
        // The list is parsed, because the formatter puts one that is built from nodes on a line of its own.
        AttributeListSyntax list = SyntaxFactory.ParseMemberDeclaration($"[{name}] int member;")!.AttributeLists[0]
            .WithLeadingTrivia(member.GetLeadingTrivia());
        MemberDeclarationSyntax bare = member.WithLeadingTrivia();
        return bare.WithAttributeLists(bare.AttributeLists.Insert(0, list));
    }
}
