using MessagePack;
using ReplicatedState.Runtime.Requests;

namespace ReplicatedState.Runtime.Tests.Node.Harness;

/// <summary>A client's call that records its outcome, and fails the test if it is completed twice.</summary>
internal sealed class TestCall : NodeRequest
{
    public int Completions { get; private set; }

    public ReplyStatus Status { get; private set; }

    public byte[] Body { get; private set; } = [];

    public string? Message { get; private set; }

    public string? Code { get; private set; }

    /// <summary>A watch's page.</summary>
    public EventPageContent Events => EventPageContent.Read(Body);

    public string? LeaderName { get; private set; }

    public string? LeaderAddress { get; private set; }

    public ulong Index { get; private set; }

    /// <summary>The cursor for the next page.</summary>
    public ulong NextCursor { get; private set; }

    public bool IsComplete => Completions > 0;

    public bool IsCancelled { get; set; }

    /// <summary>Is thrown once, when the node next asks whether the call is cancelled.</summary>
    public Exception? Failure { get; set; }

    internal override bool IsAbandoned
    {
        get
        {
            (Exception? failure, Failure) = (Failure, null);
            return failure is null ? IsCancelled : throw failure;
        }
    }

    public bool IsConnectionFull { get; set; }

    internal override bool HasRoomForLargeResult => !IsConnectionFull;

    public bool HasGateway { get; init; }

    internal override bool IsThroughGateway => HasGateway;

    /// <summary>Runs while the node delivers the reply.</summary>
    public Action? OnReply { get; set; }

    public long Number
    {
        get
        {
            var reader = new MessagePackReader(Body);
            return reader.ReadInt64();
        }
    }

    public override void Complete(in NodeReply reply)
    {
        Status = reply.Status;
        Body = reply.Body.ToArray();
        Message = reply.Message;
        Code = reply.Code;
        LeaderName = reply.LeaderName;
        LeaderAddress = reply.LeaderAddress;
        Index = reply.Index;
        NextCursor = reply.Cursor;
        Assert.Equal(1, ++Completions);
        OnReply?.Invoke();

        // Real calls are pooled: another thread may fill this one at once, so the node must not read it again.
        (Since, Session, Sequence, DeadlineMs) = (0, 0, 0, long.MaxValue);
    }
}
