using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Groups;
using ReplicatedState.Runtime.Requests;

namespace ReplicatedState.Runtime.Tests.Node;

public sealed class CallStatisticsTests
{
    [Fact]
    public void Rates_describe_the_last_minute_and_totals_the_whole_time()
    {
        var statistics = new CallStatistics();
        statistics.Read(0);
        foreach (ReplyStatus status in (ReplyStatus[])
        [
            ReplyStatus.Ok, ReplyStatus.Rejected, ReplyStatus.InvalidCommand, ReplyStatus.Failed,
        ])
            statistics.Count(new Call { Kind = RequestKind.Command, ArrivedUs = 1_000 }, status, nowUs: 3_000);
        statistics.Count(new Call { Kind = RequestKind.Command }, ReplyStatus.NotLeader, nowUs: 9_000_000);
        statistics.Count(new Call { Kind = RequestKind.Watch }, ReplyStatus.Ok, nowUs: 9_000_000);

        Assert.Equal(new CallRates(4, 1, 0.4, 2, 0.25), statistics.Read(10_000));
        for (long second = 11; second < 70; second++)
            Assert.Equal(0.25, statistics.Read(second * 1_000).ErrorRate);
        Assert.Equal(new CallRates(4, 1, 0, 0, 0), statistics.Read(70_000));
    }

    [Fact]
    public void Opening_a_session_counts_only_if_it_fails()
    {
        var calls = new CallStatistics();
        calls.Count(new Call { Kind = RequestKind.OpenSession }, ReplyStatus.Ok, 0);
        calls.Count(new Call { Kind = RequestKind.OpenSession }, ReplyStatus.OutcomeUnknown, 0);

        Assert.Equal((1, 1), (calls.Read(0).Total, calls.Read(0).Failed));
    }

    [Fact]
    public void Elections_are_won_once_per_term_and_lost_only_by_candidates()
    {
        var leaderless = new List<long>();
        var elections = new ElectionCount(leaderless.Add);
        long nowMs = 0;
        RaftId self = new(1);
        RaftId other = new(2);
        foreach (SoftState state in (SoftState[])[
            new(RaftRole.Candidate, 2, RaftId.None),
            new(RaftRole.Follower, 3, RaftId.None),
            new(RaftRole.Follower, 3, other),
            new(RaftRole.Follower, 3, RaftId.None),
            new(RaftRole.Follower, 3, other),
            new(RaftRole.Candidate, 4, RaftId.None),
            new(RaftRole.Leader, 4, self)])
            elections.OnSoftState(state, ++nowMs);

        Assert.Equal((2, 1, 1), (elections.Won, elections.Lost, elections.LeaderChanges));
        Assert.Equal([2000, 1000, 1000], leaderless);
    }

    private sealed class Call : NodeRequest
    {
        public override void Complete(in NodeReply reply)
        {
        }
    }
}
