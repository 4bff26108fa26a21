using System.Collections.Generic;
using System.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace ReplicatedState.Analyzers.Determinism;

/// <summary>Follows a hash table of the state into a method that gets it. On its own, a parameter counts as a decoded argument.</summary>
internal static class UnorderedArguments
{
    private const int CallDepthMax = 3;

    public static void Inspect(IInvocationOperation call, Body body, BodyFacts facts)
    {
        IMethodSymbol method = ExtensionBlocks.Callee(call);
        InspectReceiver(ExtensionBlocks.Receiver(call), method, body, facts);
        foreach (IArgumentOperation argument in call.Arguments)
        {
            if (body.Source is not { } source || !IsFollowed(argument.Value, method, body)
                || ExtensionBlocks.ParameterOf(argument) is not { } parameter)
                continue;
            (IParameterSymbol, int) passed = (parameter, body.CallDepth + 1);
            if (source.OrderUses.GetOrAdd(passed, key => UseOf(method, key.Parameter, key.Depth, source)) is { } use)
                UnorderedEnumeration.Report(argument.Value.Syntax, $"in '{method.Name}', {use}", facts);
        }
    }

    /// <summary>The members of an extension block share its receiver, so their results can't be kept by parameter.</summary>
    public static void InspectReceiver(IOperation? receiver, IMethodSymbol? member, Body body, BodyFacts facts)
    {
        if (receiver is null || member?.OriginalDefinition is not { } method || body.Source is not { } source
            || !ExtensionBlocks.Declare(method) || !IsFollowed(receiver, method, body))
            return;
        IParameterSymbol? parameter = source.Bodies(method)
            .SelectMany(static callee => callee.Block.Descendants().OfType<IParameterReferenceOperation>())
            .FirstOrDefault(static used => ExtensionBlocks.Declare(used.Parameter))?.Parameter;
        if (parameter is not null && UseOf(method, parameter, body.CallDepth + 1, source) is { } use)
            UnorderedEnumeration.Report(receiver.Syntax, $"in '{(method.AssociatedSymbol ?? method).Name}', {use}", facts);
    }

    /// <summary>A copy is reported where it is made.</summary>
    private static bool IsFollowed(IOperation value, IMethodSymbol method, Body body) =>
        body.CallDepth < CallDepthMax
        && !method.DeclaringSyntaxReferences.IsEmpty
        && UnorderedSources.IsUnordered(value, body)
        && !UnorderedSources.IsCopy(value, body)
        && !BodyReader.IsDeclaredSafe(method);

    /// <summary>The first hazard that a method has only with such an argument. The depth ends a recursion.</summary>
    private static string? UseOf(IMethodSymbol method, IParameterSymbol parameter, int depth, SourceValues source) => source.Bodies(method)
        .SelectMany(callee => HazardsOf(callee.WithUnordered(parameter, depth)).Except(HazardsOf(callee.WithUnordered(null, depth))))
        .FirstOrDefault()?.Detail;

    private static List<Hazard> HazardsOf(Body body)
    {
        var facts = new BodyFacts();
        foreach (IOperation operation in body.Block.Descendants())
            UnorderedEnumeration.Inspect(operation, body, facts);
        return facts.Hazards;
    }
}
