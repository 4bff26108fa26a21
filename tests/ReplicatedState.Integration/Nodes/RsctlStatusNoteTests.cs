namespace ReplicatedState.Integration.Nodes;

/// <summary>Trouble that leaves every node ready. The nodes are stand-ins that answer with a fixed status.</summary>
public sealed class RsctlStatusNoteTests
{
    [Fact]
    public async Task The_status_names_a_broken_link_between_followers_a_stall_and_a_silence()
    {
        await using StandInNode leader = await StartAsync("n1", "leader", n3: """ "status": "active" """);
        await using StandInNode follower = await StartAsync("n2", "follower", n3: """ "status": "inactive", "trouble": "refused" """);

        string table = await Rsctl.RunWithAsync([], "status", "-e", leader.Url, "-e", follower.Url).SucceedsAsync();

        string[] notes = table.ReplaceLineEndings("\n").Trim().Split("\n\n")[^1].Split('\n');
        Assert.Equal(
            [
                "n2: It isn't connected to n3. refused",
                "n4: gone",
                "n2: its disk stalls.",
                "n3: It is connected, but doesn't answer its leader.",
            ],
            notes);
    }

    private static Task<StandInNode> StartAsync(string name, string role, string n3)
    {
        string status = $$"""
            {
              "stats": { "node_id": "{{name}}", "raft_id": "{{name}}", "role": "{{role}}" },
              "cluster": { "id": "default", "guid": "1", "nodes": [
                { "id": "n1", "raft_id": "n1", "status": "active" },
                { "id": "n2", "raft_id": "n2", "status": "active" },
                { "id": "n3", "raft_id": "n3", {{n3}} },
                { "id": "n4", "raft_id": "n4", "status": "inactive", "trouble": "gone" } ] },
              "groups": [ { "name": "kv", "has_quorum": true, "replication": [
                { "peer_id": "n2", "recently_active": true, "refusal": "its disk stalls." },
                { "peer_id": "n3", "recently_active": false },
                { "peer_id": "n4", "recently_active": false } ] } ]
            }
            """;
        return StandInNode.StartAsync(status);
    }
}
