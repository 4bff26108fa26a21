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
        IMethodSymbol method = call.TargetMethod.OriginalDefinition;
        if (body.Source is not { } source || body.CallDepth == CallDepthMax || method.DeclaringSyntaxReferences.IsEmpty)
            return;
        if (call.Instance is { } receiver
            && IsFollowed(receiver)
            && ReceiverOf(method, source) is { } ofBlock
            && UseOf(method, ofBlock, body.CallDepth + 1, source) is { } useOfReceiver)
            UnorderedEnumeration.Report(receiver.Syntax, $"in '{method.Name}', {useOfReceiver}", facts);
        foreach (IArgumentOperation argument in call.Arguments)
        {
            if (argument.Parameter is not { } parameter || !IsFollowed(argument.Value))
                continue;
            (IParameterSymbol, int) passed = (parameter.OriginalDefinition, body.CallDepth + 1);
            if (source.OrderUses.GetOrAdd(passed, key => UseOf(method, key.Parameter, key.Depth, source)) is { } use)
                UnorderedEnumeration.Report(argument.Value.Syntax, $"in '{method.Name}', {use}", facts);
        }

        // A copy is reported where it is made.
        bool IsFollowed(IOperation value) =>
            UnorderedSources.IsUnordered(value, body) && !UnorderedSources.IsCopy(value, body) && !BodyReader.IsDeclaredSafe(method);
    }

    /// <summary>The receiver of an extension block, if the method uses it. The oldest supported compiler has no API for it.</summary>
    private static IParameterSymbol? ReceiverOf(IMethodSymbol method, SourceValues source) => source.Bodies(method)
        .SelectMany(static callee => callee.Block.Descendants().OfType<IParameterReferenceOperation>())
        .FirstOrDefault(static used => used.Parameter.ContainingSymbol is ITypeSymbol)?.Parameter;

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
