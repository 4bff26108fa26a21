using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace ReplicatedState.Analyzers.Determinism;

/// <summary>
/// Finds hash codes that are used as values. Hash codes within another GetHashCode aren't reported, because only hash tables use them.
/// </summary>
internal static class HashCodes
{
    private const string Name = "GetHashCode";

    public static void Inspect(IInvocationOperation invocation, Body body, BodyFacts facts) =>
        Inspect(invocation, invocation.TargetMethod, body, facts, isCertain: !invocation.TargetMethod.IsStatic);

    public static void Inspect(IMethodReferenceOperation reference, Body body, BodyFacts facts) =>
        Inspect(reference, reference.Method, body, facts, isCertain: false);

    /// <summary>Whether code computes a hash code itself, and so may use other hash codes.</summary>
    public static bool IsInHashCode(ISymbol owner) =>
        owner is IMethodSymbol { Name: Name }
        || owner is IMethodSymbol { MethodKind: MethodKind.ExplicitInterfaceImplementation }
            && owner.Name.EndsWith("." + Name, System.StringComparison.Ordinal);

    private static void Inspect(IOperation use, IMethodSymbol method, Body body, BodyFacts facts, bool isCertain)
    {
        if (IsHashCode(method) && !IsInHashCode(body.Owner) && !IsForComparer(use))
            facts.Add(DeterminismRules.HashCode, use.Syntax, isCertain: isCertain);
    }

    /// <summary>Whether code is the hash function that <c>EqualityComparer.Create</c> gets.</summary>
    private static bool IsForComparer(IOperation? operation) =>
        operation is IArgumentOperation { Parameter.Name: "getHashCode" } || (operation is not null && IsForComparer(operation.Parent));

    // System.HashCode and similar types are in the table of hazardous symbols.
    private static bool IsHashCode(IMethodSymbol method) =>
        method is { Name: Name, ReturnType.SpecialType: SpecialType.System_Int32 }
            and ({ IsStatic: false } or { ContainingType.SpecialType: SpecialType.System_String });
}
