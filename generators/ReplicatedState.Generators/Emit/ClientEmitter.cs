using System.Collections.Generic;
using System.Linq;
using ReplicatedState.Generators.Model;
using static ReplicatedState.Generators.Emit.GeneratedNames;

namespace ReplicatedState.Generators.Emit;

/// <summary>Emits the typed client: the interface I{Name}Client and the class {Name}Client.</summary>
internal static class ClientEmitter
{
    private const string Channel = "global::ReplicatedState.IStateMachineChannel";
    private const string Request = "global::ReplicatedState.RequestBuffer";
    private const string Reply = "global::ReplicatedState.ReplyBuffer";
    private const string Consistency = "global::ReplicatedState.ReadConsistency";
    private const string Token = "global::ReplicatedState.SessionToken";
    private const string Cancellation = "global::System.Threading.CancellationToken";
    private const string ValueTask = "global::System.Threading.Tasks.ValueTask";
    private const string BatchSignature = $"{ValueTask}<global::ReplicatedState.BatchReply> "
        + $"BatchAsync(global::ReplicatedState.CommandBatch batch, {Cancellation} cancellationToken = default)";

    public static string Emit(MachineModel machine, CodecCalls codecs) => SourceFile.Emit(machine, code =>
    {
        List<CallModel> calls = [.. machine.Commands.Where(static command => !command.IsRetired), .. machine.Queries];
        code.Line($"/// <summary>Calls the replicated state machine <c>{machine.Name.InComment()}</c>. Safe for concurrent use.</summary>");
        code.Line(
            "/// <remarks>Every call ends with a result or with an exception derived from "
            + "<see cref=\"global::ReplicatedState.ConsensusException\"/>.</remarks>");
        code.Line(SourceFile.GeneratedCode);
        using (code.Open($"{machine.Accessibility} partial interface {machine.ClientInterface()}"))
        {
            foreach (CallModel call in calls)
            {
                code.Separate();
                EmitDocumentation(code, call);
                code.Line($"{Signature(call, Names(call))};");
                if (call.IsParams)
                {
                    code.Separate();
                    EmitDocumentation(code, call);
                    code.Line($"{ListSignature(call)};");
                }
            }

            foreach (EventModel item in machine.Events)
                WatchEmitter.EmitDeclaration(code, item);
            code.Separate();
            code.Line(
                "/// <summary>Executes several commands as one log entry: in order, exactly once, with no other command in between. "
                + $"<see cref=\"{machine.CommandFactory()}\"/> creates the commands. Each one succeeds or fails on its own; "
                + "the reply has their outcomes.</summary>");
            code.Line(
                "/// <exception cref=\"global::System.ArgumentException\">The batch is empty, "
                + "or contains another machine's commands.</exception>");
            code.Line($"{BatchSignature};");
            code.Separate();
            code.Line(
                "/// <summary>Returns this client with an idempotency key. The first command with the key is executed once, "
                + "whichever client sends it; all senders get its reply.</summary>");
            code.Line(
                "/// <remarks>Use a key for one command: any further command with the key gets the reply of the first one, "
                + "even if it is a different command, as long as the cluster keeps that reply. Queries ignore the key.</remarks>");
            code.Line("/// <param name=\"key\">The key, 1 to 64 bytes of UTF-8.</param>");
            code.Line(
                "/// <exception cref=\"global::System.ArgumentException\">The key is null, empty, "
                + "too long or not valid Unicode.</exception>");
            code.Line($"{machine.ClientInterface()} WithIdempotencyKey(string key);");
            code.Separate();
            code.Line(
                "/// <summary>Returns this client with a session of its own, such as one user's. Its queries at "
                + "<see cref=\"global::ReplicatedState.ReadConsistency.Session\"/> see everything that its own calls have seen.</summary>");
            code.Line(
                "/// <param name=\"token\">The state that the session has already seen, through this client or another; "
                + "the default value for none.</param>");
            code.Line($"{machine.ClientInterface()} WithSession({Token} token = default);");
            code.Separate();
            code.Line(
                "/// <summary>The state that the calls of this client's session have seen so far. "
                + "Pass it to <see cref=\"WithSession\"/> to continue the session with another client.</summary>");
            code.Line($"{Token} SessionToken {{ get; }}");
        }

        code.Separate();
        code.Line($"/// <inheritdoc cref=\"{machine.ClientInterface()}\"/>");
        code.Line(SourceFile.GeneratedCode);
        using (code.Open($"{machine.Accessibility} class {machine.Client()} : {machine.ClientInterface()}"))
        {
            code.Line($"private readonly {Channel} _channel;");
            code.Separate();
            code.Line("/// <summary>Creates a client that sends its calls through the channel.</summary>");
            using (code.Open($"public {machine.Client()}({Channel} channel)"))
                code.Line("_channel = channel;");
            code.Separate();
            code.Line("/// <inheritdoc/>");
            code.Line(
                $"public {machine.ClientInterface()} "
                + $"WithIdempotencyKey(string key) => new {machine.Client()}(_channel.WithIdempotencyKey(key));");
            code.Separate();
            code.Line("/// <inheritdoc/>");
            code.Line(
                $"public {machine.ClientInterface()} WithSession({Token} "
                + $"token = default) => new {machine.Client()}(_channel.WithSession(token));");
            code.Separate();
            code.Line("/// <inheritdoc/>");
            code.Line($"public {Token} SessionToken => _channel.SessionToken;");
            foreach (CallModel call in calls)
            {
                EmitCall(code, machine, call, codecs);
                if (call.IsParams)
                    EmitListCall(code, call);
            }

            foreach (EventModel item in machine.Events)
                WatchEmitter.EmitMethod(code, item, codecs);
            code.Separate();
            code.Line("/// <inheritdoc/>");
            code.Line(
                $"public {BatchSignature} => global::ReplicatedState.BatchCall.SendAsync(_channel, {Quote(machine.Name)}, batch, "
                + "cancellationToken);");
        }
    });

