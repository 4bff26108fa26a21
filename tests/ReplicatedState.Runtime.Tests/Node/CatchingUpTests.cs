using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Groups;

namespace ReplicatedState.Runtime.Tests.Node;

public sealed class CatchingUpTests
{
    private readonly CatchingUp _replica = new(settleMs: 100);

    [Fact]
    public void A_restarted_replica_has_caught_up_when_it_has_applied_what_was_committed_at_its_restart()
    {
        Hear(MessageKind.Heartbeat, commit: 3, atMs: 1000); // the follower's match index
        Hear(MessageKind.Append, commit: 50, atMs: 1050);
        _replica.Look(applied: 3, nowMs: 1099);
        Assert.False(_replica.HasCaughtUp);
        _replica.Look(applied: 3, nowMs: 1100);
        Assert.False(_replica.HasCaughtUp);

        Hear(MessageKind.Append, commit: 90, atMs: 4000);
        _replica.Look(applied: 49, nowMs: 4000);
        Assert.False(_replica.HasCaughtUp);
        Assert.Equal(2900, _replica.BehindMs);
        _replica.Look(applied: 50, nowMs: 4100);
        Assert.True(_replica.HasCaughtUp);
    }

    [Fact]
    public void A_replica_that_needed_long_for_one_backlog_does_not_keep_up_at_the_start_of_the_next()
    {
        Hear(MessageKind.Append, commit: 50, atMs: 1000);
        _replica.Look(applied: 0, nowMs: 1100);
        Hear(MessageKind.Append, commit: 90, atMs: 6000);
        _replica.Look(applied: 50, nowMs: 6000);
        Assert.Equal((true, false), (_replica.HasCaughtUp, _replica.KeepsUp(withinMs: 1000)));

        _replica.Look(applied: 90, nowMs: 6500);
        Assert.True(_replica.KeepsUp(withinMs: 1000));
    }

    [Fact]
    public void A_backlog_keeps_its_age_until_all_of_it_is_applied()
    {
        Hear(MessageKind.Append, commit: 10, atMs: 900);
        _replica.Look(applied: 0, nowMs: 1000);
        Hear(MessageKind.Append, commit: 50, atMs: 1500);

        for (ulong applied = 1; applied < 50; applied++)
        {
            _replica.Look(applied, nowMs: 1000 + (1000 * (long)applied));
            Assert.InRange(_replica.BehindMs, 1000 * ((long)applied - 1), 1000 * (long)applied);
        }

        _replica.Look(applied: 50, nowMs: 51_000);
        Assert.Equal(0, _replica.BehindMs);
    }

    [Fact]
    public void Heartbeats_that_overtake_the_first_entries_do_not_make_a_replica_caught_up()
    {
        for (long nowMs = 1000; nowMs < 9000; nowMs += 100)
        {
            Hear(MessageKind.Heartbeat, commit: 3, atMs: nowMs);
            _replica.Look(applied: 3, nowMs);
        }

        Hear(MessageKind.Append, commit: 205, atMs: 9000);
        _replica.Look(applied: 23, nowMs: 9000);
        Assert.False(_replica.HasCaughtUp);
        _replica.Look(applied: 205, nowMs: 9100);
        Assert.True(_replica.HasCaughtUp);
    }

    [Fact]
    public void A_replica_that_keeps_up_under_load_does_not_count_as_behind()
    {
        for (ulong i = 1; i < 1000; i++)
        {
            Hear(MessageKind.Append, commit: i * 10, atMs: (long)i * 20);
            _replica.Look(applied: (i * 10) - 5, nowMs: (long)i * 20); // some entries are always left to apply
            Assert.InRange(_replica.BehindMs, 0, 40);
        }

        Assert.True(_replica.HasCaughtUp);
    }

    [Fact]
    public void Only_messages_from_the_leader_count_as_contact()
    {
        Hear(MessageKind.Heartbeat, commit: 3, atMs: 1000);
        Hear(MessageKind.Vote, commit: 9, atMs: 5000);
        _replica.Look(applied: 3, nowMs: 6000);

        Assert.Equal(5000, _replica.SilenceMs);
        Assert.Equal(3UL, _replica.Committed);
    }

    [Fact]
    public void A_replica_asks_for_the_commit_index_if_only_heartbeats_follow_a_long_silence()
    {
        Hear(MessageKind.Append, commit: 3, atMs: 1000);
        Hear(MessageKind.Heartbeat, commit: 3, atMs: 5000);
        Assert.False(_replica.IsQuestionDue(nowMs: 7000));

        Hear(MessageKind.Heartbeat, commit: 3, atMs: 20_000);
        Assert.Equal((true, false), (_replica.IsQuestionDue(nowMs: 20_000), _replica.IsQuestionDue(nowMs: 20_050)));

        _replica.OnReadConfirmed(45);
        Assert.Equal((false, 45UL), (_replica.IsQuestionDue(nowMs: 30_000), _replica.Committed));
    }

    [Fact]
    public void A_read_index_shows_the_lag_that_the_heartbeats_of_an_earlier_release_hide()
    {
        Hear(MessageKind.Append, commit: 3, atMs: 1000);
        _replica.Look(applied: 3, nowMs: 1100);

        _replica.OnReadConfirmed(45);
        _replica.Look(applied: 3, nowMs: 2000);
        Hear(MessageKind.Heartbeat, commit: 3, atMs: 4000);
        _replica.Look(applied: 3, nowMs: 4000);

        Assert.Equal(2000, _replica.BehindMs);
    }

    private void Hear(MessageKind kind, ulong commit, long atMs) => _replica.Hear(new Message { Kind = kind, Commit = commit }, atMs);
}
