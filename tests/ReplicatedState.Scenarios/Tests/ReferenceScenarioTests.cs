using ReplicatedState.Scenarios.Interpreter;

namespace ReplicatedState.Scenarios.Tests;

/// <summary>The scenarios of the reference engine, run with this core.</summary>
public sealed class ReferenceScenarioTests
{
    /// <summary>The files that need no membership changes.</summary>
    public static TheoryData<string> Files =>
    [
        "async_storage_writes", "campaign", "checkquorum", "forget_leader", "forget_leader_read_only_lease_based", "prevote",
        "replicate_pause", "single_node", "snapshot_succeed_via_app_resp",
    ];

    [Theory]
    [MemberData(nameof(Files))]
    public void The_core_produces_the_output_of_the_reference_engine(string name)
    {
        ScenarioResult result = ScenarioRunner.Run(ReferenceData.File(name));
        Assert.True(result.Passed, result.ToString());
    }

    /// <summary>The files with membership changes, which are compared by their final state.</summary>
    public static TheoryData<string> MembershipChanges =>
    [
        "confchange_v1_remove_leader", "confchange_v2_add_double_implicit", "confchange_v2_add_single_auto",
        "confchange_v2_add_single_explicit", "confchange_v2_replace_leader_stepdown",
    ];

    /// <summary>The tables of quorums and of configurations.</summary>
    public static TheoryData<string, string> Tables => new()
    {
        { "quorum", "joint_commit" },
        { "quorum", "majority_vote" },
        { "confchange", "joint_autoleave" },
        { "confchange", "joint_learners_next" },
        { "confchange", "simple_promote_demote" },
        { "confchange", "simple_safety" },
        { "confchange", "zero" },
    };

    [Theory]
    [MemberData(nameof(MembershipChanges))]
    public void Membership_changes_end_in_the_same_configuration_as_in_the_reference_engine(string name)
    {
        ScenarioResult result = ScenarioRunner.Run(ReferenceData.File(name));
        Assert.True(result is { Passed: true, Exempt: null }, result.ToString());
    }

    [Fact]
    public void Scenarios_with_unchecked_membership_changes_are_reported_as_exempt()
    {
        ScenarioResult result = ScenarioRunner.Run(ReferenceData.File("confchange_disable_validation"));
        Assert.StartsWith("EXEMPT", result.ToString(), StringComparison.Ordinal);
    }

    [Theory]
    [MemberData(nameof(Tables))]
    public void Quorums_and_configurations_match_the_reference_engine(string kind, string name)
    {
        ScenarioResult result = ScenarioRunner.Run(ReferenceData.File(name, kind));
        Assert.True(result.Passed, result.ToString());
    }
}
