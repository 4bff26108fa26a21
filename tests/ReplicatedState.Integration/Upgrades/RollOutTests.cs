using System.Buffers.Binary;
using ReplicatedState.Client;
using ReplicatedState.Integration.Packages;
using ReplicatedState.Integration.Templates;
using RollOut;

namespace ReplicatedState.Integration.Upgrades;

/// <summary>The upgrade from the release without behaviour levels, on .NET 10, to this build, with real processes of both.</summary>
[Collection(nameof(PackedFeed))]
public sealed class RollOutTests(PackedFeed feed)
{
    private const string Release = "b74f02a";
    private const int Batches = 1_000;
    private const int BatchSize = 100;

    /// <summary>Six standard deviations of a fair coin.</summary>
    private static readonly double Tolerance = 6 * Math.Sqrt(Batches * BatchSize) / 2;

    [Fact]
    public async Task A_rolling_upgrade_a_rollback_and_another_upgrade_under_load_end_with_a_raised_level()
    {
        string packages = Path.GetFullPath(Path.Combine(Build.RepositoryRoot, "..", "shared", "released", Release, "packages"));
        Assert.SkipUnless(
            Directory.Exists(packages),
            $"!!! NO ROLL-OUT IS TESTED: the packages of the release {Release} are missing; they belong into {packages}.");
        string before = await BuildAsync("before", packages, $"0.1.0-{Release}", "-p:Runtime=net10.0");
        string now = await BuildAsync("now", feed.Feed, Build.Version, "-p:Levels=true");

        await using var nodes = new RollOutTrio();
        for (int node = 0; node < 3; node++)
            nodes.Start(node, before);
        for (int node = 0; node < 3; node++)
            await nodes.ReadyAsync(node);
        var load = new RollOutLoad(nodes);
        load.Begin();
        foreach (string release in new[] { now, before, now })
        {
            for (int node = 0; node < 3; node++)
            {
                await nodes.ReplaceAsync(node, release);
                await nodes.ReadyAsync(node);
                if (release == now && node == 0)
                    Assert.Single((await nodes.DashboardAsync(node))["figures"]!.AsArray()); // the earlier release gives none
                await load.GoesOnAsync(answers: 50);
            }

            await nodes.AskAsync(0, "compare");
        }

        Assert.Equal("1 1", await LevelsAsync(nodes, node: 0));
        Assert.Contains("Behaviour level 6 is in effect.", await nodes.AskAsync(1, "raise"), StringComparison.Ordinal);
        await load.GoesOnAsync(answers: 50);
        await load.EndAsync();
        for (int node = 0; node < 3; node++)
            await Eventually.HoldsAsync(
                $"level 6 on node {node + 1}", async () => await LevelsAsync(nodes, node) == "6 6", () => nodes.Outputs);

        await DrawUnbiasedBitsAsync(nodes);
        await nodes.AskAsync(2, "compare");

        // After this, a node of the previous release halts its machine with a message, but still votes.
        await nodes.ReplaceAsync(2, before);
        await Eventually.HoldsAsync(
            "the release before to halt",
            async () =>
                await nodes.StatusAsync(2, group: 1, "halted") is { } halted
                && halted.Contains("machine version 1157627905 is in effect and this binary has version 1", StringComparison.Ordinal),
            () => nodes.Outputs);

        // An operator's transfer to the halted node is refused, because it lags. It is the last resort of a leader that must hand over.
        await nodes.StopAsync(1);
        await HandOverToHaltedAsync(nodes, "system");
        await HandOverToHaltedAsync(nodes, "draws");
        nodes.Start(1, now);
        await nodes.ReadyAsync(1);
        await nodes.ReplaceAsync(2, now);
        await nodes.ReadyAsync(2);
        await nodes.AskAsync(0, "compare");
    }

