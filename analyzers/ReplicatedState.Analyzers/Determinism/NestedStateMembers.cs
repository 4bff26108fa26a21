using System.Collections.Generic;
using System.Linq;
using System.Threading;
using Microsoft.CodeAnalysis;
using ReplicatedState.Analyzers.Shape;
using ReplicatedState.Generators.Model;
using ReplicatedState.Generators.Parsing;

namespace ReplicatedState.Analyzers.Determinism;

/// <summary>The encoded members of the objects within the states of a compilation's machines.</summary>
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
                for (INamedTypeSymbol? owner = TypeNames.Find(compilation, type.TypeName); owner is not null; owner = owner.BaseType)
                    members.UnionWith(type.Members.SelectMany(member => owner.GetMembers(member.Name)));
            }
        }

        return members;
    }
}
