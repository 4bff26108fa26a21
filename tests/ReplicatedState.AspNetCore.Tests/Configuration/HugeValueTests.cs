using ReplicatedState.AspNetCore.Configuration;
using ReplicatedState.AspNetCore.Tests.Security;
using ReplicatedState.Runtime.Administration;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Recovery;

namespace ReplicatedState.AspNetCore.Tests.Configuration;

/// <summary>People write a huge value to turn a limit off. Timers and libraries have limits of their own.</summary>
public sealed class HugeValueTests
{
    private static readonly string[] NeedDisk = ["storage.low_space", "storage.reserve", "backup.interval"];

    [Theory]
    [InlineData("3650d", "transport.timeout")]
    [InlineData("2147483647", "transport.max_connections")]
    public async Task A_cluster_works_with_a_huge_value_for_every_key_that_accepts_it(string value, string example)
    {
        ConsensusKey[] keys =
            [.. ConsensusKeys.All.Where(key => !Accepts(key, "127.0.0.1") && Accepts(key, value) && !NeedDisk.Contains(key.Path))];
        Assert.Contains(example, keys.Select(static key => key.Path));

        await using SecureCluster cluster = await SecureCluster.StartAsync(
            2, (_, consensus) => Array.ForEach(keys, key => key.Assign(consensus, value)), transport: "tcp");

        Assert.EndsWith("hello", await cluster.ServiceOf<ILedgerClient>(cluster.Follower).WriteAsync("hello"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_backup_may_take_any_time()
    {
        await using SecureCluster cluster = await SecureCluster.StartAsync(1, static (_, _) => { });
        var admin = new ClusterAdmin(cluster.ServiceOf<ReplicatedNode>(0)) { TimeoutMs = Timeout.Infinite };

        using Backup backup = await admin.OpenBackupAsync();

        Assert.InRange(backup.Length, 1, long.MaxValue);
    }

    [Fact]
    public void The_longest_times_for_Raft_are_refused_by_name_only_where_they_contradict_each_other()
    {
        Configured configured = Configured.Json("{}");
        RaftSection raft = configured.Options.Raft;
        raft.ElectionTimeoutMin = raft.ElectionTimeoutMax = TimeSpan.MaxValue;
        ConsensusOptionsValidator.Validate(configured.Options, configured.Report);
        Assert.Empty(configured.Report.Problems);

        raft.HeartbeatInterval = TimeSpan.MaxValue;
        ConsensusOptionsValidator.Validate(configured.Options, configured.Report);

        Assert.Contains(configured.Report.Problems, static problem => problem.Contains("less than twice the heartbeat_interval"));
    }

    private static bool Accepts(ConsensusKey key, string value)
    {
        Configured configured = Configured.Json("{}");
        try
        {
            key.Assign(configured.Options, value);
        }
        catch (FormatException)
        {
            return false;
        }

        ConsensusOptionsValidator.Validate(configured.Options, configured.Report);
        return configured.Report.Problems.Count == 0;
    }
}
