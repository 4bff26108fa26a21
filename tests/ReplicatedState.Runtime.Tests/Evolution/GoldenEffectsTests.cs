using System.Globalization;
using ReplicatedState.Testing;

namespace ReplicatedState.Runtime.Tests.Evolution;

/// <summary>Replicas compare events and timers too, so a golden file must notice a change of them.</summary>
public sealed class GoldenEffectsTests
{
    private static string Folder => Path.Combine(Path.GetDirectoryName(SourcePath())!, "GoldenReminders");

    [Fact]
    public async Task Unchanged_events_and_timers_pass()
    {
        await GoldenFiles.Of<Reminders>(Folder).KeepAsync("set", (IRemindersClient reminders) => reminders.SetAsync().AsTask());
        Assert.Single(GoldenFiles.Of<Reminders>(Folder).AssertUnderstood());
    }

    [Fact]
    public void A_changed_timer_fails_the_check() => AssertFails(GoldenFiles.Of<LaterReminders>(Folder).AssertUnderstood);

    [Fact]
    public void A_changed_event_fails_the_check() => AssertFails(GoldenFiles.Of<LouderReminders>(Folder).AssertUnderstood);

    [Fact]
    public async Task A_changed_command_of_a_timer_that_is_due_after_the_last_call_fails_the_check()
    {
        string folder = Directory.CreateTempSubdirectory("golden-").FullName;
        try
        {
            await new GoldenFiles<Reminders>(folder) { Writes = true }.KeepAsync("set", (IRemindersClient r) => r.SetAsync().AsTask());
            var changed = new GoldenFiles<ResettingReminders>(folder) { Writes = false };

            Assert.Single(GoldenFiles.Of<Reminders>(folder).AssertUnderstood());
            Assert.Contains("leave have other effects", Assert.Throws<GoldenFileException>(changed.AssertUnderstood).Message);
            Assert.Contains("leave have other effects", (await Assert.ThrowsAsync<GoldenFileException>(() =>
                changed.KeepAsync("set", (IResettingRemindersClient r) => r.SetAsync().AsTask()))).Message);
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    [Fact]
    public async Task Files_are_checked_in_the_culture_of_a_node()
    {
        var foreign = (CultureInfo)CultureInfo.InvariantCulture.Clone();
        foreign.NumberFormat.NumberDecimalSeparator = ",";
        CultureInfo.CurrentCulture = foreign;
        var files = GoldenFiles.Of<Prices>(Path.Combine(Folder, "../GoldenPrices"));

        await files.KeepAsync("label", (IPricesClient prices) => prices.LabelAsync(1.5).AsTask());

        Assert.Single(files.AssertUnderstood());
    }

    private static void AssertFails(Func<object> check) =>
        Assert.Contains("other events or set other timers", Assert.Throws<GoldenFileException>(check).Message, StringComparison.Ordinal);

    private static string SourcePath([System.Runtime.CompilerServices.CallerFilePath] string self = "") => self;
}

[ReplicatedStateMachine("reminders")]
[Emits<int>(Name = "Set")]
public sealed partial class Reminders
{
    [State] private int _set;

    [Command]
    public void Set(CommandContext context)
    {
        context.Schedule(TimeSpan.FromHours(1), RemindersCommands.Ring());
        context.Emit(++_set);
    }

    [Command]
    public void Ring() => _set--;
}

[ReplicatedStateMachine("reminders")]
[Emits<int>(Name = "Set")]
public sealed partial class LaterReminders
{
    [State] private int _set;

    [Command]
    public void Set(CommandContext context)
    {
        context.Schedule(TimeSpan.FromHours(2), LaterRemindersCommands.Ring());
        context.Emit(++_set);
    }

    [Command]
    public void Ring() => _set--;
}

[ReplicatedStateMachine("reminders")]
[Emits<int>(Name = "Set")]
public sealed partial class LouderReminders
{
    [State] private int _set;

    [Command]
    public void Set(CommandContext context)
    {
        context.Schedule(TimeSpan.FromHours(1), LouderRemindersCommands.Ring());
        context.Emit(++_set * 10);
    }

    [Command]
    public void Ring() => _set--;
}

[ReplicatedStateMachine("reminders")]
[Emits<int>(Name = "Set")]
public sealed partial class ResettingReminders
{
    [State] private int _set;

    [Command]
    public void Set(CommandContext context)
    {
        context.Schedule(TimeSpan.FromHours(1), ResettingRemindersCommands.Ring());
        context.Emit(++_set);
    }

    [Command]
    public void Ring() => _set = -1;
}

[ReplicatedStateMachine("prices")]
public sealed partial class Prices
{
    [State] private string _label = "";

    [Command]
    [DeterministicSafe("whoever executes it sees to the culture, which is what the test is about")]
    public string Label(double price) => _label = $"{price}";
}
