using System.Collections.Generic;
using System.Linq;
using ReplicatedState.Generators.Model;
using static ReplicatedState.Generators.Emit.GeneratedNames;

namespace ReplicatedState.Generators.Emit;

/// <summary>Emits the static members: the manifest, the factory of the machine, and the type and factory of its client.</summary>
internal static class ManifestEmitter
{
    private const string Member = "global::ReplicatedState.ManifestMember";

    public static string Emit(MachineModel machine) => SourceFile.Emit(machine, code =>
    {
        string contract = $"global::ReplicatedState.IReplicatedStateMachine<{machine.FullName()}>";
        using (code.Open($"partial class {Escaped(machine.ClassName)}"))
        {
            code.BeginContractMember();
            code.Line($"static global::ReplicatedState.StateMachineManifest {contract}.Manifest {{ get; }} = new(");
            code.Line($"    Name: {Quote(machine.Name)},");
            code.Line($"    Version: {machine.Version},");
            code.Line($"    SchemaHash: 0x{machine.SchemaHash:X16}ul,");
            EmitList(code, "Commands", machine.Commands.Select(static call => (call.Id, call.Name, call.Since, call.Signature)), ",");
            EmitList(code, "Queries", machine.Queries.Select(static call => (call.Id, call.Name, call.Since, call.Signature)), ",");
            EmitList(
                code,
                "State",
                machine.State.Select(static member => (member.Key, member.Name, member.Since, member.TypeName.Replace("global::", ""))),
                ")");
            code.Line("{");
            if (machine.Events.Count > 0)
                EmitList(
                    code,
                    "Events",
                    machine.Events.Select(static item => (item.Id, item.Name, item.Since, item.TypeName.Replace("global::", ""))),
                    ",",
                    " =");
            EmitShapes(code, new EncodingShapes(machine));
            if (machine.ConcurrentQueries)
                code.Line("    ConcurrentQueries = true,");
            if (machine.OldestVersion > 1)
                code.Line($"    OldestVersion = {machine.OldestVersion},");
            code.Line("};");

            code.BeginContractMember();
            code.Line($"static global::System.Type {contract}.ClientType => typeof({machine.Qualified(machine.ClientInterface())});");
            code.BeginContractMember();
            code.Line($"static {machine.FullName()} {contract}.Create() => new();");
            code.BeginContractMember();
            code.Line(
                $"static object {contract}.CreateClient(global::ReplicatedState.IStateMachineChannel channel) => "
                + $"new {machine.Qualified(machine.Client())}(channel);");
        }
    });

    private static void EmitShapes(CodeWriter code, EncodingShapes shapes)
    {
        code.Line($"    EncodingHash = 0x{shapes.Total():X16}ul,");
        code.Line("    Shapes =");
        code.Line("    [");
        foreach ((string name, int members, ulong hash) in shapes.Rows())
            code.Line($"        new global::ReplicatedState.ManifestShape({Quote(name)}, {members}, 0x{hash:X16}ul),");
        code.Line("    ],");
        code.Line("    Orders =");
        code.Line("    [");
        foreach ((string name, string members) in shapes.Orders())
            code.Line($"        new global::ReplicatedState.ManifestOrder({Quote(name)}, {Quote(members)}),");
        code.Line("    ],");
    }

    private static void EmitList(
        CodeWriter code,
        string list,
        IEnumerable<(uint Id, string Name, int Since, string Signature)> members,
        string end,
        string assign = ":")
    {
        List<string> lines =
            [.. members.Select(static m => $"new {Member}({Literal(m.Id)}, {Quote(m.Name)}, Since: {m.Since}, {Quote(m.Signature)}),")];
        if (lines.Count == 0)
        {
            code.Line($"    {list}{assign} []{end}");
            return;
        }

        code.Line($"    {list}{assign}");
        code.Line("    [");
        foreach (string line in lines)
            code.Line($"        {line}");
        code.Line($"    ]{end}");
    }
}
