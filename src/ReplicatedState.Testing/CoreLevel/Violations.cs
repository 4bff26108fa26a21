using System.Runtime.CompilerServices;

namespace ReplicatedState.Testing.CoreLevel;

/// <summary>Ends a simulation in which a node violates an invariant.</summary>
internal static class Violations
{
    public static void Holds(
        bool condition,
        string invariant,
        CoreNode node,
        [InterpolatedStringHandlerArgument(nameof(condition))] ref ViolationText text)
    {
        if (!condition)
            throw new SimulationViolationException(invariant, $"{node} {text.ToStringAndClear()}");
    }

    public static void Holds(bool condition, string invariant, CoreNode node, string sentence)
    {
        if (!condition)
            throw new SimulationViolationException(invariant, $"{node} {sentence}");
    }
}
