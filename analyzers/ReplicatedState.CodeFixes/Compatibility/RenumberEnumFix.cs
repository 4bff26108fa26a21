using System.Collections.Generic;
using System.Collections.Immutable;
using System.Composition;
using System.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CodeFixes;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace ReplicatedState.CodeFixes.Compatibility;

/// <summary>RSM3008: gives the members of an enumeration the numbers with which they were released.</summary>
[ExportCodeFixProvider(LanguageNames.CSharp, Name = nameof(RenumberEnumFix)), Shared]
public sealed class RenumberEnumFix : SyntaxFix
{
    /// <inheritdoc/>
    public override ImmutableArray<string> FixableDiagnosticIds { get; } = ["RSM3008"];

    internal override IEnumerable<Rewrite> Rewrites(Finding finding)
    {
        if (finding.Node.FirstAncestorOrSelf<EnumDeclarationSyntax>() is not { } declaration
            || !finding.Diagnostic.Properties.TryGetValue("FixData", out string? data)
            || data is null)
            yield break;
        Dictionary<string, string> released = data.Split(',')
            .Select(static part => part.Split('='))
            .Where(static pair => pair.Length == 2)
            .ToDictionary(static pair => pair[0].Trim(), static pair => pair[1].Trim());
        var present = new HashSet<string>(declaration.Members.Select(static member => member.Identifier.ValueText));

        // The fix can't restore a removed member, and it can only continue numbers that fit into a long.
        if (released.Count == 0
            || !released.Keys.All(present.Contains)
            || !released.Values.All(static number => long.TryParse(number, out _)))
            yield break;
        long next = released.Values.Max(long.Parse);
        bool isFlags = finding.Model.GetDeclaredSymbol(declaration)?.GetAttributes()
            .Any(static attribute => attribute.AttributeClass?.Name == "FlagsAttribute") == true;
        // The next number would be a combination of released flags, and only the author knows whether a new member is meant as one.
        if (isFlags && present.Count > released.Count)
            yield break;
        // The same holds for a new member with a value: it may be an alias, or its number may have a meaning elsewhere.
        if (declaration.Members.Any(member => member.EqualsValue is not null && !released.ContainsKey(member.Identifier.ValueText)))
            yield break;
        var numbered = new List<EnumMemberDeclarationSyntax>();
        foreach (EnumMemberDeclarationSyntax member in declaration.Members)
            numbered.Add(WithNumber(member, released.TryGetValue(member.Identifier.ValueText, out string number) ? number : $"{++next}"));
        yield return new Rewrite(
            "Restore the released numbers",
            finding.Root.ReplaceNode(
                declaration, declaration.WithMembers(SyntaxFactory.SeparatedList(numbered, declaration.Members.GetSeparators()))));
    }

    private static EnumMemberDeclarationSyntax WithNumber(EnumMemberDeclarationSyntax member, string number)
    {
        EqualsValueClauseSyntax value = SyntaxFactory.EqualsValueClause(SyntaxFactory.ParseExpression(number))
            .WithEqualsToken(
                SyntaxFactory.Token(SyntaxKind.EqualsToken).WithLeadingTrivia(SyntaxFactory.Space).WithTrailingTrivia(SyntaxFactory.Space));
        return member.WithEqualsValue(null).WithoutTrailingTrivia().WithEqualsValue(value).WithTrailingTrivia(member.GetTrailingTrivia());
    }
}
