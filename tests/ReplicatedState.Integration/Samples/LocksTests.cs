using LocksSample;

namespace ReplicatedState.Integration.Samples;

public sealed class LocksTests
{
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);
    private readonly InMemoryLocksClient _locks = new();

    [Fact]
    public async Task A_lock_has_one_owner_until_its_renewed_lease_ends()
    {
        Lease lease = await _locks.AcquireAsync("a", "ada", Minute);
        Assert.Equal(lease.Token, (await _locks.RenewAsync("a", lease.Token, 2 * Minute)).Token);
        _locks.Advance(1.5 * Minute);
        await RejectedAsync("held", _locks.AcquireAsync("a", "bob", Minute));
        _locks.Advance(0.5 * Minute);
        Assert.Null(await _locks.FindAsync("a"));
    }

    [Fact]
    public async Task A_former_owner_can_neither_renew_nor_release_nor_overwrite()
    {
        Lease ada = await _locks.AcquireAsync("a", "ada", Minute);
        _locks.Advance(Minute);
        Lease bob = await _locks.AcquireAsync("a", "bob", Minute);
        await RejectedAsync("lost", _locks.RenewAsync("a", ada.Token, Minute));
        Assert.False(await _locks.ReleaseAsync("a", ada.Token));
        Assert.Equal(bob, await _locks.FindAsync("a"));

        var report = new FencedReport();
        Assert.True(report.TryWrite(bob.Token, "first") && report.TryWrite(bob.Token, "second"));
        Assert.False(report.TryWrite(ada.Token, "late"));
        Assert.Equal("second", report.Text);
    }

    [Fact]
    public async Task A_lease_still_ends_after_a_rejected_renewal()
    {
        Lease lease = await _locks.AcquireAsync("a", "ada", Minute);
        await RejectedAsync("invalid_duration", _locks.RenewAsync("a", lease.Token, TimeSpan.Zero));
        _locks.Advance(Minute);
        Assert.Null(await _locks.FindAsync("a"));
    }

    [Fact]
    public async Task A_lease_is_renewed_although_no_further_lock_can_be_taken()
    {
        Lease lease = await _locks.AcquireAsync("a", "ada", Minute);
        await RejectedAsync("invalid_name", _locks.AcquireAsync(new string('a', Locks.NameLengthMax + 1), "bob", Minute));
        await RejectedAsync("invalid_name", _locks.AcquireAsync("b", new string('b', Locks.NameLengthMax + 1), Minute));
        for (int i = 1; i < Locks.LocksMax; i++)
            await _locks.AcquireAsync($"{i}".PadRight(Locks.NameLengthMax, '鍵'), "bob", Minute);

        await RejectedAsync("too_many_locks", _locks.AcquireAsync("b", "bob", Minute));
        Assert.Equal(lease.Token, (await _locks.RenewAsync("a", lease.Token, Minute)).Token);
    }

    private static async Task RejectedAsync(string code, ValueTask<Lease> call) =>
        Assert.Equal(code, (await Assert.ThrowsAsync<CommandRejectedException>(call.AsTask)).RejectionCode);
}
