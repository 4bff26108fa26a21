using System.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Operations;
using ReplicatedState.Analyzers.Determinism;
using ReplicatedState.Generators.Parsing;

namespace ReplicatedState.Analyzers.Correctness;

/// <summary>Finds unsynchronized changes of [Transient] members in machines whose queries run at the same time.</summary>
internal static class CacheWrites
{
    public static void Inspect(IOperation operation, Body body, BodyFacts facts)
    {
        if ((StateWrites.MemberChangedBy(operation, body, KnownNames.TransientAttribute) ?? FilledByGetter(operation, body)) is { } member
            && member.ContainingType.FindAttribute(KnownNames.MachineAttribute)?.Named("ConcurrentQueries", false) == true
            && !IsSynchronized(operation))
            facts.CacheWrites.Add(new StateWrite(member, operation.Syntax.GetLocation()));
    }

    /// <summary>The property of <c>get => field ??= …</c>.</summary>
    private static ISymbol? FilledByGetter(IOperation operation, Body body) =>
        operation is IFieldReferenceOperation { Field.AssociatedSymbol: { } property }
        && body.Owner is IMethodSymbol { MethodKind: MethodKind.PropertyGet }
        && StateWrites.IsTarget(operation)
        && property.HasAttribute(KnownNames.TransientAttribute)
            ? property
            : null;

    private static bool IsSynchronized(IOperation change)
    {
        ITypeSymbol? changer = change switch
        {
            IInvocationOperation call => call.Instance?.Type,
            IPropertyReferenceOperation { Property.IsIndexer: true } element => element.Instance?.Type,
            { Parent: IArgumentOperation { Parent: IInvocationOperation call } } => call.TargetMethod.ContainingType,
            _ => null,
        };
        return changer?.ContainingNamespace?.ToDisplayString() is "System.Collections.Concurrent" or "System.Threading"
            || changer?.Name == "ImmutableInterlocked"
            || change.Syntax.Ancestors().OfType<LockStatementSyntax>().Any();
    }
}
