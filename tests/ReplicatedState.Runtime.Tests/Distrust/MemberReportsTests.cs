using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Groups;
using ReplicatedState.Runtime.Wire;

namespace ReplicatedState.Runtime.Tests.Distrust;

/// <summary>The reports of earlier releases, which the test cluster doesn't run.</summary>
public sealed class MemberReportsTests
{
    private const long FreshMs = 1_000;
    private static readonly RaftId Member = new(2);
    private readonly MemberReports _reports = new(FreshMs);

    [Theory]
    [InlineData(0, false)]
    [InlineData((ulong)HashKind.Apply, true)]
    public void A_reinstalled_member_that_diverges_again_gets_no_say_while_its_record_is_synced(ulong since, bool isTrusted)
    {
        _reports.Take(Member, Report(ReplicaStanding.Proving, since: 7), nowMs: 0);

        _reports.Take(Member, Report(ReplicaStanding.Doubted, since), nowMs: 1);
        _reports.Take(Member, Report(ReplicaStanding.Doubted, since), nowMs: 2);

        Assert.Equal(isTrusted, _reports.IsTrusted(Member));
    }

    [Fact]
    public void A_member_that_stops_reporting_its_reinstall_may_have_ended_it()
    {
        _reports.Take(Member, Report(ReplicaStanding.Proving, since: 7), nowMs: 0);

        Assert.True(_reports.IsReinstalled(Member, FreshMs - 1));
        Assert.False(_reports.IsReinstalled(Member, FreshMs));
    }

    private static ReplicaReport Report(ReplicaStanding standing, ulong since) =>
        new(new GroupId(1), 0, "") { Standing = standing, Since = since };
}
