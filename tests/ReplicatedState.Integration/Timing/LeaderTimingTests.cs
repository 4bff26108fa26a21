using System.Diagnostics;
using System.Text.Json;
using ReplicatedState.AspNetCore;
using ReplicatedState.Integration.Nodes;

namespace ReplicatedState.Integration.Timing;

/// <summary>
/// Measures elections of real processes with the default timeouts. If the machine itself stalled for too long, as <see
/// cref="StallWitness"/> can tell, the measurement is repeated. The bounds never change.
/// </summary>
[Trait("Category", "Timing")]
public sealed class LeaderTimingTests(ITestOutputHelper output)
{
    private static readonly RaftSection Raft = new();

    [Fact]
    public async Task A_leader_keeps_leading_on_a_machine_with_ten_times_too_much_load()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "Uses nice and timeout.");
        TimeSpan length = TimeSpan.FromSeconds(15);
        TimeSpan stallMax = Raft.ElectionTimeoutMin / 2;
        await using var nodes = new BankTrio();
        await nodes.StartAllAsync();
        await using var payments = await Payments.BeginAsync(nodes, clients: 4);
        using var witness = new StallWitness();
        TimeSpan stalled = TimeSpan.Zero;
        for (int attempt = 0; attempt < 4; attempt++)
        {
            await nodes.LeaderAsync();
            string before = await TermsAsync(nodes);
            long paidBefore = payments.Paid;
            witness.Begin();
            using (new BusyLoops(perProcessor: 10))
                await Task.Delay(length);
            stalled = witness.Longest;
            string after = await TermsAsync(nodes);
            output.WriteLine(
                $"Terms {before}, then {after}; {payments.Paid - paidBefore} payments; "
                + $"this process stood still for up to {stalled.TotalMilliseconds:0} ms.");
            if (after == before)
            {
                Assert.True(payments.Paid > paidBefore, "There was a leader, but no payment succeeded.");
                return;
            }

            Assert.True(
                stalled > stallMax,
                $"The terms were {before}, and {after} after {length.TotalSeconds:0} s under load, "
                + $"in which this process never stood still for more than {stalled.TotalMilliseconds:0} ms.{nodes.Outputs}");
        }

        Assert.SkipWhen(
            true,
            $"!!! NOT MEASURED: whatever else this machine does stops processes for up to {stalled.TotalMilliseconds:0} ms, "
            + "as long as a leader may be silent.");
    }

    [Fact]
    public async Task A_killed_leader_is_replaced_within_one_and_a_half_election_timeouts()
    {
        const int Kills = 4;
        TimeSpan bound = Raft.ElectionTimeoutMax * 1.5;
        TimeSpan stallMax = TimeSpan.FromMilliseconds(100);
        await using var nodes = new BankTrio();
        await nodes.StartAllAsync();
        await using var payments = await Payments.BeginAsync(nodes, clients: 4);
        using var witness = new StallWitness();
        int measured = 0;
        TimeSpan stalled = TimeSpan.Zero;
        for (int attempt = 0; measured < Kills && attempt < 3 * Kills; attempt++)
        {
            int leader = await nodes.LeaderAsync();
            await payments.PayAsync();
            witness.Begin();
            long killed = Stopwatch.GetTimestamp();
            nodes.Process(leader).Kill();
            await payments.PayAsync();
            TimeSpan failover = Stopwatch.GetElapsedTime(killed);
            stalled = witness.Longest;
            output.WriteLine(
                $"Paid again {failover.TotalMilliseconds:0} ms after the kill of n{leader + 1}; "
                + $"this process stood still for up to {stalled.TotalMilliseconds:0} ms.");
            if (stalled <= stallMax)
            {
                Assert.True(
                    failover <= bound,
                    $"Nothing was paid for {failover.TotalMilliseconds:0} ms after the kill of n{leader + 1}, "
                    + $"and {bound.TotalMilliseconds:0} ms are promised.{nodes.Outputs}");
                measured++;
            }

            nodes.Start(leader);
            await nodes.ReadyAsync(leader);
        }

        Assert.SkipWhen(
            measured < Kills,
            $"!!! MEASURED {measured} OF {Kills} KILLS: whatever else this machine does stops processes for up to "
            + $"{stalled.TotalMilliseconds:0} ms.");
    }

    /// <summary>The term of each group on each node: a new leader has a new one.</summary>
    private static async Task<string> TermsAsync(BankTrio nodes)
    {
        var terms = new List<string>();
        for (int node = 0; node < 3; node++)
        {
            JsonElement? status = null;
            int asked = node;
            await Eventually.HoldsAsync(
                "an answer",
                async () => (status = await BankProcess.StatusAsync(nodes.HttpPortOf(asked))) is not null,
                () => nodes.Outputs);
            terms.AddRange(status!.Value
                .GetProperty("groups")
                .EnumerateArray()
                .Select(group => $"n{asked + 1}/{group.GetProperty("name").GetString()} {group.GetProperty("term").GetUInt64()}"));
        }

        return string.Join(", ", terms);
    }
}
