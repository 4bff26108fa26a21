using System.Buffers;
using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.WebUtilities;
using Microsoft.Net.Http.Headers;

namespace ReplicatedState.AspNetCore.Calls;

/// <summary>
/// Writes errors of calls as HTTP responses: a status, and problem details (RFC 9457) with the same error codes as everywhere.
/// </summary>
internal static class CallProblem
{
    private const string RetryAfterSeconds = "1";

    /// <summary>Writes an error. The response must not have started.</summary>
    /// <param name="context">The request.</param>
    /// <param name="error">The error.</param>
    /// <param name="leader">
    /// The leader of the machine's group, as far as this node knows. Used if the error doesn't name the leader.
    /// </param>
    /// <param name="status">A status that replaces the error's own; 0 to use that.</param>
    public static Task WriteAsync(HttpContext context, ConsensusException error, (string? Name, string? Address) leader, int status = 0)
    {
        if (status == 0)
            status = StatusOf(error);
        var body = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(body, JsonAnswer.Options))
        {
            json.WriteStartObject();
            json.WriteString("title", ReasonPhrases.GetReasonPhrase(status));
            json.WriteNumber("status", status);
            json.WriteString("detail", error.Message);
            json.WriteString("code", error.Code);
            json.WriteString("error", error.Message);
            if (error is CommandRejectedException rejection)
                json.WriteString("rejection_code", rejection.RejectionCode);
            if (error is AdministrationRefusedException refusal)
                json.WriteString("reason", JsonNamingPolicy.SnakeCaseLower.ConvertName(refusal.Reason.ToString()));
            if (error is CommandFailedException failure)
                json.WriteString("exception", failure.ExceptionType);
            WriteLeader(json, error, leader);
            json.WriteBoolean("ambiguous", error.IsAmbiguous);
            json.WriteBoolean("retryable", error.IsRetryable);
            json.WriteEndObject();
        }

        context.Response.StatusCode = status;
        if (error.IsRetryable)
            context.Response.Headers[HeaderNames.RetryAfter] = RetryAfterSeconds;
        return JsonAnswer.WriteAsync(context, "application/problem+json", body.WrittenMemory);
    }

    /// <summary>
    /// Answers a cancelled request. Its caller may still be there, because the host's request timeout cancels it too, and would take an
    /// empty answer with the default status for success.
    /// </summary>
    public static Task WriteCancelledAsync(HttpContext context, bool mayChange)
    {
        if (context.Response.HasStarted)
        {
            BrokenAnswer.BreakOff(context);
            return Task.CompletedTask;
        }

        const string Cause = "The request was cancelled, by its caller or by the application's request timeout.";
        ConsensusException error = mayChange
            ? new CommandOutcomeUnknownException($"{Cause} It may still take effect.")
            : new DeadlineExceededException(Cause);
        return WriteAsync(context, error, default);
    }

    /// <summary>
    /// The status of an error: 400 and 404 for invalid calls, 409 for a rejection by the machine, 5xx for errors that the caller can't
    /// correct.
    /// </summary>
    private static int StatusOf(ConsensusException error) => error switch
    {
        InvalidCommandException or UnknownCommandException or InvalidConsistencyException => StatusCodes.Status400BadRequest,
        UnauthenticatedException => StatusCodes.Status401Unauthorized,
        AccessDeniedException => StatusCodes.Status403Forbidden,
        UnknownMachineException => StatusCodes.Status404NotFound,
        AdministrationRefusedException { Reason: AdministrationRefusal.UnknownMember or AdministrationRefusal.UnknownGroup } =>
            StatusCodes.Status404NotFound,
        CommandRejectedException or AdministrationRefusedException => StatusCodes.Status409Conflict,
        PayloadTooLargeException => StatusCodes.Status413PayloadTooLarge,
        ResultTooLargeException => StatusCodes.Status422UnprocessableEntity,
        OverloadedException => StatusCodes.Status429TooManyRequests,
        CommandOutcomeUnknownException or DeadlineExceededException => StatusCodes.Status504GatewayTimeout,
        CommandFailedException or CommandReplyUnavailableException or InvalidReplyException => StatusCodes.Status500InternalServerError,
        _ => StatusCodes.Status503ServiceUnavailable, // no leader, no reachable node, or no node whose machine can answer
    };

    private static void WriteLeader(Utf8JsonWriter json, ConsensusException error, (string? Name, string? Address) leader)
    {
        for (Exception? cause = error; cause is not null; cause = cause.InnerException)
        {
            if (cause is NotLeaderException { LeaderName: not null } told)
                leader = (told.LeaderName, told.LeaderAddress);
        }

        if (leader.Name is not null)
            json.WriteString("leader_id", leader.Name);
        if (leader.Address is not null)
            json.WriteString("leader_address", leader.Address);
    }
}
