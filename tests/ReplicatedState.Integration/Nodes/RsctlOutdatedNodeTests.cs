namespace ReplicatedState.Integration.Nodes;

/// <summary>Nodes that answer, but aren't what the operator means: removed or replaced ones, and those of another cluster.</summary>
public sealed class RsctlOutdatedNodeTests
{
    [Fact]
    public async Task Another_cluster_at_a_members_address_does_not_lend_its_quorum()
    {
        await using StandInNode foreign = await StartAsync("n2", guid: "other");
        await using StandInNode own = await StartAsync("n1", hasQuorum: false, n2At: foreign.Url);

        Rsctl.Result result = await RunAsync([own], "status", "--cluster");

        Assert.Equal(5, result.ExitCode);
        Assert.Contains("(own), as 'n1' knows it", result.Output, StringComparison.Ordinal);
        Assert.Contains("belongs to another cluster, other.", result.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Without_a_quorum_the_latest_records_are_listed_with_a_warning()
    {
        await using StandInNode removed = await StartAsync("n1", hasQuorum: false, applied: 5);
        await using StandInNode member = await StartAsync("n2", hasQuorum: false, applied: 9);

        await RunAsync([removed, member], "member", "list").FailsAsync(0, "what 'n2' knows may be out of date");
    }

    [Theory]
    [InlineData(true, 0)]
    [InlineData(false, 5)]
    public async Task That_there_is_nothing_to_activate_is_a_success_only_with_a_quorum_in_the_system_group(bool hasQuorum, int exitCode)
    {
        await using StandInNode node = await StartAsync("n1", hasQuorum, machine: """, { "name": "kv", "has_quorum": false }""");

        Assert.Equal(exitCode, (await RunAsync([node], "upgrade", "activate", "--yes")).ExitCode);
    }

    [Theory]
    [InlineData(4, 1)]
    [InlineData(5, 0)]
    public async Task A_repeated_activation_waits_for_a_group_that_lacks_the_level(int level, int requests)
    {
        await using StandInNode node = await StartAsync("n1", machine: $$""", { "name": "kv", "behavior_level": {{level}} }""");

        await RunAsync([node], "upgrade", "activate", "--yes").SucceedsAsync();

        Assert.Equal(Enumerable.Repeat("upgrade/level", requests), node.Asked);
    }

    [Fact]
    public async Task A_command_for_one_node_goes_to_the_member_and_not_to_the_node_that_it_replaced()
    {
        await using StandInNode replaced = await StartAsync("n2", hasQuorum: false, idOfN2: "former");
        await using StandInNode member = await StartAsync("n2");
        await using StandInNode other = await StartAsync("n1", n2At: member.Url);

        await RunAsync([replaced, other], "node", "undrain", "n2").SucceedsAsync();

        Assert.Empty(replaced.Asked);
        Assert.Single(member.Asked);
    }

    [Fact]
    public async Task A_note_about_a_replaced_node_names_its_endpoint()
    {
        await using StandInNode replaced = await StartAsync("n2", hasQuorum: false, guid: "former", idOfN2: "former");
        await using StandInNode member = await StartAsync("n2");

        string table = await RunAsync([replaced, member], "status").SucceedsAsync();

        Assert.Contains($"{new Uri(replaced.Url).Port} (not the member n2): ", table, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_node_that_has_just_been_removed_gets_no_change_and_is_not_shown_as_still_needed()
    {
        await using StandInNode removed = await StandInNode.StartAsync("""
            {
              "stats": { "node_id": "n2", "raft_id": "n2", "wait_reason": "Node 'n2' was removed from the cluster." },
              "cluster": { "guid": "own", "nodes": [ { "id": "n2", "raft_id": "n2", "standing": "leaving" } ] },
              "groups": [ { "name": "system", "has_quorum": true } ]
            }
            """);
        await using StandInNode member = await StartAsync("n1");

        await RunAsync([removed, member], "member", "promote", "n3");
        Rsctl.Result status = await RunAsync([removed], "status");

        Assert.Equal((0, 1), (removed.Asked.Count, member.Asked.Count));
        Assert.DoesNotContain("hasn't ended", status.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Nodes_that_have_missed_a_forced_recovery_are_neither_shown_nor_saved()
    {
        await using StandInNode superseded = await StartAsync("n1", applied: 9);
        await using StandInNode recovered = await StartAsync("n2", epoch: 1, applied: 5);

        string table = await RunAsync([superseded, recovered], "status").SucceedsAsync();
        await RunAsync([superseded, recovered], "snapshot", "save", Path.Combine(Path.GetTempPath(), Path.GetRandomFileName()));

        Assert.Contains("as 'n2' knows it", table, StringComparison.Ordinal);
        Assert.Empty(superseded.Asked);
        Assert.Equal(["backup"], recovered.Asked);
    }

    private static Task<Rsctl.Result> RunAsync(StandInNode[] endpoints, params string[] arguments) =>
        Rsctl.RunWithAsync([("RSCTL_ENDPOINT", string.Join(',', endpoints.Select(static node => node.Url)))], arguments);

    private static Task<StandInNode> StartAsync(
        string name,
        bool hasQuorum = true,
        string guid = "own",
        int epoch = 0,
        int applied = 1,
        string n2At = "",
        string idOfN2 = "n2",
        string machine = "") =>
        StandInNode.StartAsync($$"""
            {
              "stats": { "node_id": "{{name}}", "raft_id": "{{(name == "n2" ? idOfN2 : name)}}", "role": "follower" },
              "cluster": { "id": "default", "guid": "{{guid}}", "epoch": {{epoch}}, "nodes": [
                { "id": "n1", "raft_id": "n1", "status": "active" },
                { "id": "n2", "raft_id": "{{idOfN2}}", "status": "active", "http_address": "{{n2At}}" } ] },
              "groups": [ { "name": "system", "has_quorum": {{(hasQuorum ? "true" : "false")}}, "last_applied": {{applied}} }{{machine}} ]
            }
            """);
}
