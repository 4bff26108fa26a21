using System.Buffers;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Apply;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;

namespace ReplicatedState.Runtime.Tests.Apply;

/// <summary>How a replica executes entries depends only on its log and not on its release.</summary>
public sealed class BehaviorLevelTests
{
    private readonly Replica _replica = new();

    [Fact]
    public void Random_numbers_depend_on_the_behaviour_level_so_that_an_old_log_replays_unchanged()
    {
        string[] old = [Draw(), Draw()];
        _replica.Raise(new EffectiveVersion(1, 2));
        string[] now = [Draw(), Draw()];

        Assert.Equal(old[0][..16], old[1][..16]);
        Assert.NotEqual(now[0][..16], now[1][..16]);
        Assert.NotEqual(now[0][16..], now[1][16..]);
        var replayed = new Replica();
        foreach (Entry entry in _replica.Log)
            replayed.Apply(entry);
        Assert.Equal(_replica.Answers, replayed.Answers);
        Assert.Equal(_replica.Machine.ApplyHash, replayed.Machine.ApplyHash);
    }

    [Theory]
    [InlineData(BehaviorLevels.TermInSeed - 1, true)]
    [InlineData(BehaviorLevels.TermInSeed, false)]
    public void Entries_of_different_terms_at_one_index_draw_the_same_only_at_earlier_levels(int level, bool isSame) =>
        Assert.Equal(isSame, Draw(new Replica(level: level) { Term = 2 }) == Draw(new Replica(level: level) { Term = 3 }));

    [Fact]
    public void A_library_exception_that_a_command_throws_is_a_failure_like_any_other()
    {
        _replica.Raise(new EffectiveVersion(1, 2));
        Assert.Equal(ReplyStatus.Failed, _replica.CallOnce(Tally.Throw("invalid-command"))!.Status);
        Assert.Null(_replica.Machine.HaltReason);
        Assert.Null(_replica.CallOnce([.. Tally.Add("a", 1), 0xC0]));
        Assert.NotNull(_replica.Machine.HaltReason);
    }

    [Theory]
    [InlineData("end-of-stream", BehaviorLevels.MalformedInput - 1, null)]
    [InlineData("end-of-stream", BehaviorLevels.MalformedInput, ReplyStatus.Failed)]
    [InlineData("negative-length", BehaviorLevels.MalformedInput - 1, null)]
    [InlineData("negative-length", BehaviorLevels.MalformedInput, ReplyStatus.Failed)]
    [InlineData("io", BehaviorLevels.MalformedInput, null)]
    public void A_malformed_stream_in_memory_halts_the_machine_only_at_earlier_levels(string kind, int level, ReplyStatus? status)
    {
        _replica.Raise(new EffectiveVersion(1, level));

        Assert.Equal(status, _replica.CallOnce(Tally.Throw(kind))?.Status);
    }

    [Fact]
    public void A_repeated_command_returns_the_index_of_its_first_execution_even_after_a_snapshot()
    {
        _replica.CallKeyed("early"u8, Tally.Add("a", 1));
        _replica.Raise(new EffectiveVersion(1, BehaviorLevels.PlacesKept));
        ulong session = _replica.OpenSession();
        _replica.Call(session, 1, Tally.Add("a", 1));
        LogPosition called = _replica.Places[^1];
        _replica.CallKeyed("order-17"u8, Tally.Add("a", 1));
        LogPosition keyed = _replica.Places[^1];

        foreach (Replica replica in new[] { _replica, _replica.Restored() })
        {
            replica.Term = 2;
            replica.Call(session, 1, Tally.Add("a", 1));
            Assert.Equal(called, replica.Places[^1]);
            replica.CallKeyed("order-17"u8, Tally.Add("a", 1));
            Assert.Equal(keyed, replica.Places[^1]);
            replica.CallKeyed("early"u8, Tally.Add("a", 1));
            Assert.Equal(new LogPosition(replica.Machine.AppliedIndex, 2), replica.Places[^1]);
        }

        Assert.Equal(_replica.Machine.ComputeStateHash(), _replica.Restored().Machine.ComputeStateHash());
    }

    [Fact]
    public void Levels_and_versions_increase_independently_and_never_decrease()
    {
        _replica.Raise(new EffectiveVersion(1, 2));
        Assert.Equal(new EffectiveVersion(1, 2), _replica.Machine.InEffect);
        _replica.Raise(new EffectiveVersion(2));
        Assert.Equal(new EffectiveVersion(2, 2), _replica.Machine.InEffect);
        _replica.Raise(new EffectiveVersion(1));
        Assert.Equal(new EffectiveVersion(2, 2), _replica.Machine.InEffect);
        Assert.Equal(new EffectiveVersion(2, 2), _replica.Restored().Machine.InEffect);
        Assert.Equal(2, _replica.Machine.MachineVersion);
    }

    [Fact]
    public void The_level_is_part_of_the_state_hash()
    {
        UInt128 before = _replica.Machine.ComputeStateHash();
        var other = new Replica();
        other.Apply(EntryKind.Version, Replica.PayloadOf(new EffectiveVersion(1)));
        _replica.Apply(EntryKind.Version, Replica.PayloadOf(new EffectiveVersion(1, 2)));

        Assert.NotEqual(before, _replica.Machine.ComputeStateHash());
        Assert.NotEqual(other.Machine.ComputeStateHash(), _replica.Machine.ComputeStateHash());
    }

    [Fact]
    public void An_unknown_level_halts_the_machine_with_a_message()
    {
        var old = new Replica(knownLevel: 1);
        old.CallOnce(Tally.Add("a", 1));

        Assert.Null(old.Apply(EntryKind.Version, Replica.PayloadOf(new EffectiveVersion(1, 2))));
        Assert.Equal(
            "Group 7, machine 'tally', stopped before entry 2: behaviour level 2 is in effect and this binary's release of ReplicatedState "
            + "knows level 1; install a binary with a later release and restart.",
            old.Machine.HaltReason);
    }

    [Fact]
    public void A_snapshot_of_an_unknown_level_halts_the_machine_at_the_snapshots_index()
    {
        _replica.CallOnce(Tally.Add("a", 1));
        _replica.Raise(new EffectiveVersion(1, 2));
        var old = new Replica(knownLevel: 1);

        old.Machine.ReadSnapshot(new ReadOnlySequence<byte>(_replica.Snapshot()));
        Assert.Equal(2UL, old.Machine.AppliedIndex);
        Assert.Contains("behaviour level 2", old.Machine.HaltReason, StringComparison.Ordinal);

        old.Machine.ReadSnapshot(new ReadOnlySequence<byte>(new Replica().Snapshot()));
        Assert.Null(old.Machine.HaltReason);
    }

    [Fact]
    public void A_level_is_ignored_where_the_machine_version_leaves_no_room_for_it()
    {
        var dated = new Replica(definition: StateMachineDefinition.Of<VersionedTally<Dated>>(), machineVersion: Dated.Number);
        Assert.NotNull(dated.Apply(EntryKind.Version, Replica.PayloadOf(new EffectiveVersion(1, 2))));
        Assert.Equal(new EffectiveVersion(Dated.Number), dated.Machine.InEffect);
        Assert.NotEmpty(dated.Snapshot());
    }

    /// <summary>The GUID that a command draws, without dashes.</summary>
    private string Draw(Replica? replica = null)
    {
        byte[] reply = Convert.FromHexString((replica ?? _replica).CallOnce(Tally.Describe())!.Body);
        return System.Text.Encoding.ASCII.GetString(reply.AsSpan(^36)).Replace("-", "", StringComparison.Ordinal);
    }
}
