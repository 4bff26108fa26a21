using System.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace ReplicatedState.Analyzers.Determinism;

/// <summary>Determines where <c>break</c>, <c>continue</c> and <c>goto</c> lead, with or without a label.</summary>
internal static class Jumps
{
    /// <summary>Whether a jump within a loop ends that loop.</summary>
    public static bool Leaves(IBranchOperation jump, ILoopOperation loop)
    {
        if (jump.BranchKind == BranchKind.GoTo)
            return jump.Target?.Locations.FirstOrDefault() is { IsInSource: true } label && !loop.Syntax.Span.Contains(label.SourceSpan);
        IOperation? target = jump.GetCorrespondingOperation();
        return target == loop ? jump.BranchKind == BranchKind.Break : target?.Syntax.Span.Contains(loop.Syntax.Span) == true;
    }
}
