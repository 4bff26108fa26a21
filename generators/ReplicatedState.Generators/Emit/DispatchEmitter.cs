using System.Linq;
using ReplicatedState.Generators.Model;
using static ReplicatedState.Generators.Emit.GeneratedNames;

namespace ReplicatedState.Generators.Emit;

/// <summary>Emits Apply, Query and ValidateCommand: one switch each over the ids.</summary>
internal static class DispatchEmitter
{
    private const string Contract = "global::ReplicatedState.IStateMachine";

    public static string Emit(MachineModel machine, CodecCalls codecs) => SourceFile.Emit(machine, code =>
    {
        using (code.Open(
            $"partial class {Escaped(machine.ClassName)} : global::ReplicatedState.IReplicatedStateMachine<{machine.FullName()}>"))
        {
            EmitSwitch(code, machine, codecs, isCommand: true);
            EmitSwitch(code, machine, codecs, isCommand: false);
            PagedQueryEmitter.EmitDispatch(code, machine, codecs);
            EmitValidate(code, machine, codecs, takesOrigins: false);
            if (machine.Commands.Any(codecs.NeedsLevel))
                EmitValidate(code, machine, codecs, takesOrigins: true);
        }
    });

    private static void EmitSwitch(CodeWriter code, MachineModel machine, CodecCalls codecs, bool isCommand)
    {
        string reader = isCommand ? "command" : "query";
        code.BeginContractMember();
        using (code.Open(isCommand
            ? $"void {Contract}.Apply(ref {Reader} command, global::ReplicatedState.CommandContext context, ref {Writer} reply)"
            : $"void {Contract}.Query(ref {Reader} query, ref {Writer} reply)"))
        {
            if (!isCommand && machine.Queries.Count == 0)
            {
                code.Line($"throw {CallFormat}.UnknownQuery({Quote(machine.Name)}, {CallFormat}.ReadHeader(ref query, out _));");
                return;
            }

            code.Line($"uint id = {CallFormat}.ReadHeader(ref {reader}, out int argumentCount);");
            using (code.Open("switch (id)"))
            {
                foreach (CallModel call in isCommand ? machine.Commands : machine.Queries)
                    EmitCase(code, machine, call, codecs, reader);
                code.Separate();
                code.Line("default:");
                code.Line($"    throw {CallFormat}.{(isCommand ? "UnknownCommand" : "UnknownQuery")}({Quote(machine.Name)}, id);");
            }
        }
    }

    private static void EmitCase(CodeWriter code, MachineModel machine, CallModel call, CodecCalls codecs, string reader)
    {
        string envelope = $"{machine.Wire()}.{call.Envelope()}";
        string arguments = string.Join(", ", call.Parameters.Select(static p => p.IsContext ? "context" : $"call.{p.PropertyName}"));
        code.Separate();
        if (call.IsPaged)
        {
            code.Line($"case {envelope}.Id:");
            code.Line($"    throw {CallFormat}.AnswersInPages({Quote(machine.Name)}, {Quote(call.Name)});");
            return;
        }

        using (code.Open($"case {envelope}.Id:"))
        {
            bool hasArguments = call.Parameters.Any(static parameter => !parameter.IsContext);
            code.Line(
                $"{(hasArguments ? $"{envelope} call = " : "")}{envelope}.Read(ref {reader}, "
                + $"argumentCount{(codecs.NeedsLevel(call) ? $", {CallFormat}.OriginOf(context)" : "")});");
            if (call.Result is { } result)
            {
                code.Line($"{call.ResultTypeName} result = this.{Escaped(call.Method)}({arguments});");
                code.Line(codecs.Write(result, "result", "reply"));
            }
            else
            {
                code.Line($"this.{Escaped(call.Method)}({arguments});");
                code.Line("reply.WriteNil();");
            }

            code.Line("break;");
        }
    }

    private static void EmitValidate(CodeWriter code, MachineModel machine, CodecCalls codecs, bool takesOrigins)
    {
        string origins = $"global::System.ReadOnlySpan<{DecodeOrigin}> origins";
        code.BeginContractMember();
        using (code.Open(
            $"static int global::ReplicatedState.IReplicatedStateMachine<{machine.FullName()}>."
            + (takesOrigins ? $"ValidateCommandAs(ref {Reader} command, scoped {origins})" : $"ValidateCommand(ref {Reader} command)")))
        {
            if (!takesOrigins && machine.Commands.Any(codecs.NeedsLevel))
            {
                code.Line(
                    $"{origins} = [{DecodeOrigin}.FirstLevelCommand, {DecodeOrigin}.CommandBeforeSixthLevel, {DecodeOrigin}.Command];");
            }

            code.Line($"uint id = {CallFormat}.ReadHeader(ref command, out int argumentCount);");
            using (code.Open("switch (id)"))
            {
                foreach (CallModel call in machine.Commands)
                    EmitValidateCase(code, machine, call, codecs);
                code.Line("default:");
                code.Line($"    throw {CallFormat}.UnknownCommand({Quote(machine.Name)}, id);");
            }
        }
    }

    private static void EmitValidateCase(CodeWriter code, MachineModel machine, CallModel call, CodecCalls codecs)
    {
        string envelope = $"{machine.Wire()}.{call.Envelope()}";
        string check = codecs.HasCheck(call) ? ", onlyChecks: true" : "";
        string read = $"{envelope}.Read(ref command, argumentCount{(codecs.NeedsLevel(call) ? ", origins[^1]" : "")}{check});";
        if (codecs.NeedsLevel(call) && !call.IsRetired)
        {
            using (code.Open($"case {envelope}.Id:"))
            {
                using (code.Open($"foreach ({DecodeOrigin} origin in origins[..^1])"))
                {
                    // Without a converted null, that origin decodes as the last one does.
                    if (!call.Parameters.Any(parameter => parameter.Type is { } use && codecs[use].HoldsConvertedNull))
                        code.Line($"if (origin == {DecodeOrigin}.CommandBeforeSixthLevel)", "continue;");
                    code.Line($"{Reader} copy = command;");
                    code.Line($"{envelope}.Read(ref copy, argumentCount, origin{check});");
                }

                code.Line(read);
                code.Line($"return {call.RequiredVersion()};");
            }

            return;
        }

        // A retired command is read too, because a replay must tell its own exception from one of the decoder.
        code.Line($"case {envelope}.Id:");
        code.Line($"    {read}");
        code.Line(call.IsRetired
            ? $"    throw {CallFormat}.ValidRetiredCommand({Quote(machine.Name)}, {Quote(call.Name)});"
            : $"    return {call.RequiredVersion()};");
    }
}
