using System.Collections.Generic;
using System.Linq;
using ReplicatedState.Generators.Model;
using static ReplicatedState.Generators.Emit.GeneratedNames;

namespace ReplicatedState.Generators.Emit;

/// <summary>Emits the codecs of collections that are filled element by element.</summary>
internal static class CollectionCodecEmitter
{
    public static void EmitSequence(CodeWriter code, TypeModel type, CodecCalls codecs)
    {
        TypeUse element = type.Arguments[0];
        using (CodecEmitter.OpenWrite(code, type))
        {
            BeginWrite(code, type, codecs, "WriteArrayHeader");
            code.Line(ForEach(type, codecs), codecs.Write(element, "element"));
        }

        using (OpenRead(code, type))
        {
            string target = BeginRead(code, type, codecs, "ReadArrayHeader");
            string add = $"{target}.{type.Collection!.Add}";
            string read = codecs.Read(element, "origin");
            if (type.Collection.Filling == CollectionFilling.Backward)
            {
                // A stack is written from top to bottom, so its elements are pushed in reverse.
                code.Line(
                    "var elements = new "
                    + $"global::System.Collections.Generic.List<{codecs.TypeName(element)}>({ValueFormat}.Capacity(count));");
                code.Line("for (int i = 0; i < count; i++)", $"elements.Add({read});");
                code.Separate();
                code.Line("for (int i = count - 1; i >= 0; i--)", $"{add}(elements[i]);");
            }
            else
            {
                code.Line(
                    "for (int i = 0; i < count; i++)",
                    type.Shape == TypeShape.Set ? $"{ValueFormat}.RequireNew({add}({read}));" : $"{add}({read});");
            }

            EndRead(code, type, target);
        }
    }

    public static void EmitMap(CodeWriter code, TypeModel type, CodecCalls codecs)
    {
        TypeUse key = type.Arguments[0];
        TypeUse value = type.Arguments[1];
        using (CodecEmitter.OpenWrite(code, type))
        {
            BeginWrite(code, type, codecs, "WriteMapHeader");
            using (code.Open(ForEach(type, codecs)))
            {
                code.Line(codecs.Write(key, "pair.Key"));
                code.Line(codecs.Write(value, "pair.Value"));
            }
        }

        using (OpenRead(code, type))
        {
            string target = BeginRead(code, type, codecs, "ReadMapHeader");
            bool isSorted = type.Collection!.Filling == CollectionFilling.Sorted;
            if (isSorted)
            {
                // The pairs are sorted by key before they are added. The target is a sorted array, which would have to move elements for
                // any other order.
                code.Line(
                    $"var sorted = new global::System.Collections.Generic.SortedDictionary{type.Collection.Arguments}({target}.Comparer);");
            }

            using (code.Open("for (int i = 0; i < count; i++)"))
            {
                code.Line($"{codecs.TypeName(key)} key = {codecs.Read(key, "origin")};");
                code.Line($"{(isSorted ? "sorted" : target)}.Add(key, {codecs.Read(value, "origin")});");
            }

            if (isSorted)
            {
                code.Separate();
                code.Line(
                    $"foreach (global::System.Collections.Generic.KeyValuePair{type.Collection.Arguments} pair in sorted)",
                    $"{target}.Add(pair.Key, pair.Value);");
            }

            // A builder accepts the same pair twice without an error.
            if (IsBuilder(type))
            {
                code.Separate();
                code.Line($"{ValueFormat}.RequireCount({target}.Count, count);");
            }

            EndRead(code, type, target);
        }
    }

    /// <summary>
    /// Emits the codec of a heap, which writes the elements in the order of the heap's array. This order decides which of several elements
    /// of equal priority is dequeued first. Adding the elements in this order restores it: none is less than its parent, which is added
    /// before it, so each one stays in its place.
    /// </summary>
    public static void EmitHeap(CodeWriter code, TypeModel type, CodecCalls codecs)
    {
        using (CodecEmitter.OpenWrite(code, type))
        {
            BeginWrite(code, type, codecs, "WriteArrayHeader");
            using (code.Open(ForEach(type, codecs)))
            {
                code.Line("writer.WriteArrayHeader(2);");
                code.Line(codecs.Write(type.Arguments[0], "element"));
                code.Line(codecs.Write(type.Arguments[1], "priority"));
            }
        }

        using (OpenRead(code, type))
        {
            string target = BeginRead(code, type, codecs, "ReadArrayHeader");
            using (code.Open("for (int i = 0; i < count; i++)"))
            {
                code.Line($"{ValueFormat}.ReadTupleHeader(ref reader, 2);");
                code.Line($"{codecs.TypeName(type.Arguments[0])} element = {codecs.Read(type.Arguments[0], "origin")};");
                code.Line($"{target}.Enqueue(element, {codecs.Read(type.Arguments[1], "origin")});");
            }

            EndRead(code, type, target);
        }
    }

