using System.Collections.Generic;
using System.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace ReplicatedState.Analyzers.Determinism;

/// <summary>Reads the parts of <c>[with(arguments), elements]</c>.</summary>
internal static class CollectionExpressions
{
    /// <summary>The arguments of the constructor or builder. A builder's parameter for the elements is left out.</summary>
    public static IEnumerable<IArgumentOperation> Arguments(ICollectionExpressionOperation collection) =>
        collection.ConstructArguments.OfType<IArgumentOperation>()
            .Where(static argument => argument.Value is not ICollectionExpressionElementsPlaceholderOperation);

    /// <summary>The sequences whose elements are copied: <c>with(these)</c> and <c>.. those</c>.</summary>
    public static IEnumerable<IOperation> Copied(ICollectionExpressionOperation collection) => Arguments(collection)
        .Where(static argument => argument.Parameter?.Type.Name is "IEnumerable" or "IDictionary")
        .Select(static argument => argument.Value)
        .Concat(collection.Elements.OfType<ISpreadOperation>().Select(static spread => spread.Operand));
}
