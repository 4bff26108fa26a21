using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using ReplicatedState.AspNetCore;
using ReplicatedState.AspNetCore.Tests.Security;

namespace ReplicatedState.Integration.Nodes;

/// <summary>The tool on its own, and against one node in this process, which has two machines and no protection.</summary>
public sealed class RsctlSingleNodeTests : IDisposable
{
    private const string South = "süd & west";
    private readonly string _directory = Directory.CreateTempSubdirectory("rsctl-").FullName;
    private readonly int _port = Ports.Take();

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public async Task All_machines_are_restored_and_then_upgraded()
    {
        string backup = Path.Combine(_directory, "backup");
        await using (WebApplication first = await StartAsync<FirstMeter>("first"))
        {
            await Task.WhenAll(Enumerable.Range(0, 1100).Select(_ => AddAsync(first, "north", 1)));
            await AddAsync(first, South, 7);
            foreach (string locale in (string[])["C.UTF-8", "en_US.ISO-8859-1"])
            {
                JsonNode status = await Rsctl
                    .RunWithAsync([("LC_ALL", locale)], "status", "-o", "json", "--endpoint", $"http://127.0.0.1:{_port}").JsonAsync();
                Assert.Equal(["system", "north", South], status["groups"].Each("name"));
            }

            string pages = await RunAsync("log", "dump", "-g", "north", "--from", "5", "--limit", "1050", "-o", "JSON").SucceedsAsync();
            Assert.Equal(Enumerable.Range(5, 1050), pages.Trim().Split('\n').Select(static line => (int)JsonNode.Parse(line)!["index"]!));
            string link = File.CreateSymbolicLink(Path.Combine(_directory, "latest"), backup).FullName;
            await RunAsync("snapshot", "save", link).SucceedsAsync();
        }

        Assert.Matches($"{South} +meter +1 ", await RunAsync("snapshot", "inspect", backup).SucceedsAsync());
        await RunAsync("snapshot", "restore", backup, "--data", Path.Combine(_directory, "first")).FailsAsync(1, "isn't empty");
        await RunAsync("snapshot", "restore", backup, "--data", Path.Combine(_directory, "second"), "--store", "ZoneTree")
            .SucceedsAsync();
        await File.AppendAllTextAsync(backup, "\n");
        await RunAsync("snapshot", "verify", backup).FailsAsync(1, "is damaged");

        await using WebApplication second = await StartAsync<SecondMeter>("second");
        string table = "";
        await Eventually.HoldsAsync(
            "the records to have the new binary",
            async () => (table = await RunAsync("upgrade", "status").SucceedsAsync()).Contains("node-1=2", StringComparison.Ordinal),
            () => table);
        Assert.Matches("version +north +1 +2 ", table);
        await RunAsync("upgrade", "activate").FailsAsync(4, $"version 2 of 'north' and version 2 of '{South}'");
        await RunAsync("upgrade", "activate", "--level", "30", "--yes").FailsAsync(1, "level 30 can't be put into effect");
        await RunAsync("upgrade", "activate", "-g", "north", "--machine-version", "3", "--yes").FailsAsync(1, "3 can't be activated");
        await RunAsync("upgrade", "activate", "--level", "6", "-g", "north", "--machine-version", "3", "--yes")
            .FailsAsync(1, "Nothing was changed: not all members have version 3 of 'north'");
        await RunAsync("upgrade", "activate", "-g", South, "--yes").SucceedsAsync();
        Assert.Equal((1100, 7000), (await AddAsync(second, "north", 0), await AddAsync(second, South, 0)));
        Assert.Matches($"{South} +meter +1-2 ", await RunAsync("backup", "create", Path.Combine(_directory, "later")).SucceedsAsync());
    }

    [Theory]
    [InlineData(5, "can't be reached", "status")]
    [InlineData(2, "is no endpoint", "status", "-e", "127.0.0.1:port")]
    [InlineData(2, "--output is 'yaml', and must be one of: table, json", "status", "-o", "yaml")]
    [InlineData(2, "write 5s", "status", "--timeout", "5")]
    [InlineData(2, "(--ca-file) can't be used: the file doesn't exist", "status", "--ca-file", "missing.pem")]
    [InlineData(2, "write host:port", "member", "add", "n4", "127.0.0.1")]
    [InlineData(2, "must be a whole number of 1 or more", "log", "dump", "--limit", "all")]
    public Task A_mistake_is_named(int exitCode, string cause, params string[] arguments) =>
        RunAsync(arguments).FailsAsync(exitCode, cause);

