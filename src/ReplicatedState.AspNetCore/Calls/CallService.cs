using System.Buffers;
using System.Text.Json;
using Microsoft.AspNetCore.Http;
using ReplicatedState.AspNetCore.Configuration;
using ReplicatedState.AspNetCore.InProcess;
using ReplicatedState.AspNetCore.Security;
using ReplicatedState.Client.Calls;
using ReplicatedState.Json;
using ReplicatedState.Runtime.Node;

namespace ReplicatedState.AspNetCore.Calls;

/// <summary>
/// Executes commands and answers queries in JSON. Uses the same client as the application's own calls, which finds the leader, retries, and
/// executes each command once.
/// </summary>
internal sealed class CallService(
    CallMachines machines, InProcessClient client, ReplicatedNode node, NodeConfiguration configuration, NodeSecurity security)
{
    private const string JsonType = "application/json; charset=utf-8";

    private int BytesMax => configuration.Options.Transport.MaxMessageSize;

    /// <summary>Handles <c>POST …/apply</c>.</summary>
    public Task ApplyAsync(HttpContext context) => GuardAsync(context, mayChange: true);

    /// <summary>Handles <c>POST …/read</c>.</summary>
    public Task ReadAsync(HttpContext context) => GuardAsync(context, mayChange: false);

    private async Task ApplyAsync(HttpContext context, MachineRegistration machine, IStateMachineChannel session)
    {
        IStateMachineChannel channel = WithKey(session, context.Request.Header(CallHeaders.IdempotencyKey));
        JsonCall call;
        RequestBuffer request;
        using (CallBody body = await CallBody.ReadAsync(context, BytesMax, isCommand: true).ConfigureAwait(false))
        {
            call = machine.Definition.Json.Command(
                body.Type ?? throw new InvalidCommandException("The body has no 'type', which names the command."));
            request = Encode(channel, call, body.Payload);
        }

        using ReplyBuffer reply = await channel.CommandAsync(request, context.RequestAborted).ConfigureAwait(false);
        using RequestBuffer answer = RequestBuffer.Rent();
        using (var json = new Utf8JsonWriter(answer, JsonAnswer.Options))
        {
            json.WriteStartObject();
            json.WriteString("message", "command applied successfully");
            json.WritePropertyName("result");
            call.WriteResult(new ReadOnlySequence<byte>(reply.Bytes), json);
            json.WriteNumber("index", reply.Index);
            json.WriteNumber("term", reply.Term);
            json.WriteEndObject();
        }

        WriteSession(context, channel);
        await JsonAnswer.WriteAsync(context, JsonType, answer.Written).ConfigureAwait(false);
    }

    private async Task ReadAsync(HttpContext context, MachineRegistration machine, IStateMachineChannel channel)
    {
        JsonCall call;
        RequestBuffer request;
        ReadConsistency consistency;
        using (CallBody body = await CallBody.ReadAsync(context, BytesMax, isCommand: false).ConfigureAwait(false))
        {
            call = machine.Definition.Json.Query(body.Type);
            consistency = CallConsistency.Of(context.Request, call.DefaultConsistency);
            request = Encode(channel, call, body.Payload);
        }

        if (call.IsPaged)
        {
            await PagedAnswer.WriteAsync(
                context, channel, call, channel.QueryPagesAsync(request, consistency, context.RequestAborted)).ConfigureAwait(false);
            return;
        }

        using ReplyBuffer reply = await channel.QueryAsync(request, consistency, context.RequestAborted).ConfigureAwait(false);
        using RequestBuffer answer = RequestBuffer.Rent();
        using (var json = new Utf8JsonWriter(answer, JsonAnswer.Options))
        {
            json.WriteStartObject();
            json.WritePropertyName("result");
            call.WriteResult(new ReadOnlySequence<byte>(reply.Bytes), json);
            json.WriteEndObject();
        }

        WriteSession(context, channel);
        await JsonAnswer.WriteAsync(context, JsonType, answer.Written).ConfigureAwait(false);
    }

    /// <summary>Finds the machine and runs the call. Writes problem details if the call fails.</summary>
    private async Task GuardAsync(HttpContext context, bool mayChange)
    {
        MachineRegistration? machine = null;
        IStateMachineChannel? session = null;
        try
        {
            if (!context.Request.HasJsonContentType())
            {
                string? type = context.Request.ContentType;
                var error = new InvalidCommandException(
                    $"The body has {(type is null ? "no content type" : $"the content type '{type}'")}, and must be application/json.");
                await CallProblem.WriteAsync(context, error, default, StatusCodes.Status415UnsupportedMediaType).ConfigureAwait(false);
                return;
            }

            machine = machines.Find(context.Request.Parameter("machine"));
            session = SessionOf(context, machine);
            await (mayChange ? ApplyAsync(context, machine, session) : ReadAsync(context, machine, session)).ConfigureAwait(false);
        }
        catch (ConsensusException error)
        {
            // A rejection has seen the state, and a refused token starts the session anew.
            if (session is not null)
                WriteSession(context, session);
            await CallProblem.WriteAsync(
                context, error, error.IsRetryable || error.IsAmbiguous ? LeaderOf(machine) : default).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (context.RequestAborted.IsCancellationRequested)
        {
            await CallProblem.WriteCancelledAsync(context, mayChange).ConfigureAwait(false);
        }
    }

    private IStateMachineChannel SessionOf(HttpContext context, MachineRegistration machine)
    {
        SessionToken token = default;
        if (context.Request.Header(CallHeaders.Session) is { } text && !SessionToken.TryParse(text, out token))
            throw new InvalidConsistencyException(
                $"The header {CallHeaders.Session} holds no session token: "
                + "that is three numbers with dots between them, such as 1.0.1742.");
        return ((MachineChannel)client.Client.Machine(machine.Name)).WithCaller(CallerOf(context)).WithSession(token);
    }

    /// <summary>
    /// The caller whom the command sees. If the other nodes can't verify this one, the name would count only where the leader received the
    /// request itself, so the command sees none.
    /// </summary>
    private string? CallerOf(HttpContext context) =>
        security.CanProveNode || configuration.Options.OtherNodes == 0 ? context.Features.Get<Caller>()?.Name : null;

    private static IStateMachineChannel WithKey(IStateMachineChannel channel, string? key)
    {
        try
        {
            return key is null ? channel : channel.WithIdempotencyKey(key);
        }
        catch (ArgumentException error)
        {
            throw new InvalidCommandException($"The header {CallHeaders.IdempotencyKey} can't be used: {error.Message}", error);
        }
    }

    /// <summary>Encodes a call. The caller passes the buffer to the channel, or disposes it.</summary>
    internal static RequestBuffer Encode(IStateMachineChannel channel, JsonCall call, JsonElement payload)
    {
        RequestBuffer request = channel.RentRequest();
        try
        {
            call.Write(payload, request);
            return request;
        }
        catch
        {
            request.Dispose();
            throw;
        }
    }

    private static void WriteSession(HttpContext context, IStateMachineChannel channel) =>
        context.Response.Headers[CallHeaders.Session] = channel.SessionToken.ToString();

    private (string? Name, string? Address) LeaderOf(MachineRegistration? machine) =>
        machine is not null && node.StatusOf(machine.Name) is { Groups: [var known] }
            ? (known.LeaderName, known.LeaderAddress)
            : default;
}
