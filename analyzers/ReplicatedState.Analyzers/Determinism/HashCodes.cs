using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace ReplicatedState.Analyzers.Determinism;

/// <summary>
/// Finds hash codes that are used as values. Hash codes within another GetHashCode aren't reported, because only hash tables use them.
/// </summary>
internal static class HashCodes
{
    private const string Name = "GetHashCode";

    public static void Inspect(IInvocationOperation invocation, Body body, BodyFacts facts)
    {
        if (IsHashCode(invocation.TargetMethod) && !IsInHashCode(body.Owner))
            facts.Add(DeterminismRules.HashCode, invocation.Syntax, isCertain: !invocation.TargetMethod.IsStatic);
    }

    /// <summary>A method group may also become the hash function of a comparer.</summary>
    public static void Inspect(IMethodReferenceOperation reference, Body body, BodyFacts facts)
    {
        if (IsHashCode(reference.Method)
            && !IsInHashCode(body.Owner)
            && reference.Parent?.Parent is not IArgumentOperation { Parameter.Name: "getHashCode" })
            facts.Add(DeterminismRules.HashCode, reference.Syntax, isCertain: false);
    }

    /// <summary>Whether code computes a hash code itself, and so may use other hash codes.</summary>
    public static bool IsInHashCode(ISymbol owner) =>
        owner is IMethodSymbol { Name: Name }
        || owner is IMethodSymbol { MethodKind: MethodKind.ExplicitInterfaceImplementation }
            && owner.Name.EndsWith("." + Name, System.StringComparison.Ordinal);

    // System.HashCode and similar types are in the table of hazardous symbols.
    private static bool IsHashCode(IMethodSymbol method) =>
        method is { Name: Name, ReturnType.SpecialType: SpecialType.System_Int32 }
            and ({ IsStatic: false } or { ContainingType.SpecialType: SpecialType.System_String });
}
