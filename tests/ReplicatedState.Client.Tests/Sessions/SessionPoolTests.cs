using Microsoft.Extensions.Time.Testing;
using ReplicatedState.Client.Sessions;

namespace ReplicatedState.Client.Tests.Sessions;

public sealed class SessionPoolTests
{
    private readonly FakeTimeProvider _time = new();
    private readonly List<ClientSession> _closing = [];
    private readonly SessionPool _pool;
    private ulong _opened;

    public SessionPoolTests() => _pool = new SessionPool(() => Task.FromResult(new ClientSession(++_opened)), CloseAsync, _time);

    private ulong[] Closed => [.. _closing.Select(session => session.Id)];

    [Fact]
    public async Task All_sessions_but_the_first_areClosed_after_each_burst()
    {
        for (int burst = 0; burst < 2; burst++)
        {
            (await FillAsync(sessions: 3)).ForEach(slot => _pool.Return(slot));
            _time.Advance(2 * SessionPool.TrimInterval);
        }

        Assert.Equal([2, 3, 4, 5], Closed);
        Assert.Equal(1UL, Assert.Single(_pool.TakeAll()).Id);
    }

    [Fact]
    public async Task A_session_stays_open_until_its_last_command_has_ended()
    {
        List<SessionSlot> slots = await FillAsync(sessions: 3);
        slots[..^1].ForEach(slot => _pool.Return(slot));

        _time.Advance(10 * SessionPool.TrimInterval);
        Assert.Equal([2], Closed);

        _pool.Return(slots[^1]);
        _time.Advance(SessionPool.TrimInterval);
        Assert.Equal([2, 3], Closed);
    }

    [Fact]
    public async Task Frequent_bursts_keep_their_sessions()
    {
        for (int burst = 0; burst < 5; burst++)
        {
            (await FillAsync(sessions: 2)).ForEach(slot => _pool.Return(slot));
            _time.Advance(SessionPool.TrimInterval);
        }

        Assert.Equal((2UL, 0), (_opened, _closing.Count));
    }

    [Fact]
    public async Task Sessions_of_a_cluster_that_the_client_has_left_are_notClosed()
    {
        (await FillAsync(sessions: 2)).ForEach(slot => _pool.Return(slot));

        _pool.Abandon();
        _time.Advance(2 * SessionPool.TrimInterval);

        Assert.Empty(Closed);
    }

    [Fact]
    public async Task A_session_that_is_beingClosed_is_abandoned_with_the_others()
    {
        (await FillAsync(sessions: 2)).ForEach(slot => _pool.Return(slot));
        _time.Advance(2 * SessionPool.TrimInterval);

        _pool.Abandon();

        Assert.True(Assert.Single(_closing).IsAbandoned);
    }

    /// <summary>An opening takes the lock of the cluster's pin, and a move to another cluster abandons the sessions under it.</summary>
    [Fact]
    public async Task A_session_is_not_used_if_another_thread_has_moved_the_client_during_its_opening()
    {
        SessionPool? pool = null;
        pool = new SessionPool(OpenAsync, CloseAsync, TimeProvider.System);

        SessionSlot slot = await pool.TakeAsync(CancellationToken.None);

        Assert.Equal(2UL, slot.Session!.Id);

        Task<ClientSession> OpenAsync()
        {
            if (++_opened > 1)
                return Task.FromResult(new ClientSession(_opened));
            var mover = new Thread(pool!.Abandon);
            mover.Start();
            Assert.True(mover.Join(TimeSpan.FromSeconds(30)));
            return Task.FromResult(new ClientSession(_opened));
        }
    }

    [Fact]
    public async Task Each_command_that_waits_for_a_failed_opening_gets_an_exception_of_its_own()
    {
        var opening = new TaskCompletionSource<ClientSession>();
        var pool = new SessionPool(() => opening.Task, CloseAsync, _time);
        Task[] commands = [.. Enumerable.Range(0, 3).Select(_ => pool.TakeAsync(CancellationToken.None).AsTask())];

        opening.SetException(new NotLeaderException("Node b leads.", "b", "b:1"));

        NotLeaderException[] errors =
            await Task.WhenAll(commands.Select(static taken => Assert.ThrowsAsync<NotLeaderException>(() => taken)));
        Assert.Distinct(errors, ReferenceEqualityComparer.Instance);
        Assert.All(errors, static error => Assert.Equal(("Node b leads.", "b:1"), (error.Message, error.LeaderAddress)));
    }

    /// <summary>The cluster never answers.</summary>
    private Task CloseAsync(ClientSession session)
    {
        _closing.Add(session);
        return new TaskCompletionSource().Task;
    }

    private async Task<List<SessionSlot>> FillAsync(int sessions)
    {
        List<SessionSlot> slots = [];
        while (slots.Count < sessions * ClientSession.Window)
            slots.Add(await _pool.TakeAsync(CancellationToken.None));
        return slots;
    }
}
