using System;
using System.Collections.Generic;
using System.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;
using ReplicatedState.Generators.Parsing;

namespace ReplicatedState.Analyzers.Determinism;

/// <summary>Finds hash tables within results, events and timers. Replicas compare their bytes, which have the tables' order.</summary>
internal static class HashedValues
{
    /// <summary>Limits the search in a generic type that contains ever larger forms of itself.</summary>
    private const int TypesMax = 256;

    /// <summary>Checks the result of a command.</summary>
    public static void InspectResult(IOperation returned, Body body, BodyFacts facts)
    {
        if (body.Owner is not IMethodSymbol method || !method.HasAttribute(KnownNames.CommandAttribute))
            return;
        // What a lambda returns isn't in a reply that is a number or a text, nor after SelectMany has taken it apart.
        bool isInFunction = SourceValues.IsInFunction(returned);
        if (!isInFunction || (method.ReturnType.SpecialType is SpecialType.None or SpecialType.System_Object && !IsFlattened(returned)))
            Inspect(returned, "reply", body, facts, looksInside: !isInFunction);
    }

    private static bool IsFlattened(IOperation? returned)
    {
        while (returned is not (null or IArgumentOperation))
            returned = returned.Parent;
        return returned?.Parent is IInvocationOperation { TargetMethod.Name: "SelectMany", Arguments.Length: > 1 } call
            && call.Arguments[1] == returned;
    }

    /// <summary>Checks the event that a call emits.</summary>
    public static void InspectEvent(IInvocationOperation call, Body body, BodyFacts facts)
    {
        if (call is { TargetMethod.Name: "Emit", Arguments.Length: 1 }
            && call.TargetMethod.ContainingType.ToMetadataName() == KnownNames.CommandContext)
            Inspect(call.Arguments[0].Value, "event", body, facts, looksInside: true);
    }

    /// <summary>Checks the arguments of a command that is encoded for a timer.</summary>
    public static void InspectScheduled(IInvocationOperation call, Body body, BodyFacts facts)
    {
        if (call.Type is not { Name: "MachineCommand", ContainingNamespace.Name: "ReplicatedState" }
            || call.TargetMethod is not { IsStatic: true, ContainingType.Name: var owner }
            || !owner.EndsWith("Commands", StringComparison.Ordinal))
            return;

        // A table that is itself an argument is reported for the loop that encodes it.
        foreach (IArgumentOperation argument in call.Arguments.Where(argument => !UnorderedSources.IsUnordered(argument.Value, body)))
            Inspect(argument.Value, "timer", body, facts, looksInside: true);
    }

    private static void Inspect(IOperation operation, string what, Body body, BodyFacts facts, bool looksInside)
    {
        // A copy is reported where it is made.
        if (Body.Unwrap(operation) is not { } value || UnorderedSources.IsCopy(value, body) || value.ConstantValue.HasValue)
            return;
        if (UnorderedSources.IsUnordered(value, body))
            UnorderedEnumeration.Report(value.Syntax, $"the {what} has this order", facts);
        else if (!looksInside || UnorderedSources.IsHashTable(value.Type))
            return;
        else if (PartsOf(value).FirstOrDefault(part => !UnorderedSources.IsCopy(part, body) && UnorderedSources.IsUnordered(part, body))
            is { } table)
            UnorderedEnumeration.Report(table.Syntax, $"the {what} has this order", facts);
        else if (PartsOf(value).Prepend(value).Select(part => TableIn(part, body)).FirstOrDefault(static found => found is not null)
            is { } inner)
            UnorderedEnumeration.Report(value.Syntax, $"the {what} has the order of the {inner.ToShortName()} that it contains", facts);
    }

    private static ITypeSymbol? TableIn(IOperation value, Body body) => FindTable(
        value.Type, isState: StateWrites.MemberOf(value, body) is not null, new HashSet<ITypeSymbol>(SymbolEqualityComparer.Default));

    /// <summary>The values from which an object or a tuple is made in place.</summary>
    private static IEnumerable<IOperation> PartsOf(IOperation value)
    {
        IEnumerable<IOperation> parts = value switch
        {
            ITupleOperation tuple => tuple.Elements,
            IObjectCreationOperation creation => creation.Arguments
                .Where(_ => creation.Type?.IsRecord == true)
                .Select(static argument => argument.Value)
                .Concat(creation.Initializer?.Initializers.OfType<ISimpleAssignmentOperation>().Select(static set => set.Value) ?? []),
            _ => [],
        };
        return parts.Select(Body.Unwrap).OfType<IOperation>().SelectMany(static part => PartsOf(part).Prepend(part));
    }

    /// <summary>A hash table of the state, or an immutable one of strings, whose order differs whatever its history.</summary>
    private static ITypeSymbol? FindTable(ITypeSymbol? type, bool isState, HashSet<ITypeSymbol> seen)
    {
        if (type is null || seen.Count > TypesMax || !seen.Add(type) || type.HasAttribute(KnownNames.MessagePackFormatter))
            return null;
        if (isState && UnorderedSources.IsHashTable(type))
            return type;
        if (type is INamedTypeSymbol { Name: "ImmutableHashSet" or "ImmutableDictionary", TypeArguments.IsEmpty: false } table
            && table.TypeArguments[0].SpecialType == SpecialType.System_String)
            return table;
        IEnumerable<ITypeSymbol> parts = type switch
        {
            IArrayTypeSymbol array => [array.ElementType],
            { IsUnion: true } => type.UnionCaseTypes,
            INamedTypeSymbol named when ObjectRoots.IsOfFramework(named) => named.TypeArguments,
            INamedTypeSymbol named => named.GetMembers()
                .Where(static member => !member.IsStatic && !member.HasAttribute(KnownNames.MessagePackFormatter))
                .Where(static member => !member.HasAttribute(KnownNames.IgnoreMember) && !member.HasAttribute(KnownNames.IgnoreDataMember))
                .Select(static member => member switch
                {
                    IFieldSymbol { AssociatedSymbol: null } field => field.Type,
                    IPropertySymbol { GetMethod: { } getter } property when Accessors.ReturnsItsField(getter) => property.Type,
                    _ => null,
                })
                .Append(named.BaseType)
                .OfType<ITypeSymbol>(),
            _ => [],
        };
        return parts.Select(part => FindTable(part, isState, seen)).FirstOrDefault(static found => found is not null);
    }
}
