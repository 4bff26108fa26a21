using System;
using System.Collections.Generic;
using System.Linq;
using ReplicatedState.Generators.Model;

namespace ReplicatedState.Generators.Parsing;

/// <summary>Determines what follows for a type from the types that it contains.</summary>
internal static class TypeGraph
{
    /// <summary>Sets the properties that describe recursion, dependence on the origin, and differences between behaviour levels.</summary>
    public static EquatableArray<TypeModel> Complete(List<TypeModel> table)
    {
        bool[] dependent = DependenceOnOrigin(table);
        for (int i = 0; i < table.Count; i++)
            table[i] = table[i] with { DependsOnOrigin = dependent[i], IsRecursive = Reaches(table, i, i) };
        bool[] counting = Closure(table, static type => type!.IsRecursive);
        bool[] converting = Closure(table, static type => type!.ConvertsNull);
        bool[] differing = Closure(table, static type => type!.ConvertsNull
            || type.Creation is { DiffersAtFirstLevel: true }
            || type.Members.Any(static member => member.IsOptionalInit));
        for (int i = 0; i < table.Count; i++)
            table[i] = table[i] with { CountsDepth = counting[i], HoldsConvertedNull = converting[i], DiffersByLevel = differing[i] };
        return table.ToEquatableArray();
    }

    /// <summary>The types that values of this type contain directly.</summary>
    public static IEnumerable<TypeUse> Parts(TypeModel type) =>
        type.Arguments.Concat(type.Members.Where(static member => member.Role != MemberRole.Hole).Select(static member => member.Type));

    /// <summary>The indexes of these types and of all types that their values contain.</summary>
    public static SortedSet<int> Reached(IReadOnlyList<TypeModel> table, IEnumerable<TypeUse> from)
    {
        var reached = new SortedSet<int>();
        var open = new Stack<TypeUse>(from);
        while (open.Count > 0)
        {
            int place = open.Pop().Type;
            if (!reached.Add(place))
                continue;
            foreach (TypeUse part in Parts(table[place]))
                open.Push(part);
        }

        return reached;
    }

    /// <summary>Which types have a property, or contain a type that has it. An entry whose type could not be parsed is null.</summary>
    public static bool[] Closure(List<TypeModel> table, Func<TypeModel?, bool> has)
    {
        bool[] found = [.. table.Select(has)];
        for (bool changed = true; changed;)
        {
            changed = false;
            for (int i = 0; i < found.Length; i++)
            {
                if (!found[i] && table[i] is { } type && Parts(type).Any(part => found[part.Type]))
                    found[i] = changed = true;
            }
        }

        return found;
    }

    /// <summary>
    /// Which decoders need the origin of the bytes. Depending on it, objects accept surplus members, references that aren't nullable
    /// accept nil, nullables convert it, and refilled collections keep their comparer of text. A type that contains one of them passes the
    /// origin on.
    /// </summary>
    private static bool[] DependenceOnOrigin(List<TypeModel> table)
    {
        bool[] depends =
        [
            .. table.Select(type => type is { Shape: TypeShape.Object } or { ConvertsNull: true }
                || (type is { IsRefilled: true, IsOnWire: false, Collection.Comparer: not CollectionComparer.None }
                    && Parts(type).Any(part => table[part.Type].Shape == TypeShape.String))),
        ];
        for (bool changed = true; changed;)
        {
            changed = false;
            for (int i = 0; i < depends.Length; i++)
            {
                if (!depends[i] && Parts(table[i]).Any(part => depends[part.Type] || (table[part.Type].IsReference && !part.IsNullable)))
                    depends[i] = changed = true;
            }
        }

        return depends;
    }

    private static bool Reaches(List<TypeModel> table, int from, int target)
    {
        var seen = new HashSet<int>();
        var open = new Stack<int>([from]);
        while (open.Count > 0)
        {
            foreach (TypeUse part in Parts(table[open.Pop()]))
            {
                if (part.Type == target)
                    return true;
                if (seen.Add(part.Type))
                    open.Push(part.Type);
            }
        }

        return false;
    }
}
