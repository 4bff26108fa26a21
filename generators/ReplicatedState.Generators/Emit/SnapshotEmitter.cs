using System;
using System.Collections.Generic;
using System.Linq;
using ReplicatedState.Generators.Model;
using ReplicatedState.Generators.Parsing;
using static ReplicatedState.Generators.Emit.GeneratedNames;

namespace ReplicatedState.Generators.Emit;

/// <summary>Emits WriteSnapshot and ReadSnapshot, and the codecs of types that only the state uses.</summary>
internal static class SnapshotEmitter
{
    private const string Contract = "global::ReplicatedState.IStateMachine";

    public static string Emit(MachineModel machine, CodecCalls codecs) => SourceFile.Emit(machine, code =>
    {
        using (code.Open($"partial class {Escaped(machine.ClassName)}"))
        {
            EmitWrite(code, machine, codecs);
            EmitRead(code, machine, codecs);
            EmitCodecs(code, machine, codecs);
        }
    });

    private static void EmitWrite(CodeWriter code, MachineModel machine, CodecCalls codecs)
    {
        bool needsLevel = machine.State.Any(member => ReplacedCollectionEmitter.IsChecked(member, codecs));
        using (OpenMethod(code, "WriteSnapshot", Writer, "writer", needsLevel))
        {
            EmitCount(code, machine);
            foreach (StateMemberModel member in machine.State)
            {
                code.Separate();
                using (OpenIfInVersion(code, member))
                {
                    code.Line($"writer.Write({Literal(member.Key)}); // {member.Name}");
                    ReplacedCollectionEmitter.EmitWrite(code, member, codecs);
                    code.Line(codecs.Write(member.Type, $"this.{Escaped(member.Member)}", isMember: member.HasInitializer));
                }
            }
        }
    }

    /// <summary>Opens a method of the contract. If it needs the level, the overload without an origin forwards to it.</summary>
    private static CodeWriter.Block OpenMethod(CodeWriter code, string name, string type, string parameter, bool needsLevel)
    {
        string head = $"void {Contract}.{name}(ref {type} {parameter}, int version";
        code.BeginContractMember();
        if (!needsLevel)
            return code.Open($"{head})");
        code.Line($"{head}) => (({Contract})this).{name}(ref {parameter}, version, {DecodeOrigin}.Snapshot);");
        code.BeginContractMember();
        return code.Open($"{head}, {DecodeOrigin} origin)");
    }

    /// <summary>Opens the condition under which a member belongs to the state at <c>version</c>; null if it always does.</summary>
    internal static IDisposable? OpenIfInVersion(CodeWriter code, StateMemberModel member) =>
        VersionCondition(member) is { } condition ? code.Open($"if ({condition})") : null;

    private static string? VersionCondition(StateMemberModel member) => (member.Since > 1, member.Until > 0) switch
    {
        (false, false) => null,
        (true, false) => $"version >= {member.Since}",
        (false, true) => $"version < {member.Until}",
        (true, true) => $"version is >= {member.Since} and < {member.Until}",
    };

    /// <summary>
    /// Emits the number of members. Members that don't belong to the version in effect are left out, so that a binary without them can
    /// still read the snapshot.
    /// </summary>
    private static void EmitCount(CodeWriter code, MachineModel machine)
    {
        int always = machine.State.Count(static member => VersionCondition(member) is null);
        string sometimes = string.Concat(machine.State
            .Where(static member => VersionCondition(member) is not null)
            .OrderBy(static member => member.Since).ThenBy(static member => member.Until)
            .GroupBy(VersionCondition)
            .Select(static members => $" + ({members.Key} ? {members.Count()} : 0)"));
        code.Line($"writer.WriteMapHeader({always}{sometimes});");
    }

    private static void EmitRead(CodeWriter code, MachineModel machine, CodecCalls codecs)
    {
        bool needsLevel = NeedsLevel(machine, codecs);
        using (OpenMethod(code, "ReadSnapshot", Reader, "reader", needsLevel))
        {
            string name = Quote(machine.Name);
            var names = new LocalNames("reader", "version", "origin", "count", "i", "key", "error");
            var seen = machine.State.ToDictionary(static member => member, member => names.Take($"seen_{member.Member.TrimStart('_')}"));
            if (!needsLevel && machine.State.Any(member => codecs.NeedsOrigin(member.Type)))
                code.Line($"const {DecodeOrigin} origin = {DecodeOrigin}.Snapshot;");
            foreach (StateMemberModel member in machine.State)
                code.Line($"bool {seen[member]} = false;");
            Dictionary<StateMemberModel, string> last = machine.State
                .Where(static member => member.IsRestoredLast)
                .ToDictionary(static member => member, member => names.Take($"last_{member.Member.TrimStart('_')}"));
            foreach (string place in last.Values)
                code.Line($"{Reader} {place} = default;");
            code.Line($"int count = {SnapshotFormat}.ReadHeader(ref reader, {name});");
            // Without members the body always throws, and the compiler would warn of the increment.
            bool hasMembers = machine.State.Count + machine.RetiredState.Count > 0;
            using (code.Open(hasMembers ? "for (int i = 0; i < count; i++)" : "if (count > 0)"))
            {
                code.Line($"uint key = {SnapshotFormat}.ReadKey(ref reader, {name});");
                using (code.Open("switch (key)"))
                {
                    foreach (StateMemberModel member in machine.State)
                        EmitCase(code, machine, member, seen[member], last.TryGetValue(member, out string? place) ? place : null, codecs);
                    foreach (RetiredStateModel member in machine.RetiredState)
                    {
                        code.Separate();
                        code.Line($"case {Literal(member.Key)}: // {member.Name}, retired");
                        code.Line($"    {ValueFormat}.Skip(ref reader);");
                        code.Line("    break;");
                    }

                    code.Separate();
                    code.Line("default:");
                    code.Line($"    throw {SnapshotFormat}.UnknownKey({name}, key, version);");
                }
            }

            foreach (KeyValuePair<StateMemberModel, string> member in last)
            {
                code.Separate();
                using (code.Open($"if ({seen[member.Key]} && !{ValueFormat}.IsOfFirstLevel(origin))"))
                    EmitValue(code, machine, member.Key, member.Value, codecs);
            }

            foreach (StateMemberModel member in machine.State)
            {
                code.Separate();
                string isMissing = VersionCondition(member) is { } condition ? $"!{seen[member]} && {condition}" : $"!{seen[member]}";
                code.Line(
                    $"if ({isMissing})",
                    $"throw {SnapshotFormat}.MissingKey({name}, {Quote(member.Name)}, since: {member.Since}, version);");
            }
        }
    }

