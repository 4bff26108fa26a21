using System.Collections.Generic;
using System.Linq;
using Microsoft.CodeAnalysis;

namespace ReplicatedState.Generators.Parsing;

/// <summary>
/// Finds data that may be lost from a type that another project declares. In the machine's own project the same defects are errors, because
/// no release there ever stored such a type.
/// </summary>
internal static class ForeignTypeWarning
{
    /// <summary>The end of a sentence that begins with the type; null if there is nothing to report.</summary>
    public static string? Of(INamedTypeSymbol type, IReadOnlyList<ISymbol?> slots, Compilation compilation)
    {
        if (ObjectMembers.IsKeyValuePair(type))
            return null;
        string project = type.ContainingAssembly.Name;
        if (InstanceFields.Of(type, compilation) is null)
            return $"comes from a reference assembly of {project}, which doesn't contain private members, so lost data can't be detected; "
                + "set CompileUsingReferenceAssemblies to false, or number the members with [MessagePackObject] and [Key]";
        if (Loss(type, slots, compilation) is { } loss)
            return loss;
        return OrderElsewhere(type, slots, compilation) is { } order
            ? $"is encoded in the order {string.Join(", ", slots.Select(static slot => slot!.Name))}, because {project} declares it; "
                + $"data from when the machine's project declared it has the order {order}, "
                + "so number the members with [MessagePackObject] and [Key] in the order of your data"
            : null;
    }

    /// <summary>The same for what a type of the machine's project inherits from another project.</summary>
    public static string? OfBase(INamedTypeSymbol type, IReadOnlyList<ISymbol?> slots, Compilation compilation)
    {
        INamedTypeSymbol? parent = type.BaseType;
        while (parent is not null && !UnencodedFields.IsForeign(parent, compilation))
            parent = parent.BaseType;
        return parent is null ? null : Loss(parent, slots, compilation);
    }

    private static string? Loss(INamedTypeSymbol type, IReadOnlyList<ISymbol?> slots, Compilation compilation)
    {
        string[] lost = [.. UnencodedFields.Of(type, slots.OfType<ISymbol>(), compilation)];
        return lost.Length == 0
            ? null
            : $"loses {Listed(lost)} at every call and restart, "
                + $"because {(lost.Length == 1 ? "it isn't" : "they aren't")} public in {type.ContainingAssembly.Name}; "
                + $"make {(lost.Length == 1 ? "it" : "them")} public, or use [IgnoreDataMember] for data that can be computed again";
    }

    private static string Listed(string[] names) =>
        string.Join(", ", names.Take(3).Select(static name => $"'{name}'")) + (names.Length > 3 ? " and more" : "");

    /// <summary>
    /// The order in which the machine's own project would encode the type, if the members are the same and their order differs. If members
    /// are left out there, the decoder recognizes the data by its length, and null is returned.
    /// </summary>
    private static string? OrderElsewhere(INamedTypeSymbol type, IReadOnlyList<ISymbol?> slots, Compilation compilation)
    {
        if (type.HasAttribute(KnownNames.MessagePackObject)
            || slots.Any(slot => slot is null || ObjectCreation.IsComputed(slot, compilation)))
            return null;
        int[] order = [.. ObjectCreation.OwnOrder(type, slots, [], compilation)];
        return order.Length == 0 || order.SequenceEqual(Enumerable.Range(0, slots.Count))
            ? null
            : string.Join(", ", order.Select(place => slots[place]!.Name));
    }
}
