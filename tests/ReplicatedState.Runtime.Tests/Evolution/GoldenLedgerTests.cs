using System.Runtime.CompilerServices;
using ReplicatedState.Testing;

namespace ReplicatedState.Runtime.Tests.Evolution;

/// <summary>Golden files of every version of the ledger, which the newest version must read.</summary>
public sealed class GoldenLedgerTests
{
    [Fact]
    public Task The_first_version_matches_its_golden_file() =>
        GoldenFiles.Of<First.Ledger>(Folder()).KeepAsync("bookings", async (First.ILedgerClient ledger) =>
        {
            await ledger.BookAsync("gone", 1);
            await ledger.ClearAsync();
            await ledger.BookAsync("ada", 250);
            await ledger.BookAsync("bob", -5);
        });

    [Fact]
    public Task The_second_version_matches_its_golden_file() =>
        GoldenFiles.Of<Second.Ledger>(Folder()).KeepAsync("bookings", async (Second.ILedgerClient ledger) =>
        {
            await ledger.BookAsync("ada", 250);
            await ledger.BookAsync("ada", 50, "tip");
        });

    [Fact]
    public Task The_third_version_matches_its_golden_file() =>
        GoldenFiles.Of<Third.Ledger>(Folder()).KeepAsync("bookings", async (Third.ILedgerClient ledger) =>
            await ledger.BookAsync("ada", 50, "tip", 3));

    [Fact]
    public void The_newest_version_reads_the_golden_files_of_all_versions() =>
        Assert.Equal(3, GoldenFiles.Of<Third.Ledger>(Folder()).AssertUnderstood().Count);

    [Fact]
    public void A_file_of_a_dropped_version_fails_the_check()
    {
        Assert.Single(GoldenFiles.Of<Pruned.Ledger>(Path.Combine(Folder(), "v2")).AssertUnderstood());
        var error = Assert.Throws<GoldenFileException>(() => GoldenFiles.Of<Pruned.Ledger>(Folder()).AssertUnderstood());
        Assert.Contains("it is of version 1, and this build's OldestVersion is 2", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_lost_state_member_fails_the_check()
    {
        var error =
            Assert.Throws<GoldenFileException>(() => GoldenFiles.Of<Careless.Ledger>(Path.Combine(Folder(), "v1")).AssertUnderstood());
        Assert.Contains("bookings.golden", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_changed_encoding_of_a_call_fails_the_check()
    {
        // On a copy, because a rewrite would change the golden file.
        string copy = Directory.CreateTempSubdirectory("golden-").FullName;
        Directory.CreateDirectory(Path.Combine(copy, "v1"));
        File.Copy(Path.Combine(Folder(), "v1", "bookings.golden"), Path.Combine(copy, "v1", "bookings.golden"));
        var error = await Assert.ThrowsAsync<GoldenFileException>(() =>
            GoldenFiles.Of<First.Ledger>(copy).KeepAsync("bookings", async (First.ILedgerClient ledger) =>
                await ledger.BookAsync("gone", 2)));
        Assert.Contains("its command 1 is", error.Message, StringComparison.Ordinal);
        Directory.Delete(copy, recursive: true);
    }

    [Fact]
    public void Missing_golden_files_fail_the_check() =>
        Assert.Throws<GoldenFileException>(() => GoldenFiles.Of<First.Ledger>(Path.Combine(Folder(), "nowhere")).AssertUnderstood());

    private static string Folder([CallerFilePath] string self = "") => Path.Combine(Path.GetDirectoryName(self)!, "Golden");
}
