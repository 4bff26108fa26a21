using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;
using ReplicatedState.Testing;

namespace ReplicatedState.Runtime.Tests.Recovery;

public sealed class BackupReplayTests : IDisposable
{
    private readonly TestCluster _cluster = TestCluster.Formed(1, machines: TicketCalls.Machines<Tickets>());
    private readonly string _file = Path.GetTempFileName();

    public void Dispose() => File.Delete(_file);

    [Fact]
    public void A_build_that_answers_the_same_passes()
    {
        Record("b");
        Assert.Equal(3, BackupReplay.Verify<NextTickets>(_file));
        Assert.Contains("is a folder", Assert.Throws<InvalidSnapshotException>(() => BackupReplay.Verify<Tally>(".")).Message);
        Assert.Contains("only: tickets", Assert.Throws<InvalidSnapshotException>(() => BackupReplay.Verify<Tally>(_file)).Message);
    }

    [Fact]
    public void A_backup_without_a_command_passes_no_build()
    {
        _cluster.Issue("a");
        _cluster.Snapshot(_cluster.Leader);
        File.WriteAllBytes(_file, _cluster.OpenBackup(_cluster.Leader).ToBytes());
        Assert.Contains("wasn't tried", Assert.Throws<InvalidSnapshotException>(() => BackupReplay.Verify<Tickets>(_file)).Message);
    }

    [Theory]
    [InlineData("differs", "\"another ticket\"", null)]
    [InlineData("rejected", "rejected as sold_out: None is left.", null)]
    [InlineData("throws", "throws System.InvalidOperationException", "a new bug")]
    [InlineData("halts", "halts.", "a missing library")]
    public void The_first_command_that_differs_is_named_with_its_arguments_and_both_answers(string owner, string answer, string? thrown)
    {
        TestCall first = Record(owner);

        ReplayDifferenceException found = Assert.Throws<ReplayDifferenceException>(() => BackupReplay.Verify<NextTickets>(_file));

        Assert.Equal((first.Index, thrown), (found.Index, found.InnerException?.Message));
        Assert.Contains($"Issue {{\"owner\":\"{owner}\"}}\n  recorded:   \"{first.Text()}\"\n  this build: {answer}", found.Message);
        Assert.Equal(3, BackupReplay.Verify<Tickets>(_file));
    }

    [Theory]
    [InlineData("forgotten", "although all answers are the same")]
    [InlineData("unmigrated", "the migration to version 2 threw System.FormatException")]
    public void A_bug_that_no_answer_shows_is_found(string owner, string message)
    {
        Record(owner);
        Assert.Contains(message, Assert.Throws<ReplayDifferenceException>(() => BackupReplay.Verify<NextTickets>(_file)).Message);
    }

    private TestCall Record(string owner)
    {
        _cluster.Issue("before the snapshot");
        _cluster.Snapshot(_cluster.Leader);
        _cluster.Issue("a");
        TestCall first = _cluster.Issue(owner);
        _cluster.Issue(owner);
        File.WriteAllBytes(_file, _cluster.OpenBackup(_cluster.Leader).ToBytes());
        return first;
    }
}