    /// <summary>
    /// A node of the previous release keeps leading with a halted machine. Leadership moves to a node of this build, which serves the
    /// group.
    /// </summary>
    private static async Task HandOverToHaltedAsync(RollOutTrio nodes, string group)
    {
        int number = group == "system" ? 0 : 1;
        ulong before = 0;
        await Eventually.HoldsAsync(
            $"n1 to lead '{group}'", async () => await LeadsAsync() && (before = await TermAsync()) > 0, () => nodes.Outputs);
        await Eventually.HoldsAsync(
            $"another leader of '{group}' behind n3",
            async () =>
            {
                // A leader that hasn't heard from n3 since its start refuses, or loses its quorum and is elected again.
                if (await LeadsAsync() && await TermAsync() < before + 2)
                    await nodes.AskAsync(0, $"hand-over/{group}");
                return await TermAsync() >= before + 2 && await LeadsAsync();
            },
            () => nodes.Outputs);

        async Task<bool> LeadsAsync() => await nodes.StatusAsync(0, number, "leader_id") == "n1";

        async Task<ulong> TermAsync() =>
            ulong.Parse(await nodes.StatusAsync(0, number, "term") ?? "0", System.Globalization.CultureInfo.InvariantCulture);
    }

    private static async Task<string> LevelsAsync(RollOutTrio nodes, int node) =>
        $"{await nodes.StatusAsync(node, group: 0, "behavior_level")} {await nodes.StatusAsync(node, group: 1, "behavior_level")}";

    /// <summary>Draws 100 000 numbers and GUIDs. All must differ, and each bit must be set in half of them.</summary>
    private static async Task DrawUnbiasedBitsAsync(RollOutTrio nodes)
    {
        await using ReplicatedStateClient client = nodes.Connect();
        IDrawsClient draws = RollOutTrio.DrawsOf(client);
        var drawn = new List<Drawn>(Batches * BatchSize);
        for (int i = 0; i < Batches; i++)
        {
            var batch = new CommandBatch();
            BatchedCommand<Drawn>[] commands = [.. Enumerable.Range(0, BatchSize).Select(_ => batch.Add(DrawsCommands.Draw()))];
            BatchReply reply = await draws.BatchAsync(batch);
            drawn.AddRange(commands.Select(reply.ResultOf));
        }

        Assert.Equal(drawn.Count, drawn.Select(static one => one.Number).Distinct().Count());
        Assert.Equal(drawn.Count, drawn.Select(static one => one.Id).Distinct().Count());
        HaveUnbiasedBits("numbers", [.. drawn.Select(static one => (ulong)one.Number)], fixedBits: 0);
        HaveUnbiasedBits("first halves of GUIDs", [.. drawn.Select(static one => HalfOf(one.Id, 0))], fixedBits: 0xF000);
        HaveUnbiasedBits("second halves of GUIDs", [.. drawn.Select(static one => HalfOf(one.Id, 8))], fixedBits: 0xC000_0000_0000_0000);
    }

    private static void HaveUnbiasedBits(string what, ulong[] words, ulong fixedBits)
    {
        for (int bit = 0; bit < 64; bit++)
        {
            int set = words.Count(word => (word >> bit & 1) != 0);
            Assert.True(
                (fixedBits >> bit & 1) != 0 || Math.Abs(set - (words.Length / 2)) < Tolerance,
                $"Bit {bit} of the {what} is set in {set} of {words.Length}.");
        }
    }

    private static ulong HalfOf(Guid id, int offset) =>
        BinaryPrimitives.ReadUInt64BigEndian(id.ToByteArray(bigEndian: true).AsSpan(offset));

    /// <summary>Builds the host against the packages of a feed, and returns the program.</summary>
    private async Task<string> BuildAsync(string name, string packages, string version, params string[] more)
    {
        string project = feed.NewDirectory($"roll-out-{name}");
        string source = Path.Combine(Build.RepositoryRoot, "tests", "ReplicatedState.Integration", "Upgrades");
        foreach (string file in new[] { "Draws.cs", "Host/Program.cs", "Host/Host.csproj" })
            File.Copy(Path.Combine(source, file), Path.Combine(project, Path.GetFileName(file)));
        await new DotnetCommand(feed.Home).RunAsync(
            project, ["build", "-c", "Release", "-o", "out", $"-p:Feed={packages}", $"-p:Version={version}", .. more]);
        return Path.Combine(project, "out", "Host.dll");
    }
}