    private static (string Consistency, string Cancellation, string Request, string Writer) Names(CallModel call)
    {
        var names = new LocalNames([.. call.Parameters.Where(static p => !p.IsContext).Select(static p => p.Name)]);
        return (names.Take("consistency"), names.Take("cancellationToken"), names.Take("request"), names.Take("writer"));
    }

    private static void EmitDocumentation(CodeWriter code, CallModel call)
    {
        string name = call.Name.InComment();
        string what = call.IsCommand()
            ? $"Executes the command <c>{name}</c> exactly once."
            : $"Executes the query <c>{name}</c>"
                + $"{(call.IsPaged ? " each time the result is enumerated, and reads the items in pages from one applied index" : "")}. "
                + $"The default consistency is {Describe(call)}.";
        if (call.DocumentationId is { } id)
        {
            code.Line($"/// <inheritdoc cref=\"{id}\"/>");
            code.Line($"/// <remarks>{what}</remarks>");
        }
        else
        {
            code.Line($"/// <summary>{what}</summary>");
        }
    }

    private static string Describe(CallModel call) => call.Consistency switch
    {
        "BoundedStaleness" => $"bounded staleness, at most {call.MaxStalenessMs} ms",
        "Lease" => "linearizable, by the leader's lease",
        "Session" => "that of the session",
        _ => call.Consistency.ToLowerInvariant(),
    };

    private static string Default(CallModel call) => call.MaxStalenessMs == 0
        ? $"{Consistency}.{call.Consistency}"
        : $"{Consistency}.{call.Consistency}(global::System.TimeSpan.FromMilliseconds({call.MaxStalenessMs}L))";

    /// <summary>The return type of the client's method.</summary>
    private static string Result(CallModel call) =>
        call.IsPaged ? call.ResultTypeName : call.Result is null ? ValueTask : $"{ValueTask}<{call.ResultTypeName}>";

    private static string Signature(CallModel call, (string Consistency, string Cancellation, string Request, string Writer) names)
    {
        // The params parameter is a required collection here, so no parameter before it can have a default.
        IEnumerable<string> parameters = call.Parameters
            .Where(static p => !p.IsContext)
            .Select(p => call.IsParams ? $"{p.TypeName} {p.Name}" : Declared(p));
        if (!call.IsCommand())
            parameters = parameters.Append($"{Consistency}? {names.Consistency} = null");
        return $"{Result(call)} "
            + $"{call.Identifier}Async({string.Join(", ", parameters.Append($"{Cancellation} {names.Cancellation} = default"))})";
    }

