using System.Net;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;
using ReplicatedState.AspNetCore.Configuration;
using ReplicatedState.AspNetCore.Security;
using ReplicatedState.AspNetCore.Tests.Observability;
using ReplicatedState.Integration;

namespace ReplicatedState.AspNetCore.Tests.Security;

public sealed class CertificateExpiryTests : IDisposable
{
    private readonly TestAuthority _authority = new();
    private readonly RecordedWarnings _log = new();

    [Fact]
    public async Task A_certificate_that_expires_within_30_days_is_reported_once_a_day()
    {
        var time = new WatchedClock(DateTimeOffset.UtcNow.AddHours(12));
        using CertificateWatch watch = await StartAsync(SecurityWith(daysValid: 40), time);

        for (int day = 1; day <= 12; day++)
            await time.PassAsync(TimeSpan.FromDays(1));

        Assert.Equal(3, _log.Messages.Count);
        Assert.Contains("The certificate 'CN=n1' (security.cert_file) expires in 29 days.", _log.Messages.First());
    }

    [Fact]
    public async Task An_expiry_between_two_daily_checks_is_reported_at_once()
    {
        NodeSecurity security = SecurityWith(daysValid: 40);
        var time = new WatchedClock(security.Expiries().First().At.AddHours(-2));
        using CertificateWatch watch = await StartAsync(security, time);

        await time.PassAsync(TimeSpan.FromSeconds((2 * 3600) + 1));

        Assert.Equal(2, _log.Messages.Count);
        Assert.Contains("'CN=n1' (security.cert_file) has expired, so others refuse new connections", _log.Messages.Last());
    }

    [Theory]
    [InlineData("n2", 90, "The changed certificate files can't be used")]
    [InlineData("n1", 5, "(security.cert_file) expires in")]
    public async Task Changed_files_are_judged_without_a_new_connection(string name, int daysValid, string warning)
    {
        var time = new WatchedClock(DateTimeOffset.UtcNow);
        using CertificateWatch watch = await StartAsync(SecurityWith(daysValid: 40), time);

        _authority.Issue("node.pem", [name], daysValid);

        await Eventually.HoldsAsync("the warning", () =>
        {
            time.Advance(TimeSpan.FromSeconds(10));
            return Task.FromResult(_log.Messages.Any(line => line.Contains(warning)));
        }, static () => "");
        Assert.InRange(time.GetUtcNow() - time.Start, TimeSpan.Zero, TimeSpan.FromHours(23));
    }

    [Fact]
    public void An_expired_authority_is_not_said_to_lock_the_node_out()
    {
        CertificateExpiry authority = SecurityWith(daysValid: 40).Expiries().Last();

        Assert.EndsWith("this node refuses the certificates that it issued. Renew it, or remove it if none is in use.", authority.Sentence);
    }

    [Theory]
    [InlineData(1, 1, 1, null)]
    [InlineData(-1, 1, 1, "node")]
    [InlineData(1, -1, 1, null)]
    [InlineData(1, -1, -1, "old")]
    public void An_expired_authority_counts_for_the_health_only_without_a_valid_one(int node, int old, int next, string? harmful)
    {
        DateTimeOffset now = DateTimeOffset.UnixEpoch;
        CertificateExpiry[] all =
        [
            new("security.cert_file", "node", now.AddDays(node)),
            new("security.ca_file", "old", now.AddDays(old)),
            new("security.ca_file", "next", now.AddDays(next)),
        ];

        Assert.Equal(harmful, CertificateExpiry.Harmful(all, now)?.Subject);
    }

    [Fact]
    public async Task A_node_with_an_expired_certificate_stays_ready_and_is_degraded_until_the_file_is_renewed()
    {
        await using var node = new ObservedNode("n1");
        (node.Keys["security.enable_tls"], node.Keys["security.ca_file"]) = ("true", _authority.CaFile);
        node.Keys["security.cert_file"] = _authority.Issue("node.pem", ["n1"], daysValid: -1);
        await node.StartAsync();
        await node.ReadyAsync();

        (HttpStatusCode status, string ready) = await node.GetAsync("health/ready");
        Assert.Equal((HttpStatusCode.OK, true), (status, ready.Contains("(security.cert_file) has expired")));
        ConsensusHealth health = node.Consensus.GetHealthStatus();
        Assert.Equal(("degraded", false), (health.Status, health.Checks["transport"]));

        _authority.Issue("node.pem", ["n1"]);
        await node.HoldsAsync("the renewal", () => Task.FromResult(node.Consensus.GetHealthStatus().Status == "healthy"));
    }

    public void Dispose()
    {
        _authority.Dispose();
        _log.Dispose();
    }

    private NodeSecurity SecurityWith(int daysValid)
    {
        var options = new ConsensusOptions { NodeId = "n1" };
        options.Security.EnableMtls = true;
        options.Security.CertFile = _authority.Issue("node.pem", ["n1"], daysValid);
        options.Security.CaFile = _authority.CaFile;
        return new NodeSecurity(
            new NodeConfiguration(options, NodeAddresses.Of(options), []),
            new LiveOptions(new ConfigurationManager(), []),
            _log.CreateLogger<NodeSecurity>());
    }

    private async Task<CertificateWatch> StartAsync(NodeSecurity security, WatchedClock time)
    {
        var watch = new CertificateWatch(security, time, _log.CreateLogger<CertificateWatch>());
        await watch.StartAsync(CancellationToken.None);
        await time.TimerAsync(number: 1);
        return watch;
    }

    /// <summary>The watch sets one timer after each check.</summary>
    private sealed class WatchedClock(DateTimeOffset start) : FakeTimeProvider(start)
    {
        private int _timers;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            ITimer timer = base.CreateTimer(callback, state, dueTime, period);
            if (period == Timeout.InfiniteTimeSpan)
                Interlocked.Increment(ref _timers);
            return timer;
        }

        public Task PassAsync(TimeSpan time)
        {
            int next = Volatile.Read(ref _timers) + 1;
            Advance(time);
            return TimerAsync(next);
        }

        public Task TimerAsync(int number) =>
            Eventually.HoldsAsync("a check", () => Task.FromResult(Volatile.Read(ref _timers) >= number), static () => "");
    }
}
