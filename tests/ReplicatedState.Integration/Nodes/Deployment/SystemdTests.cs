using System.Net.Sockets;
using System.Text;
using ReplicatedState.Integration.Packages;

namespace ReplicatedState.Integration.Nodes.Deployment;

[Collection(nameof(PackedFeed))]
public sealed class SystemdTests(PackedFeed feed, Images images) : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("unit-").FullName;
    private readonly int _httpPort = Ports.Take();

    [Fact]
    public async Task Systemd_has_no_objection_to_the_unit()
    {
        string unit = await UnitAsync(), path = $"{_directory}/shop.service";
        // The check requires that the program exists.
        await File.WriteAllTextAsync(path, unit.Replace("=/opt/shop/Shop", "=/bin/true", StringComparison.Ordinal));

        Assert.Contains("\nType=notify", unit, StringComparison.Ordinal);
        Assert.DoesNotContain("shop.service", await Programs.RunAsync("systemd-analyze", "verify", path), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("")]
    [InlineData("@")]
    public async Task A_node_reports_its_start_without_a_majority_and_then_its_stop(string prefix)
    {
        Programs.Require("kill");
        string path = $"{prefix}{_directory}/notify";
        using var systemd = new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
        systemd.Bind(new UnixDomainSocketEndPoint(path.Replace('@', '\0')));
        await using BankProcess node = await StartAsync(path);

        Assert.Equal("READY=1", await ReceiveAsync(systemd));
        using var http = new HttpClient();
        using HttpResponseMessage readiness = await http.GetAsync($"http://127.0.0.1:{_httpPort}/consensus/health/ready");
        Assert.Equal(503, (int)readiness.StatusCode);

        await Programs.RunAsync("kill", "-TERM", $"{node.Id}");
        Assert.Equal("STOPPING=1", await ReceiveAsync(systemd));
        await node.EndsWithAsync(0);
    }

    [Fact]
    public async Task A_node_that_cannot_notify_says_so()
    {
        await using BankProcess node = await StartAsync($"{_directory}/missing");

        await node.SaysAsync("READY=1 couldn't be sent to systemd");
    }

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    private static async Task<string> ReceiveAsync(Socket socket)
    {
        byte[] message = new byte[256];
        return Encoding.ASCII.GetString(message, 0, await socket.ReceiveAsync(message).WaitAsync(Eventually.Patience));
    }

    private async Task<string> UnitAsync() => await File.ReadAllTextAsync($"{await images.SourceAsync(feed)}/deploy/shop.service");

    /// <summary>Starts a node with the variables of the unit, but with the addresses and the directory of this test.</summary>
    private async Task<BankProcess> StartAsync(string socket) => BankProcess.StartProgram(
        Build.KeyValuePath,
        [],
        [
            .. (await UnitAsync()).Split('\n').Select(static line => line.Split('=', 3))
                .Where(static parts => parts[0] == "Environment").Select(static parts => (parts[1], parts[2])),
            ("CONSENSUS_PEERS", string.Join(',', Enumerable.Range(1, 3).Select(static i => $"n{i}=127.0.0.1:{Ports.Take()}"))),
            ("CONSENSUS_STORAGE_PATH", $"{_directory}/data"), ("CONSENSUS_HTTP_PORT", $"{_httpPort}"), ("NOTIFY_SOCKET", socket),
        ]);
}
