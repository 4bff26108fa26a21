using Microsoft.Extensions.Time.Testing;
using ReplicatedState.Client.Sessions;

namespace ReplicatedState.Client.Tests.Sessions;

public sealed class SessionPoolTests
{
    private readonly FakeTimeProvider _time = new();
    private readonly List<ulong> _closed = [];
    private readonly SessionPool _pool;
    private ulong _opened;

    public SessionPoolTests() => _pool = new SessionPool(() => Task.FromResult(++_opened), (id, _) => _closed.Add(id), _time);

    [Fact]
    public async Task All_sessions_but_the_first_are_closed_after_each_burst()
    {
        for (int burst = 0; burst < 2; burst++)
        {
            (await FillAsync(sessions: 3)).ForEach(slot => _pool.Return(slot));
            _time.Advance(2 * SessionPool.TrimInterval);
        }

        Assert.Equal([2, 3, 4, 5], _closed);
        Assert.Equal([1], _pool.TakeAll());
    }

    [Fact]
    public async Task A_session_stays_open_until_its_last_command_has_ended()
    {
        List<SessionSlot> slots = await FillAsync(sessions: 3);
        slots[..^1].ForEach(slot => _pool.Return(slot));

        _time.Advance(10 * SessionPool.TrimInterval);
        Assert.Equal([2], _closed);

        _pool.Return(slots[^1]);
        _time.Advance(SessionPool.TrimInterval);
        Assert.Equal([2, 3], _closed);
    }

    [Fact]
    public async Task Frequent_bursts_keep_their_sessions()
    {
        for (int burst = 0; burst < 5; burst++)
        {
            (await FillAsync(sessions: 2)).ForEach(slot => _pool.Return(slot));
            _time.Advance(SessionPool.TrimInterval);
        }

        Assert.Equal((2UL, 0), (_opened, _closed.Count));
    }

    [Fact]
    public async Task Sessions_of_a_cluster_that_the_client_has_left_are_not_closed()
    {
        (await FillAsync(sessions: 2)).ForEach(slot => _pool.Return(slot));

        _pool.Abandon();
        _time.Advance(2 * SessionPool.TrimInterval);

        Assert.Empty(_closed);
    }

    /// <summary>An opening takes the lock of the cluster's pin, and a move to another cluster abandons the sessions under it.</summary>
    [Fact]
    public async Task Sessions_can_be_abandoned_while_another_thread_begins_to_open_one()
    {
        SessionPool? pool = null;
        pool = new SessionPool(OpenAsync, static (_, _) => { }, TimeProvider.System);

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

    private async Task<List<SessionSlot>> FillAsync(int sessions)
    {
        List<SessionSlot> slots = [];
        while (slots.Count < sessions * ClientSession.Window)
            slots.Add(await _pool.TakeAsync(CancellationToken.None));
        return slots;
    }
}
