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
        foreach (IArgumentOperation argument in call.Arguments)
        {
            // A copy is reported where it is made.
            if (argument.Parameter is not { } parameter
                || !UnorderedSources.IsUnordered(argument.Value, body)
                || UnorderedSources.IsCopy(argument.Value, body)
                || BodyReader.IsDeclaredSafe(method))
                continue;
            (IParameterSymbol, int) passed = (parameter.OriginalDefinition, body.CallDepth + 1);
            if (source.OrderUses.GetOrAdd(passed, key => UseOf(key.Parameter, key.Depth, source)) is { } use)
                UnorderedEnumeration.Report(argument.Value.Syntax, $"in '{method.Name}', {use}", facts);
        }
    }

    /// <summary>The first hazard that a method has only with such an argument. The depth ends a recursion.</summary>
    private static string? UseOf(IParameterSymbol parameter, int depth, SourceValues source) => source.Bodies(parameter.ContainingSymbol)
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