    /// <summary>An expression for the number of elements.</summary>
    public static string CountOf(TypeModel type) =>
        type.Collection is { HasCount: false } ? "global::System.Linq.Enumerable.Count(value)" : "value.Count";

    /// <summary>The header of a loop over <c>element</c>, over <c>pair</c>, or over <c>element</c> and <c>priority</c>.</summary>
    public static string ForEach(TypeModel type, CodecCalls codecs) => type.Shape switch
    {
        TypeShape.Map =>
            $"foreach (global::System.Collections.Generic.KeyValuePair<{codecs.TypeName(type.Arguments[0])}, "
            + $"{codecs.TypeName(type.Arguments[1])}> pair in value)",
        TypeShape.Heap =>
            $"foreach (({codecs.TypeName(type.Arguments[0])} element, {codecs.TypeName(type.Arguments[1])} priority) "
            + "in value.UnorderedItems)",
        _ => $"foreach ({codecs.TypeName(type.Arguments[0])} element in value)",
    };

    /// <summary>
    /// Whether the declared type is an interface that is decoded as a list, whatever the type of the encoded collection was.
    /// </summary>
    public static bool IsListBehindInterface(TypeModel type) =>
        type is { Shape: TypeShape.Sequence, Collection: { IsInterface: true, Refill: not CollectionRefill.Never } };

    /// <summary>Whether the type is a dictionary that also has a comparer for its values.</summary>
    public static bool ComparesValues(TypeModel type) => type.Shape == TypeShape.Map && IsBuilder(type);

    private static bool IsBuilder(TypeModel type) => type.Collection!.Create.EndsWith(".CreateBuilder", System.StringComparison.Ordinal);

    /// <summary>The type that is compared: of elements, keys or priorities.</summary>
    private static TypeUse Compared(TypeModel type) => type.Arguments[type.Shape == TypeShape.Heap ? 1 : 0];

    private static bool ComparesText(TypeModel type, CodecCalls codecs) =>
        type.Collection!.Comparer != CollectionComparer.None && codecs[Compared(type)].Shape == TypeShape.String;

    private static void BeginWrite(CodeWriter code, TypeModel type, CodecCalls codecs, string writeHeader)
    {
        CodecEmitter.WriteNil(code);
        if (!type.IsOnWire)
            WriteComparer(code, type, codecs);
        code.Line($"writer.{writeHeader}({CountOf(type)});");
    }

    /// <summary>
    /// Emits the code for the comparer of a collection in the state. A comparer of strings is written before the elements; any other must
    /// be the default one. The comparer of a state member comes from its initializer instead.
    /// </summary>
    private static void WriteComparer(CodeWriter code, TypeModel type, CodecCalls codecs)
    {
        CollectionModel collection = type.Collection!;
        string concrete = collection.Concrete + collection.Arguments;
        var lines = new List<string>();
        if (collection is { IsInterface: true, Comparer: not CollectionComparer.None }
            or { IsInterface: true, Refill: CollectionRefill.InPlace })
            lines.Add($"{ValueFormat}.RequireExactType(value, typeof({concrete}));");
        string owner = collection.IsInterface ? $"(({concrete})value)" : "value";
        if (collection.Comparer != CollectionComparer.None)
        {
            string comparer = $"{owner}.{collection.ComparerProperty}";
            lines.Add(ComparesText(type, codecs)
                ? $"{ComparerFormat}.Write(ref writer, {comparer}, isMap: {(type.Shape == TypeShape.Map ? "true" : "false")});"
                : $"{ComparerFormat}.RequireDefault({comparer});");
        }

        if (ComparesValues(type))
            lines.Add($"{ComparerFormat}.RequireDefault({owner}.ValueComparer);");
        foreach (string line in lines)
        {
            if (CodecCalls.ComparesInState(type))
                code.Line("if (!isMember)", line);
            else
                code.Line(line);
        }
    }

