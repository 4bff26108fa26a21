using ReplicatedState.Client.Sessions;

namespace ReplicatedState.Client.Tests.Sessions;

public sealed class SessionPoolTests
{
    /// <summary>An opening takes the lock of the cluster's pin, and a move to another cluster abandons the sessions under it.</summary>
    [Fact]
    public async Task Sessions_can_be_abandoned_while_another_thread_begins_to_open_one()
    {
        SessionPool? pool = null;
        pool = new SessionPool(OpenAsync, static _ => { });

        SessionSlot slot = await pool.TakeAsync(CancellationToken.None);

        Assert.Equal(7UL, slot.Session!.Id);

        Task<ulong> OpenAsync()
        {
            var mover = new Thread(pool!.Abandon);
            mover.Start();
            Assert.True(mover.Join(TimeSpan.FromSeconds(30)));
            return Task.FromResult(7UL);
        }
    }
}
