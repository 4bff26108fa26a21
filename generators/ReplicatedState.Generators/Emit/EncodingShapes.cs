using System.Collections.Generic;
using System.Linq;
using System.Text;
using ReplicatedState.Generators.Model;
using ReplicatedState.Generators.Parsing;

namespace ReplicatedState.Generators.Emit;

/// <summary>
/// Describes and hashes what replicas must encode alike: commands, events and state, with the types that they use. Queries are left out.
/// Names are included only if they are encoded.
/// </summary>
/// <remarks>
/// Nodes of two releases compare these hashes during a roll-out. So every release must compute the same hashes for the same source; a test
/// compares them with recorded ones.
/// </remarks>
internal sealed class EncodingShapes(MachineModel machine)
{
    private readonly SortedSet<int> _objects = [];
    private readonly SortedSet<int> _enums = [];

    /// <summary>
    /// One row for each declaration and type, with a hash of its own encoding. If two binaries differ, the rows show where.
    /// </summary>
    public IReadOnlyList<(string Name, int Members, ulong Hash)> Rows()
    {
        var rows = new List<(string, int, ulong)>();
        foreach (CallModel command in machine.Commands.OrderBy(static command => command.Id))
            rows.Add(($"command {command.Name}", Arguments(command).Count(), Hash(command.Id + ":" + Signature(command, isDeep: false))));
        foreach (EventModel item in machine.Events.OrderBy(static item => item.Id))
            rows.Add(($"event {item.Name}", 1, Hash(item.Id + ":" + Describe(item.Type, isDeep: false, []))));
        foreach (StateMemberModel member in machine.State)
            rows.Add(($"state {member.Name}", 1, Hash(member.Key + ":" + Describe(member.Type, isDeep: false, []))));
        for (int done = 0; done < _objects.Count;)
        {
            done = _objects.Count;
            foreach (int type in _objects.ToList())
                Members(machine.Types[type], isDeep: false, []);
        }

        // A type is in the table twice if the state encodes comparers that calls leave out.
        rows.AddRange(_objects.Select(type => machine.Types[type]).GroupBy(static type => type.TypeName)
            .Select(group => (group.Key.Replace("global::", ""), Count(group.First()), Hash(Members(group.First(), isDeep: false, [])))));
        return rows;
    }

    /// <summary>
    /// The members of the same types with their positions or numbers. Requires a call of <see cref="Rows"/> first, which collects the
    /// types.
    /// </summary>
    public IEnumerable<(string Name, string Members)> Orders() =>
        _objects.Concat(_enums).Select(type => machine.Types[type]).GroupBy(static type => type.TypeName)
            .Select(group => (group.Key.Replace("global::", ""), Order(group.First()))).Where(static order => order.Item2.Length > 0);

    /// <summary>One hash of all declarations. It includes the structure of types, but not their names.</summary>
    public ulong Total()
    {
        var text = new StringBuilder();
        foreach (CallModel command in machine.Commands.OrderBy(static command => command.Id))
            text.Append("command ").Append(command.Id).Append(Signature(command, isDeep: true)).Append('\n');
        foreach (EventModel item in machine.Events.OrderBy(static item => item.Id))
            text.Append("event ").Append(item.Id).Append(Describe(item.Type, isDeep: true, [])).Append('\n');
        foreach (StateMemberModel member in machine.State)
            text.Append("state ").Append(member.Key).Append(Describe(member.Type, isDeep: true, [])).Append('\n');
        return Hash(text.ToString());
    }

    private static IEnumerable<TypeUse> Arguments(CallModel call) =>
        call.Parameters.Where(static parameter => !parameter.IsContext).Select(static parameter => parameter.Type!.Value);

    private static int Count(TypeModel type) =>
        type.Shape == TypeShape.Union ? type.CaseNumbers.Count : type.Members.Count(static member => member.Role != MemberRole.Hole);

    /// <summary>
    /// The members in the order of their encoding. If data in another order is recognized by its length, that order follows after a bar.
    /// </summary>
    private string Order(TypeModel type)
    {
        if (type.Shape == TypeShape.Enum)
            return string.Join(" ", type.EnumMembers.Select(static member => $"{member.Name}={member.Value}"));
        if (type.Shape == TypeShape.Union)
            return string.Join(" ", type.CaseNumbers.Select((number, place) => $"{type.CaseName(place, machine.Types)}={number}"));
        if (type.IsNamed)
            return "";
        string written = string.Join(" ", type.Members.Select(member => member.Role == MemberRole.Hole ? "-" : NameOf(member)));
        return type.Creation is { OwnOrder.Count: > 0 } creation
            ? $"{written}|{string.Join(" ", creation.OwnOrder.Select(place => NameOf(type.Members[place])))}"
            : written;
    }

    /// <summary>
    /// The name of a member, with its type for dates, times and other scalars that are encoded as numbers, because one could be read as
    /// another.
    /// </summary>
    private string NameOf(MemberModel member)
    {
        TypeModel type = machine.Types[member.Type.Type];
        if (type.Shape == TypeShape.Nullable)
            type = machine.Types[type.Arguments[0].Type];
        return type is { Shape: TypeShape.Scalar, IsNative: false } ? $"{member.Name}:{type.Identifier}" : member.Name;
    }

    /// <summary>Never 0, which means that no hash was computed.</summary>
    private static ulong Hash(string text) => MemberIdentity.SchemaHash(text) is var hash and not 0 ? hash : 1;

    private string Signature(CallModel call, bool isDeep) =>
        $"({string.Join(",", Arguments(call).Select(use => Describe(use, isDeep, [])))})"
        + $"{(call.Result is { } result ? Describe(result, isDeep, []) : "")}";

    /// <summary>Describes a type by its structure. A type inside itself is described by the number of levels up to it.</summary>
    private string Describe(TypeUse use, bool isDeep, List<int> within)
    {
        TypeModel type = machine.Types[use.Type];
        if (type.Shape is TypeShape.Object or TypeShape.Union)
        {
            _objects.Add(use.Type);
            if (!isDeep)
                return "{}";
        }

        if (type.Shape == TypeShape.Enum)
            _enums.Add(use.Type);
        int level = within.LastIndexOf(use.Type);
        if (level >= 0)
            return $"^{within.Count - level}";
        within.Add(use.Type);
        string form = type.Shape switch
        {
            TypeShape.Object or TypeShape.Union => Members(type, isDeep, within),
            TypeShape.Scalar or TypeShape.String or TypeShape.Bytes => type.Identifier,
            TypeShape.Enum => "integer",
            _ =>
                $"{type.Shape}{(type.Collection is { IsOrdered: false } ? "~" : "")}<"
                + $"{string.Join(",", type.Arguments.Select(part => Describe(part, isDeep, within)))}>",
        };
        within.RemoveAt(within.Count - 1);
        return form;
    }

    private string Members(TypeModel type, bool isDeep, List<int> within) => type.Shape == TypeShape.Union
        ? $"{{{string.Join(",", type.CaseNumbers.Zip(type.Arguments, (number, use) => $"{number}={Describe(use, isDeep, within)}"))}}}"
        : "{"
            + $"{string.Join(",", type.Members.Select(member => member.Role == MemberRole.Hole ? "-" : member.Key + ":" + Describe(member.Type, isDeep, within)))}}}";
}
