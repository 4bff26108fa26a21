using System.Buffers;
using MessagePack;
using ReplicatedState.Pages;
using ReplicatedState.Runtime.Transport;
using ReplicatedState.Serialization;

namespace ReplicatedState.Runtime.Apply;

// Queries change nothing here. With StateMachineManifest.ConcurrentQueries, they may overlap with everything but Apply.
public sealed partial class GroupMachine
{
    /// <inheritdoc cref="StateMachineManifest.ConcurrentQueries"/>
    internal bool HasConcurrentQueries => _definition.Manifest.ConcurrentQueries;

    /// <summary>Answers a query, a flat array <c>[id, argument…]</c>, from the current state.</summary>
    /// <param name="payload">The query.</param>
    /// <param name="body">Receives the encoded result; nothing is written unless the status is <see cref="ReplyStatus.Ok"/>.</param>
    /// <param name="code">Rejected: the machine's code. Failed: the exception's type.</param>
    /// <param name="message">For every status but Ok: a message for people.</param>
    public ReplyStatus Query(in ReadOnlySequence<byte> payload, IBufferWriter<byte> body, out string? code, out string? message)
    {
        using FrameBuffer answer = FrameBuffer.Rent();
        var reader = new MessagePackReader(payload);
        ReplyStatus status = Query(ref reader, answer, out code, out message);
        try
        {
            body.Write(answer.WrittenSpan);
            return status;
        }
        catch (Exception exception)
        {
            return StatusOf(exception, out code, out message);
        }
    }

    /// <summary>The same without a copy: the result is encoded at the end of the frame.</summary>
    internal ReplyStatus Query(scoped ref MessagePackReader query, FrameBuffer body, out string? code, out string? message)
    {
        code = null;
        message = HaltReason;
        if (message is not null)
            return ReplyStatus.MachineHalted;
        using InvariantCultureScope culture = InvariantCultureScope.Enter();
        int start = body.Length;
        try
        {
            RefuseLaterQuery(query);
            var writer = new MessagePackWriter(body);
            Machine.Query(ref query, ref writer);
            writer.Flush();
            return ReplyStatus.Ok;
        }
        catch (Exception exception)
        {
            body.Truncate(start);
            return StatusOf(exception, out code, out message);
        }
    }

    /// <summary>Answers a query with a paged result from the current state.</summary>
    /// <param name="payload">The query, a flat array <c>[id, argument…]</c>.</param>
    /// <param name="pages">Receives the items, which are valid only if the status is <see cref="ReplyStatus.Ok"/>.</param>
    /// <param name="code">As for a query without pages.</param>
    /// <param name="message">As for a query without pages.</param>
    public ReplyStatus QueryPages(in ReadOnlySequence<byte> payload, PageWriter pages, out string? code, out string? message)
    {
        code = null;
        message = HaltReason;
        if (message is not null)
            return ReplyStatus.MachineHalted;
        using InvariantCultureScope culture = InvariantCultureScope.Enter();
        try
        {
            var reader = new MessagePackReader(payload);
            RefuseLaterQuery(reader);
            Machine.QueryPages(ref reader, pages);
            return ReplyStatus.Ok;
        }
        catch (Exception exception) when (exception is ResultTooLargeException or OverloadedException)
        {
            message = exception.Message;
            return exception is OverloadedException ? ReplyStatus.Overloaded : ReplyStatus.ResultTooLarge;
        }
        catch (Exception exception)
        {
            return StatusOf(exception, out code, out message);
        }
    }

    /// <summary>Refuses a query of a version that isn't in effect: it would read state that doesn't exist yet.</summary>
    private void RefuseLaterQuery(in MessagePackReader query)
    {
        if (_laterQueries.Count == 0)
            return;
        MessagePackReader copy = query;
        if (_laterQueries.TryGetValue(CallFormat.ReadHeader(ref copy, out _), out int since) && since > MachineVersion)
            throw new UnknownCommandException(
                $"The query came with version {since} of the machine '{_definition.Manifest.Name}', "
                + $"and version {MachineVersion} is in effect: an operator activates it once every node has a binary that knows it.");
    }

    /// <summary>
    /// The status of a query that threw an exception. A query changes nothing, so the exception concerns only its caller.
    /// </summary>
    private ReplyStatus StatusOf(Exception exception, out string? code, out string? message)
    {
        code = null;
        switch (exception)
        {
            case CommandRejectedException rejection:
                code = rejection.RejectionCode;
                message = rejection.Message;
                return ReplyStatus.Rejected;
            case UnknownCommandException or InvalidCommandException:
                message = exception.Message;
                return exception is UnknownCommandException ? ReplyStatus.UnknownCommand : ReplyStatus.InvalidCommand;
            default:
                _observer.OnQueryFailed(exception);
                code = exception.GetType().ToString();
                message = ReplicatedReply.MessageOf(exception);
                return ReplyStatus.Failed;
        }
    }
}
