using System.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace ReplicatedState.Analyzers.Determinism;

/// <summary>Recognizes a list that one loop fills for another, such as the keys that are to be removed.</summary>
internal static class CollectedList
{
    /// <summary>Whether a new list in a variable is only filled, counted, and read by later loops that work in every order.</summary>
    public static bool HidesOrder(IOperation list, ILoopOperation filling, Body body) =>
        Body.Unwrap(list) is ILocalReferenceOperation { Local: { } local }
        && Body.Unwrap(body.ValueOf(local)) is IObjectCreationOperation or ICollectionExpressionOperation
        && body.Block.Descendants()
            .Where(use => use is ILocalReferenceOperation used && SymbolEqualityComparer.Default.Equals(used.Local, local))
            .All(use => (use.Parent is IConversionOperation converted ? converted.Parent : use.Parent) switch
            {
                IInvocationOperation { TargetMethod.Name: "Add" } => true,
                IPropertyReferenceOperation { Property.Name: "Count" } => !filling.Syntax.Span.Contains(use.Syntax.Span),
                IForEachLoopOperation later =>
                    later.Syntax.SpanStart >= filling.Syntax.Span.End && LoopOrder.Dependence(later, body) is null,
                _ => false,
            });
}
