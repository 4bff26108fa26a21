using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Groups;

namespace ReplicatedState.Runtime.Tests.Distrust;

/// <summary>Member 1 leads, and its hash at index i is i. Tests choose the hashes that the others report.</summary>
public sealed class HashComparisonTests
{
    private const ulong Applied = 100;
    private readonly HashComparison _comparison = new(Id(1));
    private readonly HashSet<RaftId> _distrusted = [];
    private long _nowMs;

    [Fact]
    public void Members_with_equal_hashes_get_no_judgement()
    {
        Say(2, 90, 90);
        Say(3, 100, 100);
        Assert.Empty(Judge(Voters(3)));
        Assert.Equal(90UL, _comparison.EqualAt(Id(2)).Index);
    }

    [Fact]
    public void A_member_that_differs_from_a_majority_is_in_the_minority()
    {
        Say(2, 90, 90);
        Say(3, 80, 7);
        Assert.Equal([(JudgementKind.MemberInMinority, 3)], Judge(Voters(3)));
    }

    [Fact]
    public void A_member_that_agrees_only_below_the_differing_index_does_not_decide()
    {
        Say(2, 70, 70); // at index 80 it may differ too
        Say(3, 80, 7);
        Assert.Equal([(JudgementKind.Undecided, 3)], Judge(Voters(3)));
        Say(2, 80, 80);
        Assert.Equal([(JudgementKind.MemberInMinority, 3)], Judge(Voters(3)));
    }

    [Fact]
    public void Hashes_of_different_indexes_are_never_compared()
    {
        // Both differ from the leader, but at different indexes.
        Say(2, 80, 7);
        Say(3, 81, 7);
        Assert.Equal([(JudgementKind.Undecided, 2), (JudgementKind.Undecided, 3)], Judge(Voters(3)));
        Say(3, 80, 7);
        Assert.Equal([(JudgementKind.LeaderInMinority, 2), (JudgementKind.LeaderInMinority, 3)], Judge(Voters(3)));
    }

    [Fact]
    public void A_hash_ahead_of_the_leaders_index_is_kept_and_compared_later()
    {
        Say(2, 120, 7);
        Say(2, 130, 8);
        Assert.Empty(Judge(Voters(3)));
        _comparison.Compare(Own, 125);
        Assert.True(_comparison.Differs(Id(2)));
    }

    [Fact]
    public void Two_voters_that_differ_have_no_majority()
    {
        Say(2, 80, 7);
        Assert.Equal([(JudgementKind.NoMajority, 2)], Judge(Voters(2)));
    }

    [Fact]
    public void No_majority_is_concluded_only_after_every_voter_has_reported()
    {
        Say(2, 80, 7);
        Assert.Equal([(JudgementKind.Undecided, 2)], Judge(Voters(3)));
        Say(3, 80, 8);
        Assert.Equal([(JudgementKind.NoMajority, 2), (JudgementKind.NoMajority, 3)], Judge(Voters(3)));
    }

    [Fact]
    public void Four_voters_in_two_halves_have_no_majority_and_five_have_one()
    {
        Say(2, 90, 90);
        Say(3, 80, 7);
        Say(4, 80, 7);
        Assert.Equal([(JudgementKind.NoMajority, 3), (JudgementKind.NoMajority, 4)], Judge(Voters(4)));
        Say(5, 80, 7);
        Assert.All(Judge(Voters(5)), judgement => Assert.Equal(JudgementKind.LeaderInMinority, judgement.Kind));
    }

    [Fact]
    public void A_quarantined_voter_does_not_count_as_agreeing_but_counts_for_the_size_of_a_majority()
    {
        Say(2, 90, 90);
        Say(3, 80, 7);
        _distrusted.Add(Id(2));
        Assert.Equal([(JudgementKind.NoMajority, 3)], Judge(Voters(3)));
        _distrusted.Clear();
        Assert.Equal([(JudgementKind.MemberInMinority, 3)], Judge(Voters(3)));
    }

    [Fact]
    public void A_learner_has_no_say_in_a_comparison_but_is_judged_like_voters()
    {
        Configuration voters = Voters(2) with { Learners = [Id(3)] };
        Say(3, 90, 90);
        Say(2, 80, 7);
        Assert.Equal([(JudgementKind.NoMajority, 2)], Judge(voters));
        Forget(2);
        Forget(3);
        Say(2, 90, 90);
        Say(3, 80, 7);
        Assert.Equal([(JudgementKind.MemberInMinority, 3)], Judge(voters));
    }

    [Fact]
    public void A_joint_configuration_needs_both_majorities()
    {
        Configuration joint = Configuration.Of([Id(1), Id(2), Id(3)]) with { OutgoingVoters = [Id(1), Id(4), Id(5)] };
        Say(2, 90, 90);
        Say(3, 80, 7);
        Assert.Equal([(JudgementKind.Undecided, 3)], Judge(joint));
        Say(4, 90, 90);
        Assert.Equal([(JudgementKind.MemberInMinority, 3)], Judge(joint));
    }

    [Fact]
    public void Hashes_that_a_member_reported_before_its_state_was_replaced_do_not_count()
    {
        Say(2, 90, 90);
        Say(3, 80, 7);
        Forget(3);
        Assert.Empty(Judge(Voters(3)));
        _comparison.Take(Id(3), new HashCheckpoint(80, 7), answersSentAtMs: _nowMs - 1);
        Assert.Empty(Judge(Voters(3)));
        Say(3, 80, 7);
        Assert.Equal([(JudgementKind.MemberInMinority, 3)], Judge(Voters(3)));
    }

    private static RaftId Id(ulong member) => new(member);

    private static Configuration Voters(int count) => Configuration.Of(Enumerable.Range(1, count).Select(i => Id((ulong)i)));

    private static UInt128? Own(ulong index) => index;

    private void Say(ulong member, ulong index, ulong hash)
    {
        _comparison.Take(Id(member), new HashCheckpoint(index, hash), ++_nowMs);
        _comparison.Compare(Own, Applied);
    }

    private void Forget(ulong member) => _comparison.Forget(Id(member), ++_nowMs);

    private List<(JudgementKind Kind, int Member)> Judge(Configuration members)
    {
        var judgements = new List<Judgement>();
        _comparison.Judge(members, member => !_distrusted.Contains(member), isStranded: static _ => false, judgements);
        return [.. judgements.Select(judgement => (judgement.Kind, (int)judgement.Member.Value))];
    }
}
