using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.Time.Testing;
using ReplicatedState.AspNetCore.Endpoints;
using ReplicatedState.Transport.Peers;

namespace ReplicatedState.AspNetCore.Tests.Endpoints;

public sealed class ConnectionLimitTests
{
    private readonly List<Visit> _visits = [];
    private readonly FakeTimeProvider _time = new();

    [Fact]
    public void Members_can_connect_at_the_limit_of_client_connections()
    {
        var limit = new ConnectionLimit(max: 20, peers: 2, _time);
        Assert.Equal(16, Enumerable.Range(0, 100).Count(_ => Connect(limit).Guest.TryServeClient()));

        for (int i = 0; i < 50; i++)
            Connect(limit).Guest.ServeMember();

        Assert.DoesNotContain(_visits.TakeLast(50), static visit => visit.IsAborted);
    }

    [Fact]
    public async Task Clients_that_claim_to_be_those_of_members_get_two_more_places_for_each_peer()
    {
        var limit = new ConnectionLimit(max: 20, peers: 2, _time);
        Visit own = Connect(limit);
        Assert.True(own.Guest.TryServeClient(claimsMember: true));
        Assert.Equal(16, Enumerable.Range(0, 100).Count(_ => Connect(limit).Guest.TryServeClient()));

        Assert.Equal(3, Enumerable.Range(0, 100).Count(_ => Connect(limit).Guest.TryServeClient(claimsMember: true)));
        await own.LeaveAsync();

        Assert.False(Connect(limit).Guest.TryServeClient());
        Assert.True(Connect(limit).Guest.TryServeClient(claimsMember: true));
    }

    [Fact]
    public void Clients_of_members_that_joined_later_use_the_places_of_other_clients()
    {
        var limit = new ConnectionLimit(max: 20, peers: 2, _time);

        Assert.Equal(20, Enumerable.Range(0, 100).Count(_ => Connect(limit).Guest.TryServeClient(claimsMember: true)));
    }

    [Fact]
    public void Members_can_connect_at_the_limit_of_silent_connections()
    {
        var limit = new ConnectionLimit(max: 20, peers: 2, _time);
        for (int i = 0; i < 100; i++)
            Connect(limit);
        Assert.Equal(20, _visits.Count(static visit => !visit.IsAborted));

        Visit member = Connect(limit);
        member.Guest.ServeMember();
        for (int i = 0; i < 100; i++)
            Connect(limit);

        Assert.False(member.IsAborted);
        Assert.Equal(21, _visits.Count(static visit => !visit.IsAborted));
    }

    [Fact]
    public void Refused_clients_do_not_push_out_a_member_during_its_handshake()
    {
        var limit = new ConnectionLimit(max: 20, peers: 2, _time);
        Visit member = Connect(limit);

        for (int i = 0; i < 100; i++)
            Connect(limit).Guest.TryServeClient();

        Assert.False(member.IsAborted);
        Assert.Equal(20, _visits.Count(static visit => !visit.IsAborted));
    }

    [Fact]
    public void A_burst_whose_handshakes_outlast_the_room_for_them_still_fills_all_places_of_clients()
    {
        const int ArrivalsPerHandshake = 50;
        var limit = new ConnectionLimit(max: 20, peers: 2, _time);
        int served = 0;
        for (int i = 0; i < 1000; i++)
        {
            Connect(limit);
            if (i >= ArrivalsPerHandshake && _visits[i - ArrivalsPerHandshake].Guest.TryServeClient())
                served++;
        }

        Assert.Equal(16, served);
    }

    [Fact]
    public void Connections_that_stay_silent_are_closed_before_newer_ones()
    {
        var limit = new ConnectionLimit(max: 20, peers: 2, _time);
        Visit[] silent = [.. Enumerable.Range(0, 20).Select(_ => Connect(limit))];
        _time.Advance(TimeSpan.FromSeconds(5));

        for (int i = 0; i < 20; i++)
            Connect(limit);

        Assert.Equal(silent, _visits.Where(static visit => visit.IsAborted));
    }

    [Fact]
    public void The_port_is_crowded_when_not_all_connections_could_become_clients()
    {
        var limit = new ConnectionLimit(max: 20, peers: 2, _time);
        Connect(limit).Guest.ServeMember();
        for (int i = 0; i < 15; i++)
            Connect(limit).Guest.TryServeClient();

        Assert.Equal((false, true), (Connect(limit).Guest.IsCrowded, Connect(limit).Guest.IsCrowded));
    }

    [Fact]
    public async Task A_client_that_disconnects_frees_its_connection()
    {
        var limit = new ConnectionLimit(max: 1, peers: 0, _time);
        Visit first = Connect(limit);
        Assert.True(first.Guest.TryServeClient());
        Assert.True(Connect(limit).IsAborted);

        await first.LeaveAsync();

        Visit next = Connect(limit);
        Assert.True(next.Guest.TryServeClient());
        Assert.True(next.Guest.TryServeClient());
        Assert.False(next.IsAborted);
    }

    private Visit Connect(ConnectionLimit limit)
    {
        var visit = new Visit();
        _visits.Add(visit);
        visit.Served = limit.Guard(_ => visit.Left)(visit);
        return visit;
    }

    private sealed class Visit : DefaultConnectionContext
    {
        private readonly TaskCompletionSource _left = new();

        public Task Left => _left.Task;

        public Task Served { get; set; } = Task.CompletedTask;

        public bool IsAborted { get; private set; }

        public IPeerPortConnection Guest => Features.Get<IPeerPortConnection>()!;

        public Task LeaveAsync()
        {
            _left.SetResult();
            return Served;
        }

        public override void Abort(ConnectionAbortedException abortReason) => IsAborted = true;
    }
}
