using System.Collections.Generic;
using System.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;
using ReplicatedState.Generators.Model;
using ReplicatedState.Generators.Parsing;

namespace ReplicatedState.Analyzers.Determinism;

/// <summary>
/// Finds commands that replace a collection of the state by one with another comparer that a snapshot can't record. A comparer is code, and
/// only the ordinal comparers of strings have a name in snapshots.
/// </summary>
internal static class ReplacedComparer
{
    public static void Inspect(IOperation operation, Body body, BodyFacts facts)
    {
        if (operation is not ISimpleAssignmentOperation { Target: IMemberReferenceOperation { Member: { } member } target } assignment
            || CollectionComparers.ModelOf(target.Type) is not { } declared || !member.HasAttribute(KnownNames.StateAttribute))
            return;
        foreach (IOperation value in Branches(assignment.Value))
        {
            if (CollectionComparers.Of(value, body) is not { } given)
                continue;
            if (IsConstruction(body.Owner))
            {
                if (given != CollectionComparers.Default && !HasName(given, value.Type) && !StateParser.HasInitializer(member))
                    facts.Add(
                        DeterminismRules.LostComparer,
                        value.Syntax,
                        member.Name,
                        $"gets {given} in a constructor, and no snapshot can be written with that; "
                        + "make the member readonly, or pass the comparer in its declaration");
                continue;
            }

            if (HasName(given, value.Type) && !ReturnsToConstructors(member, given, body))
                continue;

            // If a new machine has no collection there, a snapshot restores one with the default comparer.
            bool isKept = declared.Refill != CollectionRefill.Never && body.Source?.InitialOf(member).Count > 0;
            if ((isKept ? CollectionComparers.OfMember(member, body) : CollectionComparers.Default) is { } first && first != given)
                facts.Add(
                    DeterminismRules.LostComparer,
                    value.Syntax,
                    member.Name,
                    $"gets {Describe(given)} here instead of {Describe(first)}, and a snapshot can't restore that; "
                    + "pass the comparer of the declaration, or clear and refill the collection");
        }
    }

    /// <summary>Whether a snapshot can name a comparer.</summary>
    private static bool HasName(string comparer, ITypeSymbol? type) => CollectionComparers.IsText(type)
        && (comparer is "StringComparer.Ordinal" or "StringComparer.OrdinalIgnoreCase"
            || comparer.Length == 0 && CollectionComparers.KindOf(type) == CollectionComparer.Equality);

    /// <summary>A snapshot names the default comparer only in place of an initializer's, so a restore keeps the constructor's.</summary>
    private static bool ReturnsToConstructors(ISymbol member, string given, Body body) =>
        given == CollectionComparers.Default
        && !StateParser.HasInitializer(member)
        && CollectionComparers.OfMember(member, body) != "StringComparer.Ordinal";

    /// <summary>Whether code runs before a snapshot is restored.</summary>
    public static bool IsConstruction(ISymbol owner) =>
        owner is not IMethodSymbol || owner is IMethodSymbol { MethodKind: MethodKind.Constructor };

    /// <summary>The alternatives of which one is assigned.</summary>
    public static IEnumerable<IOperation> Branches(IOperation? value) => Body.Unwrap(value) switch
    {
        IConditionalOperation conditional => Branches(conditional.WhenTrue).Concat(Branches(conditional.WhenFalse)),
        ICoalesceOperation coalesce => Branches(coalesce.Value).Concat(Branches(coalesce.WhenNull)),
        ISwitchExpressionOperation choice => choice.Arms.SelectMany(static arm => Branches(arm.Value)),
        { } one => [one],
        null => [],
    };

    private static string Describe(string comparer) => comparer.Length == 0 ? "the default comparer" : comparer;
}