    /// <summary>Whether the same bytes are restored to another state by migrations at some behaviour levels.</summary>
    private static bool NeedsLevel(MachineModel machine, CodecCalls codecs) =>
        machine.State.Any(member => member.Field.Length > 0
            || member.IsRestoredLast
            || (member.Restore == StateRestore.RefillOrAssign
                && codecs[member.Type].Collection is { Comparer: not CollectionComparer.None }))
        || TypeGraph.Reached(machine.Types, machine.State.Select(static member => member.Type))
            .Any(place => machine.Types[place] is { Creation: not null } or { ConvertsNull: true });

    private static void EmitCase(
        CodeWriter code, MachineModel machine, StateMemberModel member, string seen, string? last, CodecCalls codecs)
    {
        code.Separate();
        using (code.Open(
            $"case {Literal(member.Key)}{(VersionCondition(member) is { } condition ? $" when {condition}" : "")}: // {member.Name}"))
        {
            code.Line($"if ({seen})", $"throw {SnapshotFormat}.DuplicateKey({Quote(machine.Name)}, {Quote(member.Name)});");
            code.Separate();
            code.Line($"{seen} = true;");
            if (last is null)
            {
                EmitValue(code, machine, member, "reader", codecs);
            }
            else
            {
                code.Line($"{last} = reader;");
                code.Line($"{ValueFormat}.Skip(ref reader);");
                using (code.Open($"if ({ValueFormat}.IsOfFirstLevel(origin))"))
                    EmitValue(code, machine, member, last, codecs);
            }

            code.Separate();
            code.Line("break;");
        }
    }

    private static void EmitValue(CodeWriter code, MachineModel machine, StateMemberModel member, string reader, CodecCalls codecs)
    {
        string target = $"this.{Escaped(member.Member)}";
        using (code.Open("try"))
        {
            ReplacedCollectionEmitter.EmitUnshared(code, member, codecs);
            string read = codecs.Read(member.Type, "origin", member.Restore == StateRestore.Assign ? null : target, reader);
            if (member.Field.Length > 0)
                code.Line($"if ({ValueFormat}.IsOfFirstLevel(origin))", $"{target} = {read};");
            if (member.Field.Length > 0)
                code.Line("else", $"SnapshotCodecs.FieldOf{member.Member}(this) = {read};");
            else
                code.Line(member.Restore == StateRestore.Refill ? $"{SnapshotFormat}.RequireRefilled({target}, {read});"
                : $"{target} = {read};");
        }

        using (code.Open($"catch (global::System.Exception error) when ({SnapshotFormat}.IsDecodingError(error))"))
            code.Line($"throw {SnapshotFormat}.Undecodable({Quote(machine.Name)}, {Quote(member.Name)}, error);");
    }

    private static void EmitCodecs(CodeWriter code, MachineModel machine, CodecCalls codecs)
    {
        bool needsNewMachine = machine.State.Any(member => ReplacedCollectionEmitter.NeedsNewMachine(member, codecs));
        if (!needsNewMachine
            && !machine.Types.Any(static type => !type.IsOnWire && CodecEmitter.HasCodec(type))
            && machine.State.All(static member => member.Field.Length == 0))
            return;
        code.Separate();
        code.Line("/// <summary>The codecs of types that only the state uses.</summary>");
        code.Line(SourceFile.GeneratedCode);
        using (code.Open("private static class SnapshotCodecs"))
        {
            if (needsNewMachine)
            {
                code.Line(
                    "/// <summary>A machine in its initial state, with whose collections a snapshot compares the current ones.</summary>");
                code.Line($"internal static readonly {machine.FullName()} New = new();");
            }

            foreach (StateMemberModel member in machine.State)
            {
                EmitAccessor(code, machine, member, "FieldOf", member.Field);
                EmitAccessor(
                    code, machine, member, "BorrowedBy", ReplacedCollectionEmitter.MayBeShared(member, codecs) ? member.SharedField : "");
            }

            foreach (TypeModel type in machine.Types.Where(static type => !type.IsOnWire))
                CodecEmitter.Emit(code, type, codecs.Within("SnapshotCodecs"));
        }
    }

    private static void EmitAccessor(CodeWriter code, MachineModel machine, StateMemberModel member, string prefix, string field)
    {
        if (field.Length == 0)
            return;
        code.Separate();
        code.Line(
            "[global::System.Runtime.CompilerServices.UnsafeAccessor(global::System.Runtime.CompilerServices.UnsafeAccessorKind.Field, "
            + $"Name = {Quote(field)})]");
        code.Line($"internal static extern ref {member.TypeName} {prefix}{member.Member}({machine.FullName()} machine);");
    }
}
