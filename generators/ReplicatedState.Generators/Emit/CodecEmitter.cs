using System.Collections.Generic;
using System.Linq;
using ReplicatedState.Generators.Model;
using static ReplicatedState.Generators.Emit.GeneratedNames;

namespace ReplicatedState.Generators.Emit;

/// <summary>Emits {Name}Codecs, and the Write and Read methods of each type.</summary>
internal static class CodecEmitter
{
    /// <summary>Emits the codecs of all types that clients use; null if all of them are encoded inline.</summary>
    public static string? Emit(MachineModel machine, CodecCalls codecs)
    {
        List<TypeModel> types = [.. machine.Types.Where(static type => type.IsOnWire && HasCodec(type))];
        return types.Count == 0 ? null : SourceFile.Emit(machine, code =>
        {
            code.Line($"/// <summary>Encodes and decodes the arguments and results of {machine.ClassName}.</summary>");
            code.Line("[global::System.ComponentModel.EditorBrowsable(global::System.ComponentModel.EditorBrowsableState.Never)]");
            code.Line(SourceFile.GeneratedCode);
            using (code.Open($"internal static class {machine.Codecs()}"))
            {
                foreach (TypeModel type in types)
                    Emit(code, type, codecs.Within(machine.Codecs()));
            }
        });
    }

    /// <summary>Whether a type has a codec method. Scalars, strings, bytes and enums are encoded inline.</summary>
    public static bool HasCodec(TypeModel type) =>
        type.Shape is not (TypeShape.Scalar or TypeShape.String or TypeShape.Bytes or TypeShape.Enum);

    public static void Emit(CodeWriter code, TypeModel type, CodecCalls codecs)
    {
        codecs = codecs.Writing(type);
        switch (type.Shape)
        {
            case TypeShape.Nullable:
                EmitNullable(code, type, codecs);
                break;
            case TypeShape.Tuple:
                EmitTuple(code, type, codecs);
                break;
            case TypeShape.Array or TypeShape.ImmutableArray:
                EmitArray(code, type, codecs);
                break;
            case TypeShape.Sequence or TypeShape.Set:
                CollectionCodecEmitter.EmitSequence(code, type, codecs);
                break;
            case TypeShape.Map:
                CollectionCodecEmitter.EmitMap(code, type, codecs);
                break;
            case TypeShape.Heap:
                CollectionCodecEmitter.EmitHeap(code, type, codecs);
                break;
            case TypeShape.Object when type.IsNamed:
                NamedObjectCodecEmitter.Emit(code, type, codecs);
                break;
            case TypeShape.Object:
                ObjectCodecEmitter.Emit(code, type, codecs);
                break;
            case TypeShape.Union:
                UnionCodecEmitter.Emit(code, type, codecs);
                break;
            case TypeShape.Custom:
                EmitCustom(code, type);
                break;
        }
    }

    /// <summary>Opens the method that writes a type.</summary>
    public static CodeWriter.Block OpenWrite(CodeWriter code, TypeModel type)
    {
        code.Separate();
        string depth = type.CountsDepth ? ", int depth = 0" : "";
        string isMember = CodecCalls.ComparesInState(type) ? ", bool isMember = false" : "";
        return code.Open(
            $"internal static void Write{type.Identifier}(ref {Writer} writer, {type.TypeName}{Mark(type)} value{depth}{isMember})");
    }

    /// <summary>Opens the method that reads a type.</summary>
    public static CodeWriter.Block OpenRead(CodeWriter code, TypeModel type, string extraParameter = "")
    {
        code.Separate();
        string origin = type.DependsOnOrigin ? $", {DecodeOrigin} origin" : "";
        return code.Open($"internal static {type.TypeName}{Mark(type)} Read{type.Identifier}(ref {Reader} reader{origin}{extraParameter})");
    }

    /// <summary>Emits code that writes nil for null and returns.</summary>
    public static void WriteNil(CodeWriter code, string condition = "value is null")
    {
        using (code.Open($"if ({condition})"))
        {
            code.Line("writer.WriteNil();");
            code.Line("return;");
        }

        code.Separate();
    }

    private static string Mark(TypeModel type) => type.IsReference ? "?" : "";

