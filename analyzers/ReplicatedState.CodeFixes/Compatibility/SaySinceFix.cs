using System.Collections.Generic;
using System.Collections.Immutable;
using System.Composition;
using System.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CodeFixes;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace ReplicatedState.CodeFixes.Compatibility;

/// <summary>
/// RSM3012 and RSM3004: sets the machine version that added a declaration, and raises the machine's version if the current one was
/// released.
/// </summary>
[ExportCodeFixProvider(LanguageNames.CSharp, Name = nameof(SaySinceFix)), Shared]
public sealed class SaySinceFix : SyntaxFix
{
    /// <inheritdoc/>
    public override ImmutableArray<string> FixableDiagnosticIds { get; } = ["RSM3004", "RSM3012"];

    internal override IEnumerable<Rewrite> Rewrites(Finding finding)
    {
        if (!finding.Diagnostic.Properties.TryGetValue("Released", out string? text) || !int.TryParse(text, out int released)
            || finding.Node.FirstAncestorOrSelf<MemberDeclarationSyntax>() is not { Parent: ClassDeclarationSyntax type } member
            || finding.Model.GetDeclaredSymbol(type) is not { } symbol
            || symbol.GetAttributes()
                .FirstOrDefault(static attribute => attribute.AttributeClass?.Name == "ReplicatedStateMachineAttribute") is not { } machine)
            yield break;
        int version = machine.NamedArguments.FirstOrDefault(static argument => argument.Key == "Version").Value.Value is int declared
            ? declared
            : 1;
        AttributeSyntax? raised = version > released ? null : AttributeArguments.Find(type, "ReplicatedStateMachine");
        if (version <= released && raised is null)
            yield break; // the version is in another file
        int since = System.Math.Max(version, released + 1);
        (SyntaxNode? before, SyntaxNode? after) = finding.Diagnostic.Id == "RSM3012"
            ? OnMember(member, since)
            : OnParameters(member, finding, since);
        if (before is null || after is null)
            yield break;
        SyntaxNode root = raised is null
            ? finding.Root.ReplaceNode(before, after)
            : finding.Root.ReplaceNodes(
                [before, raised], (old, _) => old == before ? after : AttributeArguments.With(raised, "Version", $"{since}"));
        yield return new Rewrite($"Set Since to {since}", root, "Since");
    }

    // Several fields in one declaration share its attribute, and the others may be released.
    private static (SyntaxNode?, SyntaxNode?) OnMember(MemberDeclarationSyntax member, int since) =>
        member is not FieldDeclarationSyntax { Declaration.Variables.Count: > 1 }
        && AttributeArguments.Find(member, "Command", "State") is { } attribute
            ? (attribute, AttributeArguments.With(attribute, "Since", $"{since}"))
            : (null, null);

    /// <summary>Marks the new parameter and those after it, which need a version too.</summary>
    private static (SyntaxNode?, SyntaxNode?) OnParameters(MemberDeclarationSyntax member, Finding finding, int since)
    {
        if (!finding.Diagnostic.Properties.TryGetValue("FixData", out string? name)
            || member is not MethodDeclarationSyntax { ParameterList: var all })
            return (null, null);
        ParameterSyntax[] added = [.. all.Parameters
            .SkipWhile(parameter => parameter.Identifier.ValueText != name)
            .Where(parameter => finding.Model.GetDeclaredSymbol(parameter)?.Type.Name != "CommandContext")];
        if (added.Length == 0 || added.Any(static parameter => parameter.AttributeLists.Count > 0 || parameter.Default is null))
            return (null, null);
        AttributeListSyntax list = SyntaxFactory.ParseMemberDeclaration($"[Since({since})] int member;")!.AttributeLists[0]
            .WithTrailingTrivia(SyntaxFactory.Space);
        return (all, all.ReplaceNodes(
            added, (old, _) => old.WithoutLeadingTrivia().AddAttributeLists(list).WithLeadingTrivia(old.GetLeadingTrivia())));
    }
}
