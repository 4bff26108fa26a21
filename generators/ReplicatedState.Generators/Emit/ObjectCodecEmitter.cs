using System.Collections.Generic;
using System.Linq;
using ReplicatedState.Generators.Model;
using static ReplicatedState.Generators.Emit.GeneratedNames;

namespace ReplicatedState.Generators.Emit;

/// <summary>Emits the codec of a record, struct or class: an array of its members.</summary>
internal static class ObjectCodecEmitter
{
    /// <summary>An expression that is true if the decoder must reject what the first release can't decode.</summary>
    public const string IsForFirstRelease = $"origin == {DecodeOrigin}.FirstReleaseCommand";

    public static void Emit(CodeWriter code, TypeModel type, CodecCalls codecs)
    {
        EmitWrite(code, type, codecs);
        EmitRead(code, type, codecs);
        if (type.Creation is not null)
            ObjectCreationEmitter.EmitAccessors(code, type);
    }

    private static void EmitWrite(CodeWriter code, TypeModel type, CodecCalls codecs)
    {
        using (CodecEmitter.OpenWrite(code, type))
        {
            BeginWrite(code, type);
            code.Line($"writer.WriteArrayHeader({type.Members.Count});");
            foreach (MemberModel member in type.Members)
                code.Line(
                    member.Role == MemberRole.Hole ? "writer.WriteNil();" : codecs.Write(member.Type, $"value.{Escaped(member.Name)}"));
        }
    }

    /// <summary>Emits code that writes nil for null, and rejects values that couldn't be read again.</summary>
    public static void BeginWrite(CodeWriter code, TypeModel type)
    {
        if (type.IsReference)
            CodecEmitter.WriteNil(code);
        if (type.IsOpen)
            code.Line($"{ValueFormat}.RequireExactType(value, typeof({type.TypeName}));");
        if (type.IsRecursive)
            code.Line($"depth = {ValueFormat}.Descend(depth);");
    }

    private static void EmitRead(CodeWriter code, TypeModel type, CodecCalls codecs)
    {
        using (CodecEmitter.OpenRead(code, type))
        {
            if (type.IsReference)
            {
                code.Line("if (reader.TryReadNil())", "return null;");
                code.Separate();
            }

            if (type.IsRecursive)
                code.Line($"{ValueFormat}.Descend(ref reader);");
            string display = Quote(type.Identifier);
            int required = RequiredCount(type);
            if (type.Creation is { } creation)
            {
                EmitReadAndCreate(code, type, creation, codecs, required);
                return;
            }

            EmitReadHeader(code, type, required);
            List<string> locals = ReadIntoLocals(code, type, codecs, required);
            string created = Create(type, locals);
            bool isAssigned = type.Members.Any(static member => member.Role == MemberRole.Assignment);
            string end = $"{ValueFormat}.EndMembers(ref reader, {display}, count, known: {type.Members.Count}, origin);";
            if (isAssigned)
            {
                code.Line($"var value = {created};");
                AssignRest(code, type, codecs, first: locals.Count);
            }

            code.Line(end);
            if (type.IsRecursive)
                code.Line("reader.Depth--;");
            code.Line(isAssigned ? "return value;" : $"return {created};");
        }
    }

    /// <summary>
    /// Emits code that reads all members before it creates the object. It accepts the order of the project that declares the type, and the
    /// order that the type had when it was declared in the machine's own project.
    /// </summary>
    private static void EmitReadAndCreate(CodeWriter code, TypeModel type, CreationModel creation, CodecCalls codecs, int required)
    {
        string display = Quote(type.Identifier);
        bool hasOwnOrder = creation.OwnOrder.Count > 0;
        EmitReadHeader(code, type, hasOwnOrder ? System.Math.Min(required, creation.OwnOrder.Count) : required);
        var names = new LocalNames("reader", "origin", "count", "value", "whole", "logged", "rebuilt", "refusal", "isOwn");
        List<string> locals = [.. type.Members.Select(member => member.Role == MemberRole.Hole ? "" : names.Take(member.Name))];
        for (int i = 0; i < locals.Count; i++)
        {
            if (locals[i].Length > 0)
                code.Line($"{codecs.TypeName(type.Members[i].Type)} {locals[i]} = {type.Members[i].DefaultValue ?? "default!"};");
        }

        if (hasOwnOrder)
        {
            code.Line($"bool isOwn = count == {creation.OwnOrder.Count};");
            using (code.Open("if (isOwn)"))
            {
                foreach (int place in creation.OwnOrder)
                    code.Line($"{locals[place]} = {codecs.Read(type.Members[place].Type, "origin")};");
            }

            using (code.Open("else"))
                ReadInOrder();
        }
        else
        {
            ReadInOrder();
        }

        code.Line($"{ValueFormat}.EndMembers(ref reader, {display}, count, known: {type.Members.Count}, origin);");
        if (type.IsRecursive)
            code.Line("reader.Depth--;");
        new ObjectCreationEmitter(type, locals, [.. Enumerable.Range(0, locals.Count).Select(Presence)]).Emit(code);

        void ReadInOrder()
        {
            for (int i = 0; i < locals.Count; i++)
            {
                string read = locals[i].Length == 0
                    ? $"{ValueFormat}.Skip(ref reader);"
                    : $"{locals[i]} = {codecs.Read(type.Members[i].Type, "origin")};";
                if (i < required)
                    code.Line(read);
                else
                    code.Line($"if (count > {i})", read);
            }
        }

        string? Presence(int place) => place < required || type.Members[place].DefaultValue is not null ? null
            : hasOwnOrder && !creation.Computed.Contains(place) ? $"(isOwn || count > {place})"
            : $"count > {place}";
    }

