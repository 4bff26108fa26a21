using System.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;
using ReplicatedState.Generators.Parsing;

namespace ReplicatedState.Analyzers.Determinism;

/// <summary>Recognizes updates of a variable that give the same value in every order.</summary>
internal static class Commutative
{
    public static bool Is(ICompoundAssignmentOperation compound) => Commutes(compound.OperatorKind, compound.Target.Type);

    /// <summary><c>sum = sum + one</c>.</summary>
    public static bool IsWrittenOut(ISimpleAssignmentOperation assignment) =>
        Body.Unwrap(assignment.Value) is IBinaryOperation binary
        && Commutes(binary.OperatorKind, assignment.Target.Type)
        && AreSame(binary.LeftOperand, assignment.Target)
        && !binary.RightOperand.DescendantsAndSelf().Any(part => AreSame(part, assignment.Target));

    /// <summary><c>most = Math.Max(most, one)</c>, or <c>if (one > most) most = one;</c> if nothing else reads it meanwhile.</summary>
    public static bool IsExtremum(ISimpleAssignmentOperation assignment, ILoopOperation loop)
    {
        if (Body.Unwrap(assignment.Value) is IInvocationOperation { TargetMethod: { Name: "Max" or "Min", ContainingType.Name: "Math" } })
            return true;
        IOperation? branch = assignment.Parent?.Parent is IBlockOperation { Operations.Length: 1 } block ? block : assignment.Parent;
        return IsExact(assignment.Target.Type)
            && loop.Body.Descendants().Count(part => part.Kind == assignment.Target.Kind && AreSame(part, assignment.Target)) == 2
            && branch?.Parent is IConditionalOperation { WhenFalse: null } choice
            && Compares(choice.Condition)
            && !choice.Condition.Descendants().OfType<IInvocationOperation>().Any(MayUseState);

        static bool MayUseState(IInvocationOperation call) => call.Instance is IInstanceReferenceOperation || StateWrites.IsMutator(call);

        bool Compares(IOperation condition) => condition is IBinaryOperation test && test.OperatorKind switch
        {
            BinaryOperatorKind.ConditionalAnd => Compares(test.LeftOperand) || Compares(test.RightOperand),
            BinaryOperatorKind.GreaterThan or BinaryOperatorKind.GreaterThanOrEqual
                or BinaryOperatorKind.LessThan or BinaryOperatorKind.LessThanOrEqual =>
                (AreSame(test.LeftOperand, assignment.Value) && AreSame(test.RightOperand, assignment.Target))
                || (AreSame(test.LeftOperand, assignment.Target) && AreSame(test.RightOperand, assignment.Value)),
            _ => false,
        };
    }

    /// <summary>
    /// Whether the order of operands has no effect. It has none for sums and products of integers and decimals, and for logical operators.
    /// It has for floating-point numbers, strings and all other operators.
    /// </summary>
    private static bool Commutes(BinaryOperatorKind kind, ITypeSymbol? type) => kind switch
    {
        BinaryOperatorKind.Add or BinaryOperatorKind.Subtract or BinaryOperatorKind.Multiply => IsExact(type),
        BinaryOperatorKind.And or BinaryOperatorKind.Or or BinaryOperatorKind.ExclusiveOr or BinaryOperatorKind.ConditionalAnd
            or BinaryOperatorKind.ConditionalOr => true,
        _ => false,
    };

    private static bool IsExact(ITypeSymbol? type) =>
        type?.SpecialType is >= SpecialType.System_SByte and <= SpecialType.System_Decimal
        || (type as INamedTypeSymbol)?.ToMetadataName() is "System.TimeSpan" or "System.Int128" or "System.UInt128"
            or "System.Numerics.BigInteger";

    private static bool AreSame(IOperation one, IOperation other) => one.Syntax.IsEquivalentTo(other.Syntax, topLevel: false);
}
