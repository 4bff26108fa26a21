using System.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;
using ReplicatedState.Generators.Parsing;

namespace ReplicatedState.Analyzers.Determinism;

/// <summary>
/// Finds state that is compared with a static object by reference, such as <c>_unit == Unit.Kilogram</c>. A restored machine has an object
/// of its own there, which is never the same.
/// </summary>
internal static class StaticComparison
{
    public static void Inspect(IOperation operation, Body body, BodyFacts facts)
    {
        if (operation is IBinaryOperation
            {
                OperatorKind: BinaryOperatorKind.Equals or BinaryOperatorKind.NotEquals,
                OperatorMethod: null or { ContainingType.IsRecord: true }
            } comparison)
            Compare(comparison.LeftOperand, comparison.RightOperand, body, facts);
        else if (operation is IInvocationOperation
        {
            TargetMethod:
            {
                Name: "Equals" or "ReferenceEquals",
                ContainingType: { SpecialType: SpecialType.System_Object } or { IsRecord: true }
            }
        } call && call.Arguments.Length == (call.Instance is null ? 2 : 1))
            Compare(call.Instance ?? call.Arguments[0].Value, call.Arguments[call.Instance is null ? 1 : 0].Value, body, facts);
    }

    private static void Compare(IOperation one, IOperation other, Body body, BodyFacts facts)
    {
        if (Report(one, other, body, facts))
            return;
        Report(other, one, body, facts);
    }

    /// <summary>The generated equality of a record compares its collections by reference.</summary>
    private static ISymbol? CollectionIn(INamedTypeSymbol type, bool hasElements) =>
        type.IsRecord && type.GetMembers("Equals").All(static method => method.IsImplicitlyDeclared)
            ? type.GetMembers().OfType<IFieldSymbol>()
                .Where(field => !field.IsStatic && IsComparedByReference(field.Type) && (hasElements || !MayComeBackAsSame(field.Type)))
                .Select(static field => field.AssociatedSymbol ?? field)
                .FirstOrDefault()
            : null;

    private static bool IsComparedByReference(ITypeSymbol type) =>
        type is IArrayTypeSymbol || (SharedParts.IsCollection(type) && ObjectRoots.IsOfFramework(type));

    /// <summary>Null and the empty immutable collections are the same after a restore.</summary>
    private static bool MayComeBackAsSame(ITypeSymbol type) =>
        type.NullableAnnotation == NullableAnnotation.Annotated || type.ContainingNamespace?.Name == "Immutable";

    private static bool HasElements(ISymbol shared, Body body) => (body.Source?.InitialOf(shared) ?? [])
        .SelectMany(static initial => initial.Value.DescendantsAndSelf())
        .Any(static part => part is ICollectionExpressionOperation { Elements.IsEmpty: false });

    private static bool Report(IOperation value, IOperation kept, Body body, BodyFacts facts)
    {
        IOperation? state = Body.Unwrap(kept);
        if (Body.Unwrap(value) is not IMemberReferenceOperation
            {
                Instance: null,
                Member: { IsStatic: true } shared,
                Type: INamedTypeSymbol type
            }
            || shared is not (IFieldSymbol or IPropertySymbol)
            || state is null || ObjectRoots.Of(state, body).Member is not { } member)
            return false;
        string? compared = SharedUses.HasIdentity(type) ? type.ToShortName()
            : CollectionIn(type, HasElements(shared, body)) is { } collection ? $"{type.ToShortName()}.{collection.Name}"
            : null;
        if (compared is null)
            return false;
        facts.Add(
            DeterminismRules.AliasedState,
            value.Syntax,
            detail: $"'{member.Name}' and in the static '{shared.Name}', and a command compares '{compared}' by reference");
        return true;
    }
}