    private static void EmitReadHeader(CodeWriter code, TypeModel type, int required)
    {
        int withInit = type.Members.ToList().FindLastIndex(static member => member.IsOptionalInit) + 1;
        string count = type.IsOnWire && withInit > required ? $"{IsForFirstRelease} ? {withInit} : {required}" : $"{required}";
        code.Line($"int count = {ValueFormat}.ReadMembersHeader(ref reader, {Quote(type.Identifier)}, required: {count});");
    }

    /// <summary>
    /// The number of members up to the last one without a default. The members after it may be missing in an older encoding.
    /// </summary>
    private static int RequiredCount(TypeModel type)
    {
        int required = type.Members.Count;
        while (required > 0
            && type.Members[required - 1] is { Role: MemberRole.Assignment } or { DefaultValue: not null } or { Role: MemberRole.Hole })
            required--;
        return required;
    }

    private static List<string> ReadIntoLocals(CodeWriter code, TypeModel type, CodecCalls codecs, int required)
    {
        var names = new LocalNames("reader", "origin", "count", "value");
        var locals = new List<string>();
        for (int i = 0; i < type.Members.Count; i++)
        {
            MemberModel member = type.Members[i];
            if (member.Role == MemberRole.Assignment)
                break;
            if (member.Role == MemberRole.Hole)
            {
                if (i < required)
                    code.Line($"{ValueFormat}.Skip(ref reader);");
                else
                    code.Line($"if (count > {i})", $"{ValueFormat}.Skip(ref reader);");
                locals.Add("");
                continue;
            }

            string local = names.Take(member.Name);
            string read = codecs.Read(member.Type, "origin");
            code.Line(
                $"{codecs.TypeName(member.Type)} {local} = {(i < required ? read : $"count > {i} ? {read} : {member.DefaultValue}")};");
            locals.Add(local);
        }

        return locals;
    }

    /// <summary>Emits assignments of the members that the constructor doesn't need, each only if the encoding has it.</summary>
    private static void AssignRest(CodeWriter code, TypeModel type, CodecCalls codecs, int first)
    {
        for (int i = first; i < type.Members.Count; i++)
        {
            MemberModel member = type.Members[i];
            code.Line(
                $"if (count > {i})",
                member.Role == MemberRole.Hole
                    ? $"{ValueFormat}.Skip(ref reader);"
                    : $"value.{Escaped(member.Name)} = {codecs.Read(member.Type, "origin")};");
        }
    }

    /// <summary>
    /// An expression that creates an object from the members that were read. A member without a local variable keeps its initial value.
    /// </summary>
    public static string Create(TypeModel type, List<string> locals)
    {
        var arguments = new SortedDictionary<int, string>();
        var initializers = new List<(string Member, string Value)>();
        for (int i = 0; i < locals.Count; i++)
        {
            if (type.Members[i].Role == MemberRole.Constructor)
                arguments.Add(type.Members[i].Position, locals[i] + type.Members[i].NullForgiving);
            if (type.Members[i] is { Role: MemberRole.Initializer } or { IsRequired: true })
                initializers.Add((Escaped(type.Members[i].Name), locals[i]));
        }

        return $"new {type.TypeName}({string.Join(", ", arguments.Values)}){Initialize(initializers)}";
    }

    /// <summary>
    /// An object initializer, or "". A property and the one that it overrides are both encoded, but the initializer sets them once.
    /// </summary>
    public static string Initialize(IEnumerable<(string Member, string Value)> members)
    {
        string[] set = [.. members.GroupBy(static member => member.Member).Select(static same => $"{same.Key} = {same.Last().Value}")];
        return set.Length == 0 ? "" : $" {{ {string.Join(", ", set)} }}";
    }
}
