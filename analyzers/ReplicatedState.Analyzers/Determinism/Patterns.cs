using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;
using ReplicatedState.Generators.Parsing;

namespace ReplicatedState.Analyzers.Determinism;

/// <summary>Determines what a variable of a pattern stands for, in <c>is</c> and in both forms of <c>switch</c>.</summary>
internal static class Patterns
{
    /// <summary>The value that a pattern's variable is taken from; null if the variable may hold a new object.</summary>
    public static Matched? SourceOf(IPatternOperation declaring)
    {
        bool isPart = false;
        for (IOperation? outer = declaring.Parent; outer is not null; outer = outer.Parent)
        {
            switch (outer)
            {
                case IIsPatternOperation match:
                    return new Matched(match.Value, isPart);
                case ISwitchOperation choice:
                    return new Matched(choice.Value, isPart);
                case ISwitchExpressionOperation choice:
                    return new Matched(choice.Value, isPart);
                case ISlicePatternOperation:
                case IPropertySubpatternOperation { Member: IPropertyReferenceOperation { Property: var read } } when !IsStored(read):
                case IRecursivePatternOperation { DeconstructSymbol: { IsImplicitlyDeclared: false } parts }
                    when !parts.DeclaringSyntaxReferences.IsEmpty:
                    return null;
                case IRecursivePatternOperation or IListPatternOperation:
                    isPart = true;
                    break;
            }
        }

        return null;
    }

    private static bool IsStored(IPropertySymbol property) =>
        ObjectRoots.IsOfFramework(property) || (property.GetMethod is { } getter && Accessors.ReturnsItsField(getter));
}

/// <summary>The value that a pattern tests.</summary>
/// <param name="Value">The value.</param>
/// <param name="IsPart">Whether the variable is a member or an element of it, instead of the value itself or its case.</param>
internal readonly record struct Matched(IOperation Value, bool IsPart);
