using System;
using System.Collections.Generic;
using System.Linq;
using Microsoft.CodeAnalysis;
using ReplicatedState.Analyzers.Shape;
using ReplicatedState.Generators.Model;
using ReplicatedState.Generators.Parsing;

namespace ReplicatedState.Analyzers.Compatibility;

/// <summary>Builds the contract lines of a machine.</summary>
internal static class ContractBuilder
{
    /// <summary>The lines, each with the symbol that it describes.</summary>
    public static IReadOnlyList<(ContractEntry Entry, ISymbol Symbol)> Build(
        MachineModel machine, INamedTypeSymbol symbol, Compilation compilation)
    {
        var entries = new List<(ContractEntry, ISymbol)>();
        Add($"machine {DescribeVersions(machine)}", symbol);
        foreach (CallModel call in machine.Commands)
            Add($"command {Describe(call)}", FindMember(symbol, call.Method, call.Name, KnownNames.CommandAttribute));
        foreach (CallModel call in machine.Queries)
            Add($"query {Describe(call)}", FindMember(symbol, call.Method, call.Name, KnownNames.QueryAttribute));
        foreach (EventModel item in machine.Events)
            Add($"event {Key(item.Id)} {item.Name}: {WithoutGlobal(item.TypeName)}{VersionSuffix("since", item.Since, 1)}", symbol);
        foreach (StateMemberModel member in machine.State)
            Add(
                $"state {Key(member.Key)} {member.Name}: "
                + $"{WithoutGlobal(member.TypeName)}{VersionSuffix("since", member.Since, 1)}{VersionSuffix("until", member.Until, 0)}",
                FindMember(symbol, member.Member, member.Name, KnownNames.StateAttribute));
        foreach (TypeModel type in machine.Types.OrderBy(static type => type.TypeName, StringComparer.Ordinal))
        {
            INamedTypeSymbol? declared = type.Shape is TypeShape.Object or TypeShape.Union or TypeShape.Enum or TypeShape.Custom
                ? TypeNames.Find(compilation, type.TypeName)
                : null;
            if (type.Shape == TypeShape.Object)
                Add(
                    $"object {WithoutGlobal(type.TypeName)} {{ "
                    + $"{string.Join(", ", type.Members.Select(member => Describe(member, machine.Types)))} "
                    + $"}}{(type.IsNamed ? ContractLine.By + ContractLine.Names : "")}",
                    declared);
            else if (type is { Shape: TypeShape.Custom, IsFormattedByMember: false })
                Add($"object {WithoutGlobal(type.TypeName)} {{ }}{ByFormatter(type)}", declared);
            else if (type.Shape == TypeShape.Union)
                Add(
                    $"union {WithoutGlobal(type.TypeName)} {{ "
                    + $"{string.Join(", ", type.CaseNumbers.Zip(type.Arguments, (number, use) => $"{WithoutGlobal(machine.Types[use.Type].TypeName)} = {number}"))} "
                    + "}",
                    declared);
            else if (type.Shape == TypeShape.Enum)
                Add($"enum {WithoutGlobal(type.TypeName)} {{ {string.Join(", ", Constants(type))} }}", declared);
        }

        return entries;

        void Add(string rest, ISymbol? place)
        {
            if (ContractLine.Parse($"{machine.Name}: {rest}") is { } entry)
                entries.Add((entry, place is not null && IsOwn(place.FirstLocation()) ? place : symbol));
        }

        // In an editor, the types of referenced projects are in source too, but only this project's source can get a diagnostic.
        bool IsOwn(Location? location) => location?.SourceTree is { } tree && compilation.ContainsSyntaxTree(tree);
    }

    /// <summary>The types that the log, the state or the hash of applied entries contains, by their names in the contract.</summary>
    public static ISet<string> PersistedTypes(MachineModel machine)
    {
        IEnumerable<TypeUse> declared = machine.State.Select(static member => member.Type)
            .Concat(machine.Events.Select(static item => item.Type))
            .Concat(machine.Commands.SelectMany(static command =>
                command.Parameters.Select(static parameter => parameter.Type).Append(command.Result).OfType<TypeUse>()));
        return new HashSet<string>(
            TypeGraph.Reached(machine.Types, declared).Select(index => WithoutGlobal(machine.Types[index].TypeName)),
            StringComparer.Ordinal);
    }

    private static string DescribeVersions(MachineModel machine)
    {
        if (machine.Version == 1)
            return "1";
        string migrations = string.Join(
            ", ", machine.Migrations.Select(static migration => migration.Version).Where(version => version > machine.OldestVersion));
        return $"{machine.Version} oldest {machine.OldestVersion}{(migrations.Length == 0 ? "" : $" migrates to {migrations}")}";
    }

    private static string Describe(CallModel call)
    {
        IEnumerable<string> parameters = call.Parameters.Where(static parameter => !parameter.IsContext).Select(static parameter =>
            $"{WithoutGlobal(parameter.TypeName)} "
            + $"{parameter.Name}{(parameter.DefaultValue is null ? "" : $" = {WithoutGlobal(parameter.DefaultValue)}")}"
            + $"{VersionSuffix("since", parameter.Since, 0)}");
        return $"{Key(call.Id)} {call.Name}({string.Join(", ", parameters)}) "
            + $"-> {WithoutGlobal(call.ResultTypeName)}{VersionSuffix("since", call.Since, 1)}";
    }

    private static string Describe(MemberModel member, EquatableArray<TypeModel> types) =>
        member.Role == MemberRole.Hole
            ? "-"
            : $"{WithoutGlobal(member.TypeName)} "
                + $"{member.Name}{(member.Key.Length == 0 || member.Key == member.Name ? "" : $" as {member.Key}")}"
                + (types[member.Type.Type] is { IsFormattedByMember: true } custom ? ByFormatter(custom) : "");

    private static string ByFormatter(TypeModel type) => ContractLine.By + WithoutGlobal(type.FormatterName);

    private static IEnumerable<string> Constants(TypeModel enumeration) =>
        enumeration.EnumMembers.Select(static member => $"{member.Name} = {member.Value}");

    /// <summary>Hashes in hexadecimal, explicit numbers in decimal.</summary>
    private static string Key(uint id) => id < 0x8000_0000 ? $"{id}" : $"0x{id:X8}";

    private static string VersionSuffix(string word, int version, int unless) => version == unless ? "" : $" {word} {version}";

    private static string WithoutGlobal(string typeName) => typeName.Replace("global::", "");

    private static ISymbol? FindMember(INamedTypeSymbol machine, string member, string name, string attribute)
    {
        ISymbol[] candidates = [.. machine.GetMembers(member).Where(candidate => candidate.HasAttribute(attribute))];
        return candidates.FirstOrDefault(candidate => candidate.FindAttribute(attribute)!.Named<string?>("Name", null) == name)
            ?? candidates.FirstOrDefault();
    }
}
