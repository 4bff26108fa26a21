using System;
using System.Collections.Generic;
using System.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using ReplicatedState.Generators.Model;

namespace ReplicatedState.Analyzers.Shape;

/// <summary>Finds what a setter does to the other members of an object while a decoder assigns them one after the other.</summary>
/// <param name="type">The object's type.</param>
/// <param name="types">All types of the machine.</param>
/// <param name="isSent">Whether callers send it.</param>
/// <param name="isSaved">Whether the state contains it.</param>
internal sealed class SetterEffects(TypeModel type, EquatableArray<TypeModel> types, bool isSent, bool isSaved)
{
    private const string Again = "and does so again whenever the object is decoded";
    private const string UseMethod = "do that in a method instead";
    private const string DeclareAlike = "declare both with 'init', or both with a plain 'set'";

    private readonly int[] _assignments = type.Creation is { } creation
        ? [.. creation.Assignments]
        : [.. Enumerable.Range(0, type.Members.Count).Where(place => type.Members[place].Role == MemberRole.Assignment)];

    /// <summary>Returns the end of a sentence that begins with the setter, and the remedy; null if it does no harm.</summary>
    public (string Effect, string Advice)? Of(AccessorDeclarationSyntax setter, int place)
    {
        bool isInitializer = type.Creation?.Initializers.Contains(place) ?? type.Members[place].Role == MemberRole.Initializer;
        if (setter.IsKind(SyntaxKind.GetAccessorDeclaration) || !(isInitializer || _assignments.Contains(place)))
            return null;
        return Enumerable.Range(0, type.Members.Count)
            .Where(other => other != place && type.Members[other].Role != MemberRole.Hole)
            .Select(other => EffectOn(other, [.. UsesOf(type.Members[other].Name, setter)], place, isInitializer))
            .FirstOrDefault(static effect => effect is not null);
    }

    private (string, string)? EffectOn(int other, ExpressionSyntax[] uses, int place, bool isInitializer)
    {
        string name = type.Members[other].Name;
        bool isAssignedLater = Array.LastIndexOf(_assignments, other) > Array.LastIndexOf(_assignments, place);
        bool isGivenEarlier = type.Creation is { } creation && creation.Arguments.Concat(creation.Initializers).Contains(other);
        bool hasValue = isGivenEarlier || !isAssignedLater
            || Array.IndexOf(_assignments, other) < Array.LastIndexOf(_assignments, place);

        // A restore writes the fields afterwards. That undoes an increment, but not a change within a collection.
        if (hasValue && (isSent || (isSaved && type.Creation is not { IsComplete: true }))
            && types[type.Members[other].Type.Type].Shape != TypeShape.Set && uses.Any(IsAppendedTo) && uses.All(IsAppendedTo))
            return ($"adds to '{name}', {Again}", UseMethod);
        if (!isAssignedLater && (isSent || (isSaved && type.Creation is null)) && uses.Any(IsCounted))
            return ($"changes '{name}', {Again}", UseMethod);

        // 'Priority.Low' may name the type of the member 'Priority', and not the member.
        bool isNamedLikeType = type.Members[other].TypeName.TrimEnd('?').Split('.', ':').Last() == name;
        if (isSent && isInitializer && !hasValue && uses.Any(use => IsRead(use) && !(isNamedLikeType && MayNameType(use))))
            return ($"reads '{name}', which a caller's object gets only afterwards", DeclareAlike);
        return null;
    }

    private static IEnumerable<ExpressionSyntax> UsesOf(string member, SyntaxNode code) => code.DescendantNodes()
        .OfType<IdentifierNameSyntax>()
        .Where(name => name.Identifier.ValueText == member)
        .Select(static name => name.Parent is MemberAccessExpressionSyntax access && access.Name == name ? (ExpressionSyntax)access : name)
        .Where(static use => use is MemberAccessExpressionSyntax { Expression: InstanceExpressionSyntax }
            || (use is IdentifierNameSyntax name && (ChangingCode.IsOwnValue(name) || IsAssigned(name))));

    /// <summary>Any other use, such as a search or a <c>Clear</c>, may be what makes a second run harmless.</summary>
    private static bool IsAppendedTo(ExpressionSyntax use) => use.Parent is MemberAccessExpressionSyntax
    {
        Name.Identifier.ValueText: "Add" or "AddRange" or "Enqueue" or "Push" or "Insert" or "AddFirst" or "AddLast",
        Parent: InvocationExpressionSyntax { Parent: ExpressionStatementSyntax or ArrowExpressionClauseSyntax },
    };

    private static bool IsCounted(ExpressionSyntax use) => use.Parent?.Kind() switch
    {
        SyntaxKind.PreIncrementExpression or SyntaxKind.PostIncrementExpression => true,
        SyntaxKind.PreDecrementExpression or SyntaxKind.PostDecrementExpression => true,
        SyntaxKind.AddAssignmentExpression or SyntaxKind.SubtractAssignmentExpression => IsAssigned(use),
        _ => false,
    };

    private static bool MayNameType(ExpressionSyntax use) => use is IdentifierNameSyntax
        && (SyntaxFacts.IsInTypeOnlyContext(use) || use.Parent is MemberAccessExpressionSyntax or ConstantPatternSyntax);

    private static bool IsAssigned(ExpressionSyntax use) =>
        use.Parent is AssignmentExpressionSyntax { Parent: not InitializerExpressionSyntax } assignment && assignment.Left == use;

    private static bool IsRead(ExpressionSyntax use) => !IsAssigned(use) && !IsCounted(use) && !IsAppendedTo(use)
        && !use.Ancestors().Any(static outer => outer is ThrowExpressionSyntax or ThrowStatementSyntax
            or InvocationExpressionSyntax { Expression: IdentifierNameSyntax { Identifier.ValueText: "nameof" } });
}