    /// <summary>
    /// The signature with a <c>params</c> parameter. No parameter can follow that one, so it has neither consistency nor cancellation.
    /// </summary>
    private static string ListSignature(CallModel call)
    {
        ParameterModel[] arguments = [.. call.Parameters.Where(static p => !p.IsContext)];
        IEnumerable<string> parameters = arguments.Select((p, i) => $"{(i == arguments.Length - 1 ? "params " : "")}{Declared(p)}");
        return $"{Result(call)} {call.Identifier}Async({string.Join(", ", parameters)})";
    }

    private static void EmitListCall(CodeWriter code, CallModel call)
    {
        string arguments = string.Join(", ", call.Parameters.Where(static p => !p.IsContext).Select(static p => p.Name));
        code.Separate();
        code.Line("/// <inheritdoc/>");
        code.Line($"public {ListSignature(call)} => {call.Identifier}Async({arguments}, {(call.IsCommand() ? "" : "null, ")}default);");
    }

    private static void EmitCall(CodeWriter code, MachineModel machine, CallModel call, CodecCalls codecs)
    {
        var names = Names(call);
        string arguments = string.Concat(call.Parameters.Where(static p => !p.IsContext).Select(static p => $", {p.Name}"));
        code.Separate();
        code.Line("/// <inheritdoc/>");
        if (call.IsPaged)
        {
            PagedQueryEmitter.EmitCall(code, machine, call, codecs, Signature(call, names), names, Default(call));
            return;
        }

        using (code.Open($"public {Signature(call, names)}"))
        {
            code.Line($"{Request} {names.Request} = _channel.RentRequest();");
            code.Line($"var {names.Writer} = new {Writer}({names.Request});");
            code.Line($"{machine.Wire()}.{call.Envelope()}.Write(ref {names.Writer}{arguments});");
            code.Line($"{names.Writer}.Flush();");
            string pending = call.IsCommand()
                ? $"_channel.CommandAsync({names.Request}, {names.Cancellation})"
                : $"_channel.QueryAsync({names.Request}, {names.Consistency} ?? {Default(call)}, {names.Cancellation})";
            code.Line($"return Complete{call.Envelope()}({pending});");
        }

        EmitCompletion(code, call, codecs);
    }

    /// <summary>
    /// Emits the completion as a method of its own, so that no argument is kept alive while the reply is awaited. It uses a pooled builder,
    /// because this is the hot path.
    /// </summary>
    private static void EmitCompletion(CodeWriter code, CallModel call, CodecCalls codecs)
    {
        string builder = $"global::ReplicatedState.CallTaskBuilder{(call.Result is null ? "" : "<>")}";
        code.Separate();
        code.Line($"[global::System.Runtime.CompilerServices.AsyncMethodBuilder(typeof({builder}))]");
        using (code.Open($"private static async {Result(call)} Complete{call.Envelope()}({ValueTask}<{Reply}> pending)"))
        {
            code.Line($"using {Reply} reply = await pending.ConfigureAwait(false);");
            if (call.Result is null)
                return;
            code.Line($"return Read{call.Envelope()}(reply);");
        }

        // Decoding is a method of its own, because before C# 13 an async method can't have a local variable of a ref struct such as the
        // reader.
        code.Separate();
        using (code.Open($"private static {call.ResultTypeName} Read{call.Envelope()}(in {Reply} reply)"))
        {
            using (code.Open("try"))
            {
                code.Line($"var reader = new {Reader}(reply.Bytes);");
                code.Line($"return {codecs.Read(call.Result.Value, $"{DecodeOrigin}.Reply")};");
            }

            using (code.Open($"catch (global::System.Exception error) when ({CallFormat}.IsDecodingError(error))"))
                code.Line($"throw {CallFormat}.InvalidReply({Quote(call.Described())}, error);");
        }
    }
}
