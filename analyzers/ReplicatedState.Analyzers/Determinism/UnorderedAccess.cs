using System;
using System.Collections.Generic;
using System.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace ReplicatedState.Analyzers.Determinism;

/// <summary>Finds code that takes single elements of a hash table: by an explicit enumerator, or by their index in a copy.</summary>
internal static class UnorderedAccess
{
    /// <summary>Methods of lists and arrays whose result is an index, or depends on one.</summary>
    private static readonly HashSet<string> IndexMethods = new(StringComparer.Ordinal)
    {
        "BinarySearch", "Find", "FindIndex", "FindLast", "FindLastIndex", "GetRange", "GetValue", "IndexOf", "LastIndexOf", "Slice",
    };

    public static void Inspect(IInvocationOperation call, Body body, BodyFacts facts)
    {
        string name = call.TargetMethod.Name;
        if (!ObjectRoots.IsOfFramework(call.TargetMethod) || UnorderedSources.Source(call) is not { } source)
            return;
        if (name == "GetEnumerator" && body.Owner.Name != name && !body.Owner.Name.EndsWith("." + name, StringComparison.Ordinal))
        {
            if (UnorderedSources.IsUnordered(source, body) && Enumerated(call, body) is { } why)
                UnorderedEnumeration.Report(source.Syntax, why, facts);
        }
        else if (name == "CopyTo")
        {
            // An array in a variable is checked where the variable is used.
            if (Body.Unwrap(call.Arguments.FirstOrDefault()?.Value) is not (null or ILocalReferenceOperation)
                && UnorderedSources.IsUnordered(source, body))
                UnorderedEnumeration.Report(source.Syntax, "the copy keeps this order", facts);
        }
        else if ((IndexMethods.Contains(name) || (name == "ForEach" && AppendsToList(call)))
            && !UnorderedSources.IsHashTable(source.Type)
            && !UnorderedSources.IsCopy(source, body)
            && UnorderedSources.IsUnordered(source, body))
        {
            UnorderedEnumeration.Report(source.Syntax, $"{name} depends on the order", facts);
        }
    }

    /// <summary>
    /// Checks the access to an element by its index: <c>names[0]</c>. If the collection is copied in the same expression, the copy is
    /// reported instead.
    /// </summary>
    public static void Inspect(IOperation access, IOperation? collection, IOperation? place, Body body, BodyFacts facts)
    {
        if (place is null || collection is null || UnorderedSources.IsHashTable(collection.Type) || StateWrites.IsTarget(access)
            || UnorderedSources.IsCopy(collection, body) || !UnorderedSources.IsUnordered(collection, body))
            return;
        if (LoopOver(access, place) is not { } loop)
            UnorderedEnumeration.Report(collection.Syntax, "the element at an index depends on the order", facts);
        else if (loop.Body.Descendants()
            .First(inner => inner.Kind == access.Kind && inner.Syntax.ToString() == access.Syntax.ToString()).Syntax == access.Syntax
            && LoopOrder.Dependence(loop, body) is { } why)
            UnorderedEnumeration.Report(collection.Syntax, why, facts);
    }

    /// <summary>Checks a pattern that accesses elements by their index.</summary>
    public static void Inspect(IIsPatternOperation match, Body body, BodyFacts facts)
    {
        if (((IListPatternOperation)match.Pattern).Patterns
            .Any(static part => part is not (IDiscardPatternOperation or ISlicePatternOperation { Pattern: null }))
            && !UnorderedSources.IsCopy(match.Value, body)
            && UnorderedSources.IsUnordered(match.Value, body))
            UnorderedEnumeration.Report(match.Value.Syntax, "the pattern depends on the order", facts);
    }

    private static bool AppendsToList(IInvocationOperation call) => call.Arguments.SelectMany(static function => function.Descendants())
        .Any(static step => step is IInvocationOperation { TargetMethod.Name: "Add" or "AddLast" or "Enqueue" or "Push" } added
            && StateWrites.IsMutator(added)
            && added.Instance is IMemberReferenceOperation { Instance: IInstanceReferenceOperation } list
            && !UnorderedSources.IsKeyed(list.Type));

    /// <summary>The loop whose counter is the index, so that all elements are accessed.</summary>
    private static IForLoopOperation? LoopOver(IOperation access, IOperation place)
    {
        if (Body.Unwrap(place) is not ILocalReferenceOperation counter)
            return null;
        for (IOperation? parent = access.Parent; parent is not null; parent = parent.Parent)
        {
            if (parent is IForLoopOperation loop && loop.Locals.Contains(counter.Local, SymbolEqualityComparer.Default))
                return loop.Body.Syntax.Span.Contains(access.Syntax.Span) ? loop : null;
        }

        return null;
    }

    /// <summary>
    /// Why the order matters to code that uses an enumerator. Null if the code handles all elements in a way that is independent of their
    /// order, or if it reads none.
    /// </summary>
    private static string? Enumerated(IInvocationOperation call, Body body)
    {
        IOperation? user = call.Parent;
        while (user is IConversionOperation or IParenthesizedOperation)
            user = user.Parent;
        if (user is not IVariableInitializerOperation { Parent: IVariableDeclaratorOperation { Symbol: { } enumerator } })
            return user is IInvocationOperation { TargetMethod.Name: "MoveNext" }
                ? null
                : "the enumerator returns the elements in this order";
        IOperation[] uses = [.. body.Block.Descendants()
            .Where(operation =>
                operation is ILocalReferenceOperation local && SymbolEqualityComparer.Default.Equals(local.Local, enumerator))
            .Select(static local => local.Parent)
            .OfType<IOperation>()];
        if (uses.All(static use => use is IInvocationOperation { TargetMethod.Name: "MoveNext" or "Dispose" }))
            return null;
        foreach (IOperation move in uses.Where(static use => use is IInvocationOperation { TargetMethod.Name: "MoveNext" }))
        {
            if (move.Parent is not IWhileLoopOperation loop || loop.Condition != move)
                return "MoveNext reads the elements in this order";
            if (LoopOrder.Dependence(loop, body, enumerator) is { } why)
                return why;
        }

        return null;
    }
}