    [Theory]
    [InlineData(5, "status")]
    [InlineData(2, "status", "--unknown")]
    public async Task The_exit_code_stays_when_messages_cannot_be_written(int exitCode, params string[] arguments)
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "/dev/full is Linux's");
        Rsctl.Result result = await Rsctl.RunInShellAsync("exec \"$@\" 2>/dev/full", [.. arguments, "-e", $"127.0.0.1:{_port}"]);
        Assert.Equal(exitCode, result.ExitCode);
    }

    [Fact]
    public async Task A_snapshot_is_verified_without_the_right_to_write_it()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "setpriv is Linux's");
        await using (WebApplication node = await StartAsync<FirstMeter>("first"))
            await RunAsync("snapshot", "take", "-g", "system").SucceedsAsync();
        string snapshot = Directory.GetFiles(Path.Combine(_directory, "first", "snap", "0"), "*.snap")[0];
        File.SetAttributes(snapshot, FileAttributes.ReadOnly);

        string asUser = Environment.IsPrivilegedProcess ? "setpriv --bounding-set -dac_override --inh-caps -dac_override " : "";
        string report = await Rsctl.RunInShellAsync($"exec {asUser}\"$@\"", "snapshot", "verify", snapshot).SucceedsAsync();
        Assert.Contains("is intact", report, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_help_lists_the_verbs()
    {
        string help = await RunAsync("--help").SucceedsAsync();
        foreach (string verb in (string[])["status", "member", "leader", "node", "snapshot", "upgrade", "check", "log", "debug", "recover"])
            Assert.Contains($"\n  {verb} ", help, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("1h", true)]
    [InlineData("100ns", false)]
    public async Task A_disk_is_judged_by_the_limit_and_left_as_it_was(string limit, bool isFast)
    {
        Rsctl.Result result =
            await RunAsync("check", "disk", "--data", _directory, "--duration", "10ms", "--max-sync", limit, "-o", "json");
        JsonNode report = JsonNode.Parse(result.Output)!;
        Assert.Equal((isFast, isFast && (bool)report["space_passed"]! ? 0 : 1), ((bool)report["sync_passed"]!, result.ExitCode));
        Assert.Empty(Directory.GetFileSystemEntries(_directory));
    }

    private static async Task<long> AddAsync(WebApplication node, string machine, long amount) =>
        (await node.Services.GetRequiredService<IConsensusService>().ForGroup(machine)
            .ApplyAsync("Add", new JsonObject { ["amount"] = amount })).Result.GetInt64();

    [Fact]
    public async Task The_address_of_a_trusted_certificates_issuer_is_not_fetched()
    {
        using var downloads = new TcpListener(IPAddress.Loopback, 0);
        using var node = new TcpListener(IPAddress.Loopback, 0);
        downloads.Start();
        node.Start();
        using var authority = new TestAuthority { Url = $"http://{downloads.LocalEndpoint}/ca.cer" };
        using X509Certificate2 certificate = X509Certificate2.CreateFromPemFile(authority.Issue("n1.pem", ["n1"]));

        Task<Rsctl.Result> run = Rsctl.RunWithAsync([], "status", "-e", $"https://{node.LocalEndpoint}", "--ca-file", authority.CaFile);
        using (TcpClient connection = await node.AcceptTcpClientAsync().WaitAsync(Eventually.Patience))
        {
            node.Stop();
            await using var tls = new SslStream(connection.GetStream());
            await tls.AuthenticateAsServerAsync(new SslServerAuthenticationOptions
            {
                ServerCertificateContext = SslStreamCertificateContext.Create(certificate, null, offline: true),
            });
            Assert.StartsWith("GET ", await new StreamReader(tls).ReadLineAsync(), StringComparison.Ordinal);
        }

        await run;
        Assert.False(downloads.Pending());
    }

    private Task<Rsctl.Result> RunAsync(params string[] arguments) =>
        Rsctl.RunWithAsync([("RSCTL_ENDPOINT", $"127.0.0.1:{_port}/ops/")], arguments);

    private async Task<WebApplication> StartAsync<TMachine>(string data)
        where TMachine : class, IReplicatedStateMachine<TMachine>
    {
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.AddReplicatedState(consensus =>
        {
            (consensus.BindPort, consensus.HttpPort, consensus.UpgradeAutoActivate) = (Ports.Take(), _port, false);
            (consensus.Storage.Path, consensus.Storage.LowSpace) = (Path.Combine(_directory, data), 0);
        }).AddStateMachine<TMachine>("north").AddStateMachine<TMachine>(South);
        WebApplication app = builder.Build();
        app.MapReplicatedState();
        app.MapReplicatedState("/ops");
        await app.StartAsync();
        await Eventually.HoldsAsync("the node to be ready", () => BankProcess.IsReadyAsync(_port), static () => "");
        return app;
    }
}
