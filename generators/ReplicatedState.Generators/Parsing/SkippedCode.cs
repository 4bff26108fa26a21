using System.Collections.Generic;
using System.Linq;
using Microsoft.CodeAnalysis;

namespace ReplicatedState.Generators.Parsing;

/// <summary>Decides what happens to the ignored members that a constructor or setter sets, where a decoder would skip that code.</summary>
/// <param name="constructor">The constructor that takes members.</param>
/// <param name="slots">The encoded members; null for a hole.</param>
/// <param name="skipsConstructor">Whether decoders prefer a constructor without parameters.</param>
/// <param name="isComplete">Whether a restore needs no code at all for the encoded members.</param>
/// <param name="types">The parser.</param>
internal sealed class SkippedCode(
    IMethodSymbol constructor, IReadOnlyList<ISymbol?> slots, bool skipsConstructor, bool isComplete, TypeParser types)
{
    private INamedTypeSymbol Type => constructor.ContainingType;

    private IEnumerable<IMethodSymbol> Setters =>
        slots.OfType<IPropertySymbol>().Select(static slot => slot.SetMethod).OfType<IMethodSymbol>();

    private string? Initialized =>
        skipsConstructor && !UnencodedFields.IsForeign(Type, types.Compilation) ? InstanceFields.InitializedOnlyBy(constructor) : null;

    /// <summary>Warns of an ignored member that arguments lose. Running the constructor would change how logged commands replay.</summary>
    public void WarnOfArguments()
    {
        if (skipsConstructor && !types.IsInState && (InstanceFields.SetOnlyBy(constructor, types.Compilation) ?? Initialized) is { } lost)
            types.Warn(
                Type,
                $"loses '{lost}' as an argument, because it is ignored, and the decoder skips the constructor that sets it; "
                + "mark that constructor [SerializationConstructor], or compute the value in a getter");
    }

    /// <summary>Whether a restore runs the code. Warns if ignored members need it, but its other changes couldn't be undone.</summary>
    /// <param name="hasFields">Whether a restore can write the field of each encoded member afterwards.</param>
    public bool RunsAtRestore(bool hasFields)
    {
        var effects = new ConstructionEffects(
            isComplete ? Setters.Prepend(constructor) : skipsConstructor && !constructor.Parameters.IsEmpty ? [constructor] : [],
            types.Compilation);
        if ((effects.Ignored ?? Initialized) is not { } ignored)
            return false;
        if (hasFields && !effects.ChangesValues)
            return true;

        // The code that a restore runs instead may set the member too.
        IEnumerable<IMethodSymbol> instead = Type.InstanceConstructors.Where(static other => other.Parameters.IsEmpty).Concat(Setters);
        if (isComplete || new ConstructionEffects(instead, types.Compilation).Ignored is null)
            types.Warn(
                Type,
                $"loses '{ignored}' at every restart, because it is ignored, and the code that sets it would change encoded values if it "
                + "ran again; let that code only store its arguments, or compute the value in a getter");
        return false;
    }
}