    private static CodeWriter.Block OpenRead(CodeWriter code, TypeModel type) =>
        CodecEmitter.OpenRead(code, type, type.IsRefilled ? $", {type.TypeName}? into = null" : "");

    /// <summary>Emits the code that reads the header and creates the collection to fill. Returns the name of its variable.</summary>
    private static string BeginRead(CodeWriter code, TypeModel type, CodecCalls codecs, string readHeader)
    {
        code.Line("if (reader.TryReadNil())", "return null;");
        code.Separate();
        string? comparer = ReadComparer(code, type, codecs);
        code.Line($"int count = reader.{readHeader}();");
        if (type.IsRefilled && comparer == "comparer")
            code.Line($"if (into is not null && {ValueFormat}.IsOfFirstLevel(origin))", "comparer = null;");
        CollectionModel collection = type.Collection!;
        bool passesComparer = type.IsRefilled && collection.Refill == CollectionRefill.Comparers;
        if (passesComparer && !IsBuilder(type))
            comparer = comparer is null ? "into?.Comparer" : $"{comparer} ?? into?.Comparer";
        string arguments = string.Join(
            ", ",
            new[] { collection.TakesCapacity ? $"{ValueFormat}.Capacity(count)" : null, comparer }
                .Where(static argument => argument is not null));
        string create = $"{collection.Create}{collection.Arguments}({arguments})";
        if (type.IsRefilled && IsListBehindInterface(type))
        {
            string element = codecs.TypeName(type.Arguments[0]);
            code.Line(
                $"global::System.Collections.Generic.ICollection<{element}> value = {MemberFormat}.Emptied<{element}>(into) ?? {create};");
            return "value";
        }

        // If a command changed the comparer of a member, the snapshot holds the new one, and the initializer's collection can't be used.
        if (type.IsRefilled && collection.Refill == CollectionRefill.InPlace)
        {
            string[] useless = [.. new[]
            {
                comparer is null ? null : "comparer is not null", collection.IsInterface ? "into is { IsReadOnly: true }" : null
            }.OfType<string>()];
            if (useless.Length > 0)
                code.Line($"if ({string.Join(" || ", useless)})", "into = null;");
            code.Line("into?.Clear();");
            code.Line($"into ??= {create};");
            return "into";
        }

        string kept = comparer is null ? "into" : "(comparer is null ? into : null)";
        code.Line($"var value = {(passesComparer && IsBuilder(type) ? $"{kept}?.Clear().ToBuilder() ?? " : "")}{create};");
        return "value";
    }

    /// <summary>Emits the code that reads the comparer. Returns an expression for it, or null for the default one.</summary>
    private static string? ReadComparer(CodeWriter code, TypeModel type, CodecCalls codecs)
    {
        CollectionComparer kind = type.Collection!.Comparer;
        if (kind == CollectionComparer.None)
            return null;
        if (!type.IsOnWire)
        {
            if (!ComparesText(type, codecs))
                return null;
            code.Line(
                $"global::System.StringComparer? comparer = {ComparerFormat}.Read(ref reader, isMap: "
                + $"{(type.Shape == TypeShape.Map ? "true" : "false")});");
            return "comparer";
        }

        // The default order of strings depends on the culture, and so on the process.
        if (kind == CollectionComparer.Order)
            return ComparesText(type, codecs) ? "global::System.StringComparer.Ordinal" : null;
        TypeUse compared = Compared(type);
        if (codecs[compared] is { Shape: TypeShape.Nullable } nullable && codecs[nullable.Arguments[0]].HasWeakHash)
            return $"{UntrustedComparer}.ForNullable<{codecs.TypeName(nullable.Arguments[0])}>()";
        return codecs[compared].HasWeakHash ? $"{UntrustedComparer}.For<{codecs.TypeName(compared)}>()" : null;
    }

    private static void EndRead(CodeWriter code, TypeModel type, string target)
    {
        code.Separate();
        string cast = type.IsRefilled && IsListBehindInterface(type) ? $"({type.TypeName})" : "";
        code.Line($"return {cast}{type.Collection!.Finish.Replace("{0}", target).Replace("{1}", type.Collection.Arguments)};");
    }
}
