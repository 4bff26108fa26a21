using System;
using ReplicatedState.Generators.Model;
using static ReplicatedState.Generators.Emit.GeneratedNames;

namespace ReplicatedState.Generators.Emit;

/// <summary>Emits the codec of a union: <c>[number of the case, value]</c>.</summary>
internal static class UnionCodecEmitter
{
    public static void Emit(CodeWriter code, TypeModel type, CodecCalls codecs)
    {
        using (CodecEmitter.OpenWrite(code, type))
        {
            if (type.IsDeclaredUnion)
                WriteEmpty(code, type);
            else
                CodecEmitter.WriteNil(code);
            EmitSwitch(code, type, codecs, static (code, calls, number, use) =>
            {
                code.Line("writer.WriteArrayHeader(2);");
                code.Line($"writer.Write({number});");
                code.Line(calls.Write(use, "some"));
            });
        }

        using (CodecEmitter.OpenRead(code, type))
        {
            if (type.IsDeclaredUnion)
                code.Line($"if ({ValueFormat}.TryReadEmptyUnion(ref reader))", "return default;");
            else
                code.Line("if (reader.TryReadNil())", "return null;");
            code.Separate();
            code.Line($"{ValueFormat}.ReadTupleHeader(ref reader, 2);");
            code.Line("int number = reader.ReadInt32();");
            using (code.Open("switch (number)"))
            {
                for (int i = 0; i < type.Arguments.Count; i++)
                {
                    string read = codecs.Read(type.Arguments[i], "origin");
                    code.Line($"case {type.CaseNumbers[i]}:", $"return {(type.IsDeclaredUnion ? $"new {type.TypeName}({read})" : read)};");
                }

                code.Line("default:", $"throw {ValueFormat}.UnknownCase(number, {Quote(type.Identifier)});");
            }
        }
    }

    /// <summary>Emits a switch over the exact type of <c>value</c>. Each case assigns the value to <c>some</c>.</summary>
    public static void EmitSwitch(CodeWriter code, TypeModel type, CodecCalls codecs, Action<CodeWriter, CodecCalls, int, TypeUse> emit)
    {
        using (code.Open($"switch ({Held(type)})"))
        {
            for (int i = 0; i < type.Arguments.Count; i++)
            {
                TypeModel alternative = codecs[type.Arguments[i]];
                code.Separate();
                using (code.Open($"case {(type.IsDeclaredUnion ? AnyTypePattern(alternative, codecs) : ExactPattern(alternative))}:"))
                {
                    if (type.IsDeclaredUnion)
                        code.Line($"var some = ({alternative.TypeName})held;");
                    emit(code, codecs, type.CaseNumbers[i], type.Arguments[i]);
                    code.Line("break;");
                }
            }

            code.Separate();
            code.Line("default:", $"throw {ValueFormat}.NoCase({Held(type)}, typeof({type.TypeName}));");
        }
    }

    /// <summary>The expression for the value of the case, which is null if there is none.</summary>
    public static string Held(TypeModel type) => type.IsDeclaredUnion ? "value.Value" : "value";

    /// <summary>A default union is <c>[]</c>, because nil is the null of a nullable one.</summary>
    private static void WriteEmpty(CodeWriter code, TypeModel type)
    {
        using (code.Open($"if ({Held(type)} is null)"))
        {
            code.Line("writer.WriteArrayHeader(0);");
            code.Line("return;");
        }

        code.Separate();
    }

    /// <summary>One case may derive from another, so the exact type decides.</summary>
    private static string ExactPattern(TypeModel alternative) =>
        $"{alternative.TypeName} some{(alternative.IsReference ? $" when some.GetType() == typeof({alternative.TypeName})" : "")}";

    /// <summary>A tuple type can't be written as a pattern, and the runtime takes a <c>uint[]</c> for an <c>int[]</c>.</summary>
    private static string AnyTypePattern(TypeModel alternative, CodecCalls codecs) =>
        !alternative.IsReference
        || alternative.Shape == TypeShape.Bytes
        || (alternative.Shape == TypeShape.Array && !codecs[alternative.Arguments[0]].IsReference)
            ? $"{{ }} held when held.GetType() == typeof({alternative.TypeName})"
            : $"{{ }} held when typeof({alternative.TypeName}).IsInstanceOfType(held)";
}
