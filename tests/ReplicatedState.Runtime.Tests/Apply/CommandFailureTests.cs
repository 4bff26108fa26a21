using System.Buffers;
using ReplicatedState.Runtime.Apply;
using ReplicatedState.Runtime.Tests.Apply.Harness;

namespace ReplicatedState.Runtime.Tests.Apply;

public sealed class CommandFailureTests
{
    private readonly Replica _replica = new();

    [Fact]
    public void A_long_rejection_with_halves_of_surrogate_pairs_is_written_with_replacement_characters()
    {
        var bytes = new ArrayBufferWriter<byte>();

        ReplicatedReply.WriteRejection(bytes, "code", "\ud800\0\n{0}" + new string('\udc00', 1_100_000));

        string? message = new ReplicatedReply(ReplyStatus.Rejected, bytes.WrittenSpan).ToNodeReply(1, 1, localMessage: null).Message;
        Assert.Equal("\ufffd\0\n{0}" + new string('\ufffd', 1_100_000), message);
    }

    [Fact]
    public void An_exception_that_a_command_throws_is_its_replicated_result()
    {
        ulong session = _replica.OpenSession();
        Answer first = _replica.Call(session, 1, Tally.Throw("value"));

        Assert.Equal(
            (ReplyStatus.Failed, "System.InvalidOperationException", "the value was wrong"), (first.Status, first.Code, first.Message));
        Assert.Null(_replica.Machine.HaltReason);
        Assert.Equal(1, _replica.Total("thrown"));
        Assert.Single(_replica.Failures);
        Assert.Equal(1, _replica.CallOnce(Tally.Add("a", 1))!.Number);
    }

    [Fact]
    public void A_rejection_without_a_code_has_an_empty_one() => Assert.Equal("", new CommandRejectedException(null!, "no").RejectionCode);

    [Fact]
    public void Only_an_exceptions_type_is_stored_so_a_retry_gets_no_message()
    {
        ulong session = _replica.OpenSession();
        _replica.Call(session, 1, Tally.Throw("value"));
        Answer retry = _replica.Call(session, 1, Tally.Throw("value"));

        Assert.Equal((ReplyStatus.Failed, "System.InvalidOperationException"), (retry.Status, retry.Code));
        Assert.DoesNotContain("the value was wrong", retry.Message, StringComparison.Ordinal);
        Assert.Equal(1, _replica.Total("thrown"));
        Assert.Single(_replica.Failures);
    }

    [Fact]
    public void The_hash_does_not_depend_on_exception_messages()
    {
        var other = new Replica();
        Answer one = _replica.CallOnce(Tally.Throw("value"))!;
        Answer two = other.CallOnce(Tally.Throw("number"))!;

        Assert.NotEqual(one.Message, two.Message);
        Assert.Equal(_replica.Machine.ApplyHash, other.Machine.ApplyHash);
    }

    [Fact]
    public void The_name_of_a_generic_exception_contains_no_assembly_version()
    {
        Answer answer = _replica.CallOnce(Tally.Throw("generic"))!;
        Assert.Equal("ReplicatedState.Runtime.Tests.Apply.Harness.GenericException`1[System.Int32]", answer.Code);
    }

    [Fact]
    public void An_exception_whose_message_throws_is_a_result_like_any_other()
    {
        Answer answer = _replica.CallOnce(Tally.Throw("message-throws"))!;
        Assert.Equal(ReplyStatus.Failed, answer.Status);
        Assert.Contains("InvalidOperationException", answer.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_rejection_discards_what_was_written_of_the_reply()
    {
        Answer answer = _replica.CallOnce(Tally.Reject("code", ""))!;
        Assert.Equal((ReplyStatus.Rejected, "code", "", ""), (answer.Status, answer.Code, answer.Message, answer.Body));
        Assert.Empty(_replica.Failures);
    }

    [Theory]
    [InlineData("value", ReplyStatus.Failed)]
    [InlineData("memory", ReplyStatus.Failed)]
    [InlineData("message-throws", ReplyStatus.Failed)]
    [InlineData("invalid-command", ReplyStatus.InvalidCommand)]
    public void A_query_that_throws_returns_an_error_and_no_partial_reply(string kind, ReplyStatus expected)
    {
        (ReplyStatus status, int written, string? message) = Query(Tally.Throw(kind));
        Assert.Equal(expected, status);
        Assert.Equal(0, written);
        Assert.NotEmpty(message!);
        Assert.Null(_replica.Machine.HaltReason);
    }

    [Fact]
    public void A_query_can_reject()
    {
        var body = new ArrayBufferWriter<byte>();
        ReplyStatus status = _replica.Machine.Query(
            new ReadOnlySequence<byte>(Tally.Reject("code", "why")), body, out string? code, out string? message);
        Assert.Equal((ReplyStatus.Rejected, "code", "why"), (status, code, message));
    }

    [Fact]
    public void An_unknown_query_is_refused() => Assert.Equal(ReplyStatus.UnknownCommand, Query(Tally.Unknown()).Status);

    [Fact]
    public void A_malformed_query_is_refused() => Assert.Equal(ReplyStatus.InvalidCommand, Query([0xC1]).Status);

    private (ReplyStatus Status, int Written, string? Message) Query(byte[] query)
    {
        var body = new ArrayBufferWriter<byte>();
        ReplyStatus status = _replica.Machine.Query(new ReadOnlySequence<byte>(query), body, out _, out string? message);
        return (status, body.WrittenCount, message);
    }
}
