using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace ReplicatedState.Analyzers.Determinism;

/// <summary>Records the types of the objects that a body changes within a state member, and of the objects that contain these.</summary>
internal static class ChangedTypes
{
    public static void Inspect(IOperation operation, Body body, BodyFacts facts)
    {
        IOperation? changed = operation switch
        {
            IMemberReferenceOperation member when StateWrites.IsTarget(member) => member.Instance,
            IArrayElementReferenceOperation element when StateWrites.IsTarget(element) => element.ArrayReference,
            IInvocationOperation call => call.Instance,
            _ => null,
        };
        if (ObjectRoots.Of(changed, body).Member is not { } holder
            || (operation is IInvocationOperation other
                && !StateWrites.IsMutator(other)
                && body.Source?.ChangesItsObject(other.TargetMethod) != true))
            return;
        for (; changed is not null; changed = ContainerOf(changed))
        {
            if (changed.Type is { IsReferenceType: true } type)
                facts.ChangedTypes.Add(new HeldType(holder, type));
        }
    }

    private static IOperation? ContainerOf(IOperation part) => Body.Unwrap(part) switch
    {
        IMemberReferenceOperation member => member.Instance,
        IArrayElementReferenceOperation element => element.ArrayReference,
        _ => null,
    };
}

/// <summary>The objects of one type within a state member.</summary>
internal readonly record struct HeldType(ISymbol Member, ITypeSymbol Type)
{
    public bool Equals(HeldType other) =>
        SymbolEqualityComparer.Default.Equals(Member, other.Member) && SymbolEqualityComparer.Default.Equals(Type, other.Type);

    public override int GetHashCode() => SymbolEqualityComparer.Default.GetHashCode(Member);
}
