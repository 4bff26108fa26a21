using ReplicatedState.Testing;

namespace ReplicatedState.Runtime.Tests.Evolution;

/// <summary>A replica that replays an activation runs its migration again, so a released migration must not change.</summary>
public sealed class GoldenMigrationTests : IAsyncLifetime
{
    private readonly string _folder = Directory.CreateTempSubdirectory("golden-").FullName;

    public async ValueTask InitializeAsync()
    {
        var first = new GoldenFiles<First.Ledger>(_folder) { Writes = true };
        var second = new GoldenFiles<Second.Ledger>(_folder) { Writes = true };
        await first.KeepAsync("two words", (First.ILedgerClient ledger) => ledger.BookAsync("ada", 250).AsTask());
        await second.KeepAsync("notes", (Second.ILedgerClient ledger) => ledger.BookAsync("ada", 50, "tip").AsTask());
    }

    public ValueTask DisposeAsync()
    {
        Directory.Delete(_folder, recursive: true);
        return ValueTask.CompletedTask;
    }

    [Fact]
    public void An_unchanged_migration_passes_in_its_version_and_in_later_ones()
    {
        Assert.Equal(2, GoldenFiles.Of<Second.Ledger>(_folder).AssertUnderstood().Count);
        Assert.Equal(2, GoldenFiles.Of<Third.Ledger>(_folder).AssertUnderstood().Count);
    }

    [Fact]
    public void A_changed_migration_fails_the_check() => Assert.Contains(
        "the migration of v1/two words.golden to version 2 gives another state",
        Assert.Throws<GoldenFileException>(GoldenFiles.Of<RoundingLedger>(_folder).AssertUnderstood).Message,
        StringComparison.Ordinal);

    [Fact]
    public async Task A_migration_that_emits_another_event_fails_the_check()
    {
        string folder = Path.Combine(_folder, "reminders");
        await new GoldenFiles<Reminders>(folder) { Writes = true }.KeepAsync("set", (IRemindersClient one) => one.SetAsync().AsTask());
        var second = new GoldenFiles<MigratedReminders>(folder) { Writes = true };
        await second.KeepAsync("set", (IMigratedRemindersClient two) => two.SetAsync().AsTask());
        second.AssertUnderstood();

        MigratedReminders.Announced++;

        Assert.Contains("other events", Assert.Throws<GoldenFileException>(second.AssertUnderstood).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_repeated_idempotency_key_is_skipped_unless_the_file_of_an_earlier_release_has_it_twice(bool isOfThisRelease)
    {
        static async Task BookTwiceAsync(First.ILedgerClient ledger, int expected)
        {
            await ledger.BookAsync("ada", 1);
            Assert.Equal(expected, await ledger.BookAsync("ada", 1));
        }

        int total = isOfThisRelease ? 1 : 2;
        await new GoldenFiles<First.Ledger>(_folder) { Writes = true }.KeepAsync(
            "keys", (First.ILedgerClient ledger) => BookTwiceAsync(isOfThisRelease ? ledger.WithIdempotencyKey("k") : ledger, total));

        await new GoldenFiles<First.Ledger>(_folder) { Writes = false }.KeepAsync(
            "keys", (First.ILedgerClient ledger) => BookTwiceAsync(ledger.WithIdempotencyKey("k"), total));
    }

    [Fact]
    public void The_file_of_a_dropped_version_may_be_deleted()
    {
        Directory.Delete(Path.Combine(_folder, "v1"), recursive: true);

        Assert.Single(GoldenFiles.Of<Pruned.Ledger>(_folder).AssertUnderstood());
    }

    [Fact]
    public void A_file_that_an_editor_has_saved_keeps_its_migrations()
    {
        string path = Path.Combine(_folder, "v2", "notes.golden");
        File.WriteAllText(path, File.ReadAllText(path).ReplaceLineEndings("\r\n") + "\r\n", System.Text.Encoding.UTF8);

        A_changed_migration_fails_the_check();
    }

    [Fact]
    public async Task A_further_query_in_the_test_is_named_as_a_possible_cause()
    {
        var error = await Assert.ThrowsAsync<GoldenFileException>(() =>
            new GoldenFiles<First.Ledger>(_folder) { Writes = false }.KeepAsync("two words", async (First.ILedgerClient ledger) =>
            {
                await ledger.DescribeAsync();
                await ledger.BookAsync("ada", 250);
            }));

        Assert.Contains("its command 1 is now call 2. If the test has gained or lost a query", error.Message, StringComparison.Ordinal);
    }
}

/// <summary>Version 2 of the ledger, but its migration drops the cents.</summary>
[ReplicatedStateMachine("ledger", Version = 2)]
public sealed partial class RoundingLedger
{
    [State(Until = 2)] private readonly SortedDictionary<string, int> _cents = new(StringComparer.Ordinal);
    [State(Since = 2)] private readonly Dictionary<string, decimal> _amounts = [];
    [State(Since = 2)] private readonly List<string> _notes = [];

    [Command]
    public int Book(string account, int cents, CommandContext context, [Since(2)] string? note = null)
    {
        if (context.MachineVersion < 2)
            return _cents[account] = cents;
        _notes.Add(note!);
        return (int)((_amounts[account] = cents / 100m) * 100);
    }

    [Migrate(1, 2)]
    private void ToAmounts()
    {
        foreach ((string account, int cents) in _cents)
            _amounts.Add(account, cents / 100);
    }
}

/// <summary>Version 2 of the reminders, with a migration that a test can change.</summary>
[ReplicatedStateMachine("reminders", Version = 2)]
[Emits<int>(Name = "Set")]
public sealed partial class MigratedReminders
{
    [State] private int _set;

    public static int Announced { get; set; }

    [Command]
    public void Set(CommandContext context)
    {
        context.Schedule(TimeSpan.FromHours(1), MigratedRemindersCommands.Ring());
        context.Emit(++_set);
    }

    [Command]
    public void Ring() => _set--;

    [Migrate(1, 2)]
    [DeterministicSafe("the static value stands for a change of the source")]
    private void Announce(CommandContext context) => context.Emit(_set + Announced);
}
