using ReplicatedState.Runtime.Administration;
using ReplicatedState.Runtime.Recovery;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;
using ReplicatedState.Testing;

namespace ReplicatedState.Runtime.Tests.Recovery;

public sealed class RestorePointTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Every_index_is_restored_with_the_ids_that_callers_got_also_across_changes_of_members(bool hasSnapshot)
    {
        TestCluster cluster = TestCluster.Formed(3, machines: TicketCalls.Machines<Tickets>());
        List<TestCall> calls = [cluster.Issue("a")];
        ulong first = hasSnapshot ? cluster.Snapshot(cluster.Nodes[0]) : 1;
        calls.Add(cluster.Issue("b"));
        cluster.Join(cluster.AddNewcomer());
        calls.AddRange(cluster.Issue("c"), cluster.Issue("d"));
        BackupFile backup = cluster.Save();

        Assert.Equal((first, calls[^1].Index), (backup.Summary.Groups[0].FirstIndex, backup.Summary.Groups[0].LastIndex));
        for (ulong index = first; index <= calls[^1].Index; index++)
        {
            cluster.Restore(backup, new RestorePoint(Index: index));
            Assert.Equal(calls.Where(call => call.Index <= index).Select(TicketCalls.Text), cluster.Issued());
            cluster.Join(cluster.Nodes[1]);
            cluster.AssertReplicasBecomeEqual();
        }

        foreach (ulong outside in (ulong[])[first - 1, calls[^1].Index + 1])
            Assert.Contains($"indexes {first} to {calls[^1].Index}", Refusal(backup, new RestorePoint(Index: outside)));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_backup_that_changes_after_its_check_ends_the_restore_and_no_node_starts_from_it(bool isCut)
    {
        TestCluster cluster = WithLongLog();
        byte[] saved = cluster.OpenBackup(cluster.Leader).ToBytes();
        using var file = new MemoryStream(saved);
        BackupFile backup = BackupFile.Read(file, "b");
        IReadOnlyList<SavedRange> kept = new RestorePoint().Cut(backup);

        int argument = saved.AsSpan().IndexOf("the ticket"u8);
        TestNode node = cluster.Leader;
        node.Kill();
        node.Wipe();
        var restore = new BackupRestore(node.Disk, new SeededRandom(1), _ =>
        {
            if (isCut)
                file.SetLength(argument);
            else
                saved[argument] = (byte)'T';
            return node.Store;
        });

        Assert.Matches(
            "it changed while it was read. The restore is incomplete",
            Assert.Throws<StorageFailedException>(() => restore.Run(backup, "/data", node.Name, kept)).Message);
        using DataDirectory directory = DataDirectory.Open(node.Disk, "/data");
        Assert.Contains("a restore was interrupted", Assert.Throws<StorageFailedException>(directory.ReadIdentity).Message);
    }

    [Fact]
    public void A_backup_that_changes_between_any_two_reads_is_refused_or_read_as_it_was()
    {
        TestCluster cluster = WithLongLog();
        byte[] saved = cluster.OpenBackup(cluster.Leader).ToBytes();
        int refused = 0;
        for (int reads = 0; ; reads++)
        {
            using var file = new ChangingStream([.. saved], reads, saved.AsSpan().IndexOf("the ticket"u8));
            try
            {
                SavedGroup group = BackupFile.Read(file, "b").Groups[1];
                Assert.Single(group.Entries, static entry => entry.Payload.Span.IndexOf("the ticket"u8) >= 0);
            }
            catch (InvalidSnapshotException)
            {
                refused++;
            }

            if (!file.HasChanged)
                break;
        }

        Assert.True(refused > 2);
    }

    [Theory]
    [InlineData(3, true)]
    [InlineData(2, false)]
    public void Two_backups_restore_what_lies_between_them_if_the_trailing_entries_connect_them(int trailing, bool areConnected)
    {
        TestCluster cluster =
            TestCluster.Formed(1, raft: TestCluster.Raft with { TrailingLogs = trailing }, machines: TicketCalls.Machines<Tickets>());
        TestCall saved = cluster.Issue("a");
        BackupFile first = cluster.Save();
        TestCall[] between = [cluster.Issue("b"), cluster.Issue("c"), cluster.Issue("d")];
        cluster.Snapshot(cluster.Leader);
        BackupFile second = cluster.Save();
        ListedBackup[] folder = [new("first", 0, first.Summary, null), new("second", 0, second.Summary, null)];
        var point = new RestorePoint(Index: between[1].Index);
        if (!areConnected)
        {
            string refusal = Assert.Throws<InvalidSnapshotException>(() => point.Choose(folder)).Message;
            Assert.Matches($"first has the indexes 1 to {saved.Index} .* second has the indexes {between[2].Index} to", refusal);
            return;
        }

        Assert.Equal(folder, point.Choose(folder));
        cluster.Restore(second.After(first), point);
        Assert.Equal([saved.Text(), between[0].Text(), between[1].Text()], cluster.Issued());
        ListedBackup[] mixed = [.. folder, new("restored", 0, cluster.Save().Summary, null)];
        Assert.Contains("2 clusters", Assert.Throws<InvalidSnapshotException>(() => new RestorePoint().Choose(mixed)).Message);
    }

    [Theory]
    [InlineData("counters", "counters")]
    [InlineData(null, "counters")]
    [InlineData(null, "successor")]
    public void An_index_is_that_of_the_current_machine_and_not_of_a_retired_one(string? group, string successor)
    {
        ListedBackup[] folder = [Listed("retired", new(1, "counters", 1, 0, 9, 900)), Listed("current", new(2, successor, 1, 0, 4, 2000))];

        Assert.Equal([folder[1]], new RestorePoint(Index: 3, Group: group).Choose(folder));
        Assert.Throws<InvalidSnapshotException>(() => new RestorePoint(Index: 8, Group: group).Choose(folder));
        Assert.Equal([folder[0]], new RestorePoint(TimeMs: 800).Choose(folder));

        static ListedBackup Listed(string name, SavedRange range) =>
            new(name, 0, new BackupSummary(Guid.Empty, "", "n1", range.LastMs, IsStale: false, KeyId: null, [range]), null);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_next_backup_completes_one_whose_node_had_its_clock_ahead(bool hasSnapshotBetween)
    {
        TestCluster cluster = TestCluster.Formed(1, machines: TicketCalls.Machines<Tickets>());
        TestCall saved = cluster.Issue("a");
        BackupFile first = cluster.Save();
        TestCall later = cluster.Issue("b");
        var point = new RestorePoint(TimeMs: cluster.Leader.Inspect().LogTimeMs);
        cluster.Issue("c");
        if (hasSnapshotBetween)
            cluster.Snapshot(cluster.Leader);
        BackupFile second = cluster.Save();
        ListedBackup[] folder =
            [new("first", 0, first.Summary with { SavedAtMs = point.TimeMs!.Value + 1 }, null), new("second", 0, second.Summary, null)];

        Assert.Equal(folder, point.Choose(folder));

        cluster.Restore(second.After(first), point);
        Assert.Equal([saved.Text(), later.Text()], cluster.Issued());
    }

    [Theory]
    [InlineData(990, 1)]
    [InlineData(1010, 2)]
    public void The_next_backup_completes_the_other_machines_for_an_index_that_came_while_one_was_saved(long entryMs, int backups)
    {
        ListedBackup[] folder = [Listed("first", 1000, new(1, "a", 1, 0, 5, 900)), Listed("second", 2000, new(1, "a", 1, 0, 6, 1005))];

        Assert.Equal(folder[..backups], new RestorePoint(Index: 9, Group: "z").Choose(folder));

        ListedBackup Listed(string name, long atMs, SavedRange other) =>
            new(name, 0, new BackupSummary(Guid.Empty, "", "n1", atMs, false, null, [other, new(2, "z", 1, 0, 9, entryMs)]), null);
    }

    [Fact]
    public void A_moment_before_the_first_entry_is_refused()
    {
        TestCluster cluster = TestCluster.Formed(1, machines: TicketCalls.Machines<Tickets>());
        cluster.Issue("a");

        Assert.Contains("before the first entry", Refusal(cluster.Save(), new RestorePoint(TimeMs: 1)));
    }

    [Fact]
    public void Backups_from_before_and_after_a_forced_recovery_are_not_joined()
    {
        TestCluster cluster = TestCluster.Formed(3, machines: TicketCalls.Machines<Tickets>());
        TestNode survivor = cluster.Nodes.First(static node => !node.Leads());
        survivor.Kill();
        TestCall lost = Enumerable.Range(0, 5).Select(_ => cluster.Issue("lost")).ToList()[^1];
        cluster.RunFor(1_000);
        BackupFile before = cluster.OpenBackup(cluster.Leader).ToBytes().Read();
        cluster.Nodes.FindAll(node => node != survivor).ForEach(static node => node.Kill());
        using (var recovery = ForcedRecovery.Open(survivor.Disk, "/data", _ => survivor.Store))
            recovery.Carry();
        survivor.Start();
        cluster.RunUntil(() => cluster.IsSettled);
        TestCall[] kept = [.. Enumerable.Range(0, 10).Select(_ => cluster.Issue("kept"))];
        BackupFile whole = cluster.OpenBackup(survivor).ToBytes().Read();
        cluster.Snapshot(survivor);
        BackupFile after = cluster.OpenBackup(survivor).ToBytes().Read();
        ListedBackup[] folder = [new("before", 0, before.Summary, null), new("after", 0, after.Summary, null)];

        Assert.Throws<InvalidSnapshotException>(() => new RestorePoint(Index: kept[^2].Index).Choose(folder));
        Assert.Contains("forced recovery", Assert.Throws<InvalidSnapshotException>(() => after.After(before)).Message);

        folder[1] = new("whole", 0, whole.Summary, null);
        Assert.Equal([folder[1]], new RestorePoint(Index: lost.Index).Choose(folder));
        folder[0] = new("of an earlier release", 0, before.Summary with { Epoch = null }, null);
        Assert.Equal([folder[1]], new RestorePoint(Index: lost.Index).Choose(folder));
    }

    [Fact]
    public void A_point_is_taken_from_a_backup_whose_key_is_there_but_an_older_one_never_replaces_the_newest()
    {
        TestCluster cluster = TestCluster.Formed(1, machines: TicketCalls.Machines<Tickets>());
        var point = new RestorePoint(Index: cluster.Issue("a").Index);
        ListedBackup[] folder = [new("old", 0, cluster.Save().Summary, null), new("new", 0, cluster.Save().Summary, null)];

        Assert.Equal([folder[1]], point.Choose(folder, backup => backup.Name == "new"));
        Assert.Equal([folder[1]], new RestorePoint().Choose(folder, backup => backup.Name == "old"));
    }

    [Fact]
    public void A_restored_cluster_draws_numbers_of_its_own_and_can_be_restored_again()
    {
        TestCluster cluster = TestCluster.Formed(1, machines: TicketCalls.Machines<Tickets>());
        string old = cluster.Issue("a").Text();
        BackupFile backup = cluster.Save();
        cluster.Restore(backup, new RestorePoint());
        TestCall elsewhere = cluster.Issue("b");
        cluster.Restore(backup, new RestorePoint());
        TestCall here = cluster.Issue("b");

        Assert.Equal(elsewhere.Index, here.Index);
        Assert.NotEqual(elsewhere.Text().Split(' ')[^1], here.Text().Split(' ')[^1]);
        cluster.Restore(cluster.Save(), new RestorePoint());
        Assert.Equal([old, here.Text()], cluster.Issued());
    }

    [Fact]
    public void All_machines_end_at_the_same_moment()
    {
        TestCluster cluster = TestCluster.Formed(1, machines: TicketCalls.Machines<Tickets>("other"));
        ulong tooEarly = cluster.Issue("a").Index;
        cluster.Issue("b", "other");
        cluster.Snapshot(cluster.Leader, "other");
        cluster.Issue("c", "other");
        ulong index = cluster.Issue("d").Index;
        long moment = cluster.Leader.Inspect().LogTimeMs;
        cluster.Issue("e", "other");
        cluster.Issue("f");
        BackupFile backup = cluster.Save();

        Assert.Equal("ad bc", Owners(new RestorePoint(moment)));
        Assert.Equal("a bc", Owners(new RestorePoint(moment - 1)));
        Assert.Equal("ad bc", Owners(new RestorePoint(Index: index, Group: TestCluster.Machine)));
        Assert.Contains("the snapshot of 'other'", Refusal(backup, new RestorePoint(Index: tooEarly, Group: TestCluster.Machine)));
        Assert.Contains("has the moments", Refusal(backup, new RestorePoint(backup.Header.SavedAtMs + 1)));
        Assert.Throws<InvalidConfigurationException>(() => new RestorePoint(Index: index).Cut(backup));

        string Owners(RestorePoint point)
        {
            cluster.Restore(backup, point);
            return string.Join(' ', cluster.Machines.Select(machine => string.Concat(cluster.Issued(machine.Name).Select(t => t[0]))));
        }
    }

    [Fact]
    public void A_restore_to_before_a_migration_does_not_repeat_it()
    {
        TestCluster cluster = TestCluster.Formed(1, machines: TicketCalls.Machines<Tickets>());
        TestNode node = cluster.Nodes[0];
        TestCall before = cluster.Issue("a");
        node.Kill();
        node.Machines = TicketCalls.Machines<NextTickets>();
        node.Start();
        cluster.RunFor(2000);
        cluster.Await(node.Administer(AdministrationAction.ActivateVersion, version: 2));
        Assert.Empty(cluster.Issued());

        cluster.Restore(cluster.Save(), new RestorePoint(Index: before.Index));
        cluster.RunFor(2000);

        Assert.Equal([before.Text()], cluster.Issued());
    }

    [Fact]
    public void An_open_backup_postpones_compaction_until_it_is_closed()
    {
        TestCluster cluster = TestCluster.Formed(1, raft: TestCluster.Raft with { TrailingLogs = 0 });
        cluster.Snapshot(cluster.Leader);
        for (int i = 0; i < 5; i++)
            cluster.Run(Tally.Add(new string('x', 40_000), 1));
        Backup backup = cluster.OpenBackup(cluster.Leader);
        ulong snapshot = cluster.Snapshot(cluster.Leader);
        cluster.RunFor(1000);

        Assert.Equal(5, backup.ToBytes().Read().Groups[1].Entries.Count(static entry => entry.Payload.Length > 40_000));
        cluster.RunUntil(() => cluster.Leader.Group()!.FirstIndex == snapshot + 1, withinMs: 1000);
    }

    [Fact]
    public void With_low_space_an_open_backup_fails_and_holds_the_log_no_more()
    {
        var cluster = new TestCluster(1);
        TestNode node = cluster.Nodes[0];
        node.Options = node.Options with
        {
            Storage = node.Options.Storage with { LowSpaceBytes = 1000 },
            Raft = node.Options.Raft with { TrailingLogs = 0 },
        };
        (node.Space.Free, node.Space.Total) = (10_000_000, 10_000_000);
        node.Start();
        cluster.RunUntil(() => cluster.IsSettled);
        for (int i = 0; i < 5; i++)
            cluster.Run(Tally.Add(new string('x', 40_000), 1));
        using Backup backup = cluster.OpenBackup(node);
        ulong snapshot = cluster.Snapshot(node);

        node.Space.Free = 999;

        cluster.RunUntil(() => node.Group()!.FirstIndex == snapshot + 1, withinMs: 5000);

        node.Space.Free = 10_000_000;
        cluster.RunUntil(() => !node.Running!.Status.IsSpaceLow);
        cluster.Run(Tally.Add("a", 1));
        ulong later = cluster.Snapshot(node);
        cluster.RunUntil(() => node.Group()!.FirstIndex == later + 1, withinMs: 5000);
        using Backup next = cluster.OpenBackup(node);
        Assert.Contains("device of /data was low", Assert.Throws<StorageFailedException>(() => backup.ToBytes()).Message);
        Assert.True(node.Running!.RunningParts.Node.LogHolds.Any, "the end of the failed backup leaves the hold of the next");
    }

    [Fact]
    public void A_state_that_does_not_follow_from_its_log_is_not_saved()
    {
        TestCluster cluster = TestCluster.Formed(1, machines: TicketCalls.Machines<Tickets>());
        cluster.Issue("a");
        IStateMachine live = cluster.Leader.Running!.RunningParts.Groups.Find(TestCluster.Machine)!.Parts.Machine.Machine!.Machine;
        ((Tickets)live).Lose();

        Assert.Contains("isn't deterministic", Assert.Throws<AdministrationRefusedException>(() => cluster.Save()).Message);
    }

    private static string Refusal(BackupFile backup, RestorePoint point) =>
        Assert.Throws<InvalidSnapshotException>(() => point.Cut(backup)).Message;

    /// <summary>A backup of one block would stay in memory after its first read.</summary>
    private static TestCluster WithLongLog()
    {
        TestCluster cluster = TestCluster.Formed(1, machines: TicketCalls.Machines<Tickets>());
        cluster.Issue("the ticket");
        for (int i = 0; i < 40; i++)
            cluster.Issue(new string('x', 4000));
        return cluster;
    }

    /// <summary>Changes one byte after some reads.</summary>
    private sealed class ChangingStream(byte[] bytes, int reads, int place) : MemoryStream(bytes)
    {
        public bool HasChanged => reads < 0;

        public override int Read(Span<byte> buffer)
        {
            if (reads-- == 0)
            {
                long position = Position;
                Position = place;
                WriteByte(0);
                Position = position;
            }

            return base.Read(buffer);
        }
    }
}
