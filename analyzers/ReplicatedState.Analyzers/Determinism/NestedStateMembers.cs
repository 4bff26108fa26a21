using System.Collections.Generic;
using System.Linq;
using System.Threading;
using Microsoft.CodeAnalysis;
using ReplicatedState.Analyzers.Shape;
using ReplicatedState.Generators.Model;
using ReplicatedState.Generators.Parsing;

namespace ReplicatedState.Analyzers.Determinism;

/// <summary>The types of the objects within the states of a compilation's machines, and their encoded members.</summary>
internal static class NestedStateMembers
{
    public static HashSet<ISymbol> Of(Compilation compilation)
    {
        var members = new HashSet<ISymbol>(SymbolEqualityComparer.Default);
        foreach (INamedTypeSymbol machine in Machines.In(compilation, CancellationToken.None))
        {
            if (MachineParser.Parse(machine, compilation, new DefectList(), CancellationToken.None) is not { } model)
                continue;
            foreach (TypeModel type in TypeGraph.Reached(model.Types, model.State.Select(static member => member.Type))
                .Select(place => model.Types[place])
                .Where(static type => type.Shape == TypeShape.Object))
            {
                if (TypeNames.Find(compilation, type.TypeName) is not { } found)
                    continue;
                members.Add(found);
                MemberModel[] generated = [.. type.Members
                    .Where(member => member.Role != MemberRole.Hole && model.Types[member.Type.Type].Shape != TypeShape.Custom)];
                for (INamedTypeSymbol? owner = found; owner is not null; owner = owner.BaseType?.OriginalDefinition)
                    members.UnionWith(generated.SelectMany(member => owner.GetMembers(member.Name)));
            }
        }

        return members;
    }
}
