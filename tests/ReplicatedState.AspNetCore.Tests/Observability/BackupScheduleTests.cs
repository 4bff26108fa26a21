using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using ReplicatedState.AspNetCore.Backups;
using ReplicatedState.AspNetCore.Tests.Security;
using ReplicatedState.Integration;
using ReplicatedState.Integration.Nodes;
using ReplicatedState.Runtime.Encryption;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Recovery;
using ReplicatedState.Runtime.Storage;

namespace ReplicatedState.AspNetCore.Tests.Observability;

/// <summary>The interval is long, and the tests move the wall clocks.</summary>
public sealed class BackupScheduleTests : IDisposable
{
    private const long HourMs = 3_600_000;
    private readonly string _folder = Directory.CreateTempSubdirectory("schedule-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task A_follower_takes_the_backups_and_the_next_one_takes_over()
    {
        await using var trio = new ObservedTrio();
        await trio.StartAsync(Schedule);
        await trio.Leader.HoldsAsync("the turns", () => Task.FromResult(
            trio.Nodes.Select(static node => BackupTurn.DelayOf(node.Get<ReplicatedNode>().Status)).SequenceEqual([1, 0, 0.5])));
        await trio.Leader.HoldsAsync("a backup", async () => await trio.Nodes[1].MetricAsync("backup_age_seconds") is not null);

        Pass(2, trio.Nodes);
        await SavesAsync(trio.Nodes[1]);
        await trio.Nodes[1].StopAsync();
        Pass(4, trio.Nodes);
        await SavesAsync(trio.Nodes[2]);

        Assert.DoesNotContain(trio.Leader.Log.Messages, static line => line.Contains("Saved the backup"));
    }

    [Theory]
    [InlineData(1, 25.0, false)]
    [InlineData(1, 48.0, true)]
    [InlineData(1, null, true)]
    [InlineData(0.01, 48.0, false)]
    [InlineData(24, 25.0, true)]
    public void A_leader_that_was_restarted_still_makes_up_for_the_followers(double waitedHours, double? ageHours, bool hasTurn) =>
        Assert.Equal(hasTurn, BackupTurn.HasCome(delay: 1, 24 * HourMs, (long)(waitedHours * HourMs), (long?)(ageHours * HourMs)));

    [Fact]
    public async Task A_restart_repeats_no_backup_old_ones_expire_and_new_ones_have_the_new_key()
    {
        await using var node = new ObservedNode("n1");
        Schedule(node);
        (node.Keys["security.enable_encryption"], node.Keys["security.encryption_key"]) = ("true", new string('1', 64));
        await node.StartAsync();
        string first = await SavesAsync(node);
        await node.StartAsync();
        await node.HoldsAsync("the backup to be found", async () => await node.MetricAsync("backup_age_seconds") is not null);
        Assert.Equal([first], Files());

        node.Change("security.encryption_key", new string('2', 64));
        Pass(4, node);
        string second = await SavesAsync(node);
        Pass(6, node);
        string third = await SavesAsync(node);

        await node.HoldsAsync("the first one to expire", () => Task.FromResult(Files().SequenceEqual([second, third])));
        Assert.Contains($"{EncryptionKey.Read(new string('2', 64))}", await File.ReadAllTextAsync(third, Encoding.Latin1));
    }

    [Fact]
    public async Task A_node_that_has_met_another_cluster_and_still_takes_writes_goes_on_with_its_backups()
    {
        await using var trio = new ObservedTrio();
        ObservedNode[] pair = trio.Nodes[..2];
        Schedule(pair[0]);
        foreach (ObservedNode node in pair)
        {
            await node.StartAsync();
            await node.ReadyAsync();
            node.Keys["peers"] = string.Join(',', pair.Select(static peer => $"{peer.Name}={peer.PeerAddress}"));
        }

        await SavesAsync(pair[0]);
        await pair[0].StartAsync();
        await pair[0].HoldsAsync("the mismatch", () => Task.FromResult(pair[0].Get<ReplicatedNode>().Status.WaitReason is not null));
        await pair[0].Stock.PutAsync(1);
        Pass(2, pair[0]);

        await pair[0].HoldsAsync("a second backup", () => Task.FromResult(Files().Length == 2));
    }

    [Fact]
    public async Task A_node_whose_clock_is_far_ahead_deletes_no_earlier_state()
    {
        await using var trio = new ObservedTrio();
        await trio.StartAsync(Schedule);
        ObservedNode wrong = trio.Nodes[1];
        await wrong.HoldsAsync("a backup", async () => await wrong.MetricAsync("backup_age_seconds") is not null);
        string first = Files()[0];
        await trio.Leader.Stock.PutAsync(1);

        // The second backup begins after the pruning that follows the first.
        foreach (int hours in (int[])[100, 200])
        {
            Pass(hours, wrong);
            await SavesAsync(wrong);
        }

        Assert.Contains(first, Files());
    }

    [Fact]
    public async Task A_backup_with_a_wrong_date_replaces_none_when_that_date_comes()
    {
        await using var node = new ObservedNode("n1");
        Schedule(node);
        await node.StartAsync();
        await SavesAsync(node);
        Pass(4, node);
        string early = await SavesAsync(node);
        await node.Stock.PutAsync(1);
        Pass(2, node);
        await node.HoldsAsync("a backup by the corrected clock", () => Task.FromResult(Files().Length == 3));

        Pass(4, node);

        await node.HoldsAsync("the next backup", () => Task.FromResult(Files()[^1] != early));
    }

    [Fact]
    public async Task A_backup_from_before_a_forced_recovery_replaces_none()
    {
        await using var node = new ObservedNode("n1") { Keys = { ["storage.type"] = "journal" } };
        Schedule(node);
        await node.StartAsync();
        await SavesAsync(node);
        await node.StopAsync();
        using (var recovery = ForcedRecovery.Open(node.Computer, node.Data, static data => JournalLogStore.Open(data.Disk, data.LogPath)))
            recovery.Carry();

        await node.StartAsync();
        await node.HoldsAsync("a backup of the new epoch", () => Task.FromResult(Files().Length == 2));
    }

    [Fact]
    public async Task A_target_that_hangs_is_reported_and_its_call_is_cancelled()
    {
        var target = new HangingTarget();
        await using WebApplication host = HostWith(target);
        BackupSchedule schedule = host.Services.GetRequiredService<BackupSchedule>();
        schedule.Patience = TimeSpan.FromMilliseconds(100);
        await host.StartAsync();

        await Eventually.HoldsAsync("the failure", () => Task.FromResult(schedule.IsFailing && target.IsCancelled), static () => "");

        target.Answer.SetResult([]);
        await host.StopAsync();
    }

    [Fact]
    public async Task A_listing_that_hangs_is_logged_before_its_time_is_up()
    {
        var target = new HangingTarget();
        var log = new RecordedWarnings(LogLevel.Information);
        await using WebApplication host = HostWith(target);
        host.Services.GetRequiredService<ILoggerFactory>().AddProvider(log);
        host.Services.GetRequiredService<BackupSchedule>().ProgressInterval = TimeSpan.FromMilliseconds(100);
        await host.StartAsync();

        await Eventually.HoldsAsync(
            "the progress",
            () => Task.FromResult(log.Messages.Any(static line => line.Contains("A backup is under way: listing the backups"))),
            static () => "");

        target.Answer.SetResult([]);
        await host.StopAsync();
    }

    [Fact]
    public async Task A_write_that_hangs_releases_the_log_when_its_time_is_up_and_a_success_shortens_that_time_again()
    {
        var target = new TroubledFolder(_folder) { Mount = new TaskCompletionSource() };
        await using WebApplication host = HostWith(target);
        BackupSchedule schedule = host.Services.GetRequiredService<BackupSchedule>();
        (schedule.Patience, schedule.RepeatMs) = (TimeSpan.FromSeconds(2), 250);
        await host.StartAsync();
        NodeContext node = host.Services.GetRequiredService<ReplicatedNode>().RunningParts.Node;

        await target.IsWriting.Task;
        await Eventually.HoldsAsync("the log's release", () => Task.FromResult(schedule.IsFailing && !node.LogHolds.Any), static () => "");

        schedule.Patience = TimeSpan.FromDays(1);
        target.Mount.SetResult();
        await Eventually.HoldsAsync("a backup", () => Task.FromResult(schedule.Patience == TimeSpan.FromMinutes(30)), static () => "");
        await host.StopAsync();
    }

    [Fact]
    public async Task An_expired_backup_that_cannot_be_deleted_is_reported_and_keeps_no_other()
    {
        var target = new TroubledFolder(_folder);
        await using var node = new ObservedNode("n1") { AddServices = services => services.AddSingleton<IBackupTarget>(target) };
        Schedule(node);
        await node.StartAsync();
        string first = await SavesAsync(node);
        target.Immutable = Path.GetFileName(first);
        Pass(2, node);
        await SavesAsync(node);

        Pass(8, node);
        string third = await SavesAsync(node);

        await node.ShowsAsync("backup_failing", 1);
        Assert.Equal([first, third], Files());
        await node.HoldsAsync("the message", () => Task.FromResult(
            node.Log.Messages.Any(line => line.Contains($"It is saved, but the expired {target.Immutable} can't be deleted"))));
    }

    [Fact]
    public async Task A_damaged_backup_that_cannot_be_deleted_is_followed_by_another()
    {
        var target = new TroubledFolder(_folder) { SpoilsFirst = true };
        await using WebApplication host = HostWith(target);
        BackupSchedule schedule = host.Services.GetRequiredService<BackupSchedule>();
        schedule.RepeatMs = 250;
        await host.StartAsync();

        await Eventually.HoldsAsync("a backup that counts", () => Task.FromResult(schedule.AgeMs is not null), static () => "");

        Assert.Equal(2, Files().Length);
        await host.StopAsync();
    }

    [Fact]
    public async Task The_pause_doubles_while_the_target_refuses_the_backups()
    {
        const int ClockStepMs = 20;
        var target = new FullTarget();
        await using WebApplication host = HostWith(target);
        host.Services.GetRequiredService<BackupSchedule>().RepeatMs = 250;
        await host.StartAsync();

        await Eventually.HoldsAsync("five attempts", () => Task.FromResult(target.Writes >= 5), static () => "");

        Assert.InRange(Environment.TickCount64 - target.ListedFirstAtMs, 250 + 500 + 1000 + 2000 - ClockStepMs, long.MaxValue);
        await host.StopAsync();
    }

    [Fact]
    public async Task A_schedule_without_a_folder_is_refused()
    {
        await using WebApplication host = HostWith(null);
        InvalidConfigurationException refusal = await Assert.ThrowsAsync<InvalidConfigurationException>(() => host.StartAsync());
        Assert.Contains("backup.folder is missing", refusal.Message);
    }

    [Fact]
    public async Task A_registered_target_replaces_the_folder()
    {
        await using WebApplication host = HostWith(new FolderBackupTarget(_folder));
        await host.StartAsync();
        await Eventually.HoldsAsync("a backup", () => Task.FromResult(Files().Length > 0), static () => "");
        await host.StopAsync();
    }

    private static void Pass(int hours, params ObservedNode[] nodes) => Array.ForEach(nodes, node => node.Computer.SkewMs = hours * HourMs);

    private WebApplication HostWith(IBackupTarget? target)
    {
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.AddReplicatedState(consensus =>
        {
            (consensus.BindPort, consensus.HttpPort, consensus.Backup.Interval) = (Ports.Take(), 0, TimeSpan.FromHours(1));
            (consensus.Storage.Path, consensus.Storage.LowSpace) = (Path.Combine(_folder, "data"), 0);
        }).AddStateMachine<Stock>();
        if (target is not null)
            builder.Services.AddSingleton(target);
        return builder.Build();
    }

    private void Schedule(ObservedNode node) =>
        (node.Keys["backup.interval"], node.Keys["backup.folder"], node.Keys["backup.retention"]) = ("1h", _folder, "5h");

    private string[] Files() => [.. Directory.GetFiles(_folder, "*.rsbackup").Order(StringComparer.Ordinal)];

    /// <summary>Waits until the node has saved the newest backup, and that is recent by its clock.</summary>
    private async Task<string> SavesAsync(ObservedNode node)
    {
        await node.HoldsAsync("a backup", async () => await node.MetricAsync("backup_age_seconds") < HourMs / 1000
            && node.Log.Messages.Any(line => line.Contains($"Saved the backup {Path.GetFileName(Files()[^1])}")));
        return Files()[^1];
    }

    private sealed class FullTarget : IBackupTarget
    {
        private int _writes;

        public int Writes => Volatile.Read(ref _writes);

        public long ListedFirstAtMs { get; private set; } = long.MaxValue;

        public Task<IReadOnlyList<string>> ListAsync(CancellationToken cancellationToken)
        {
            ListedFirstAtMs = Math.Min(ListedFirstAtMs, Environment.TickCount64);
            return Task.FromResult<IReadOnlyList<string>>([]);
        }

        public Task WriteAsync(string name, Func<Stream, Task> write, CancellationToken cancellationToken) =>
            throw new IOException($"No space left, attempt {Interlocked.Increment(ref _writes)}");

        public Task<Stream> OpenReadAsync(string name, CancellationToken cancellationToken) => throw new FileNotFoundException(name);

        public Task DeleteAsync(string name, CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