    private static void EmitNullable(CodeWriter code, TypeModel type, CodecCalls codecs)
    {
        TypeUse underlying = type.Arguments[0];
        using (OpenWrite(code, type))
        {
            if (codecs[underlying].Shape == TypeShape.ImmutableArray)
                code.Line("if (value is { IsDefault: true })", $"{ValueFormat}.NoteDefaultArray();");

            // A pattern would look into a union.
            code.Line("if (value.HasValue)", codecs.Write(underlying, "value.GetValueOrDefault()"));
            code.Line("else", "writer.WriteNil();");
        }

        using (OpenRead(code, type))
        {
            // A plain null is converted to the underlying type, if that has a conversion for it. Entries below level 6 rely on that.
            string read = codecs.Read(underlying, "origin");
            if (type.ConvertsNull)
                code.Line($"if ({ValueFormat}.ConvertsNull(origin))", $"return reader.TryReadNil() ? null! : {read};");
            code.Line($"return reader.TryReadNil() ? default({type.TypeName}) : {read};");
        }
    }

    private static void EmitTuple(CodeWriter code, TypeModel type, CodecCalls codecs)
    {
        using (OpenWrite(code, type))
        {
            if (type.IsReference)
                WriteNil(code);
            code.Line($"writer.WriteArrayHeader({type.Arguments.Count});");
            for (int i = 0; i < type.Arguments.Count; i++)
                code.Line(codecs.Write(type.Arguments[i], $"value.{TupleItem(type, i)}"));
        }

        using (OpenRead(code, type))
        {
            if (type.IsReference)
            {
                code.Line("if (reader.TryReadNil())", "return null;");
                code.Separate();
            }

            code.Line($"{ValueFormat}.ReadTupleHeader(ref reader, {type.Arguments.Count});");
            var items = new string[type.Arguments.Count];
            for (int i = 0; i < items.Length; i++)
            {
                items[i] = $"item{i + 1}";
                code.Line($"{codecs.TypeName(type.Arguments[i])} {items[i]} = {codecs.Read(type.Arguments[i], "origin")};");
            }

            bool hasSyntax = !type.IsReference && items.Length > 1;
            code.Line($"return {(hasSyntax ? "" : $"new {type.TypeName}")}({string.Join(", ", items)});");
        }
    }

    /// <summary>
    /// The member that holds a tuple element. In a <c>System.Tuple</c>, the eighth one is <c>Rest</c>, the tuple of all further elements.
    /// </summary>
    public static string TupleItem(TypeModel type, int index) => type.IsReference && index == 7 ? "Rest" : $"Item{index + 1}";

    private static void EmitCustom(CodeWriter code, TypeModel type)
    {
        string formatter = $"FormatterOf{type.Identifier}";
        code.Separate();
        code.Line(
            $"private static readonly global::MessagePack.Formatters.IMessagePackFormatter<{type.TypeName}{Mark(type)}> {formatter} = "
            + $"{type.Formatter}{(type.IsReference ? "!" : "")};");
        using (OpenWrite(code, type))
        {
            if (type.IsReference)
                WriteNil(code);
            code.Line($"{formatter}.Serialize(ref writer, value, {CustomFormat}.Options);");
        }

        using (OpenRead(code, type))
        {
            string read = $"{CustomFormat}.Read(ref reader, {formatter})";
            code.Line(type.IsReference ? $"return reader.TryReadNil() ? null : {read};" : $"return {read};");
        }
    }

    private static void EmitArray(CodeWriter code, TypeModel type, CodecCalls codecs)
    {
        TypeUse element = type.Arguments[0];
        bool isImmutable = type.Shape == TypeShape.ImmutableArray;
        using (OpenWrite(code, type))
        {
            WriteNil(code, isImmutable ? "value.IsDefault" : "value is null");
            code.Line("writer.WriteArrayHeader(value.Length);");
            code.Line($"foreach ({codecs.TypeName(element)} element in value)", codecs.Write(element, "element"));
        }

        using (OpenRead(code, type))
        {
            code.Line("if (reader.TryReadNil())", isImmutable ? "return default;" : "return null;");
            code.Separate();

            code.Line("int count = reader.ReadArrayHeader();");
            code.Line($"var elements = {ValueFormat}.NewArray<{codecs.TypeName(element)}>(count);");
            using (code.Open("for (int i = 0; i < count; i++)"))
            {
                code.Line("if (i == elements.Length)", $"{ValueFormat}.Grow(ref elements, count);");
                code.Line($"elements[i] = {codecs.Read(element, "origin")};");
            }

            code.Separate();
            code.Line(
                isImmutable
                    ? "return global::System.Runtime.InteropServices.ImmutableCollectionsMarshal.AsImmutableArray(elements);"
                    : "return elements;");
        }
    }
}
