using System;
using System.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace ReplicatedState.Analyzers.Determinism;

/// <summary>Recognizes code in a loop that runs only for the element with a certain key, and so for the same one in every order.</summary>
internal sealed class KeySearch(ILoopOperation loop, Body body, Func<IOperation, bool> isKey)
{
    /// <summary>Whether an operation is within <c>if (key == …)</c>, or behind <c>if (key != …) continue;</c>.</summary>
    public bool Guards(IOperation operation)
    {
        for (IOperation inner = operation; inner != loop && inner.Parent is { } outer; inner = outer)
        {
            if (outer is IConditionalOperation choice && choice.WhenTrue == inner && Matches(choice.Condition, isTrue: true))
                return true;
            if (outer is IBlockOperation block && block.Operations.TakeWhile(step => step != inner).Any(SkipsOthers))
                return true;
        }

        return false;
    }

    private bool SkipsOthers(IOperation step) =>
        step is IConditionalOperation guard
        && (guard.WhenTrue is IBlockOperation block ? block.Operations.LastOrDefault() : guard.WhenTrue)
            is IBranchOperation { BranchKind: BranchKind.Continue } skip
        && !Jumps.Leaves(skip, loop)
        && Matches(guard.Condition, isTrue: false);

    /// <summary>Whether the key has matched if a condition has this value.</summary>
    private bool Matches(IOperation condition, bool isTrue) => condition switch
    {
        IUnaryOperation { OperatorKind: UnaryOperatorKind.Not } not => Matches(not.Operand, !isTrue),
        IBinaryOperation both when both.OperatorKind == (isTrue ? BinaryOperatorKind.ConditionalAnd : BinaryOperatorKind.ConditionalOr) =>
            Matches(both.LeftOperand, isTrue) || Matches(both.RightOperand, isTrue),
        IBinaryOperation test => test.OperatorKind == (isTrue ? BinaryOperatorKind.Equals : BinaryOperatorKind.NotEquals)
            && (isKey(test.LeftOperand) || isKey(test.RightOperand)),
        IInvocationOperation { TargetMethod.Name: "Equals" } test =>
            isTrue && test.ChildOperations.Any(side => isKey((side as IArgumentOperation)?.Value ?? side)),
        ILocalReferenceOperation flag => body.EarlierValueOf(flag) is { } value && Matches(value, isTrue),
        _ => false,
    };
}
