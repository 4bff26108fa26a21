using Microsoft.Extensions.Configuration;
using ReplicatedState.AspNetCore.Configuration;
using ReplicatedState.AspNetCore.Hosting;
using ReplicatedState.Runtime.Options;

namespace ReplicatedState.AspNetCore.Tests.Configuration;

public sealed class ContainerSettingsTests
{
    [Theory]
    [InlineData("http://127.0.0.1:8080", "http_ports=")]
    [InlineData("http://a.example:80", "http_ports= 80 ;81")]
    [InlineData("https://a.example:443", "http_ports=80", "https_ports=443")]
    [InlineData("http://a.example:5000", "http_ports=80", "urls=HTTP://+:5000/")]
    [InlineData("http://a.example:5001", "urls=http://localhost:5000;http://[::]:5001")]
    [InlineData("http://[fd00::1]:80", "http_ports=80", "consensus:advertise_addr=fd00::1")]
    [InlineData("http://127.0.0.1:5000", "urls=http://unix:/run/a.sock;http://*:0;http://127.0.0.1:5000")]
    [InlineData("http://a.example:82", "urls=http://*:81", "Kestrel:Endpoints:Site:Url=http://*:82")]
    [InlineData("http://proxy.example:1", "http_ports=80", "consensus:advertise_http=proxy.example:1")]
    [InlineData("https://proxy.example:1", "consensus:advertise_http=HTTPS://proxy.example:1/")]
    public void A_node_advertises_the_http_endpoint_on_which_the_application_listens(string expected, params string[] settings) =>
        Assert.Equal(expected, Read(settings).Addresses.AdvertisedHttp);

    [Theory]
    [InlineData("http_port has no effect", "consensus:http_port=9000")]
    [InlineData("HTTP is served without TLS", "consensus:security:enable_tls=true", "consensus:security:cert_file=node.pem")]
    [InlineData(null, "consensus:http_port=80")]
    [InlineData(null)]
    public void Keys_that_the_port_of_an_image_overrides_get_a_warning(string? expected, params string[] settings) => Assert.Equal(
        expected,
        Read(["http_ports=80", .. settings]).Warnings.SingleOrDefault(static warning => warning.Contains("HTTP_PORTS"))?.Split(',')[0]);

    [Theory]
    [InlineData("", true)]
    [InlineData("a-token-of-16-characters", false)]
    public void Roles_for_callers_get_a_warning_while_anyone_can_pass_for_a_member(string token, bool warns) => Assert.Equal(
        warns,
        Read([
            "consensus:admin_api:enable_auth=true",
            "consensus:admin_api:api_key=a-key-of-16-characters",
            $"consensus:security:cluster_token={token}",
        ]).Warnings.Any(static warning => warning.Contains("can pass for a member")));

    [Theory]
    [InlineData(96, 1, 64)]
    [InlineData(384, 3, 192)]
    [InlineData(1024, 8, 0)]
    [InlineData(1 << 22, 8, 0)]
    public void Defaults_follow_a_small_heap(long heapMiB, long segmentMiB, long usageMiB)
    {
        ConsensusOptions options = new MemoryLimit(heapMiB << 20).DefaultOptions();

        Assert.Equal((segmentMiB << 20, usageMiB << 20), (options.Storage.MemTableSize, options.Advanced.MaxMemoryUsage));
    }

    [Theory]
    [InlineData("4MiB", 16L)]
    [InlineData("20MiB", 40L)]
    [InlineData("100MiB", 64L)]
    public void The_limits_of_results_and_entries_follow_a_small_heap_and_the_largest_command(string message, long backlogMiB)
    {
        NodeOptions node = NodeFactory.OptionsOf(Read([$"consensus:transport:max_message_size={message}"]), new MemoryLimit(256 << 20));

        Assert.Equal(
            (64L << 20, backlogMiB << 20, 8L << 20), (node.OpenResultBytesMax, node.Raft.BacklogBytes, node.Raft.LogCacheBytes));
        Assert.Equal(8L << 20, node.ResultBacklogBytesMax);
    }

    private static NodeConfiguration Read(string[] settings) => NodeConfiguration.Read(
        new ConfigurationBuilder().AddCommandLine(["consensus:node_id=a", "consensus:peers=a=a.example:7000", .. settings]).Build(), []);
}
