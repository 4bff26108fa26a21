using Grpc.Core;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging.Abstractions;
using ReplicatedState.Client;
using ReplicatedState.Client.Connections;
using ReplicatedState.Runtime.Transport;
using ReplicatedState.Transport.Tests.Hosts;

namespace ReplicatedState.Transport.Tests;

/// <summary>A transport that only carries messages gets everything else from the shared code.</summary>
public sealed class ThirdTransportTests : IAsyncLifetime, IStreamGuard
{
    private readonly RecordingReceiver _receiver = new();
    private NodeHost _host = null!;
    private TransportSettings _offering = null!;
    private Status? _refusal;
    private Action? _revoke;

    public async ValueTask InitializeAsync()
    {
        ScriptedNode node = ScriptedNode.Echo();
        TransportUpgrade third =
            ChannelStream.To(() => new StreamRouter(_host.Transport.Shared, node, _host.Clock, this, NullLogger.Instance));
        _host = await NodeHost.StartAsync(node, options => options.Announced = third);
        _host.Transport.Start(_receiver);
        TransportSettings usual = _host.Transport.Shared.Settings;
        _offering = usual with { Connections = usual.Connections with { Upgrades = [.. usual.Connections.Upgrades, third] } };
    }

    public async ValueTask DisposeAsync() => await _host.DisposeAsync();

    [Theory]
    [InlineData(true, "channels")]
    [InlineData(false, "gRPC")]
    public async Task Lanes_use_it_only_if_the_dialler_offers_it(bool isOffered, string used)
    {
        using var peer = new NodeTransport(isOffered ? _offering : _host.Transport.Shared.Settings, _host.Log.CreateLogger("peer"));
        using IPeerLink link = peer.Connect(_host.Address, new RecordingDialler());
        await _host.LoggedAsync($"is up ({used})", times: 3);

        Assert.True(link.TrySend(Lane.Bulk, Frame.Of(Frame.Content(0, 5_000_000))));

        await Wait.UntilAsync(() => _receiver.Frames(Lane.Bulk).Any(), "the frame has arrived");
        Frame.AssertContents([5_000_000], _receiver.Frames(Lane.Bulk));
    }

    [Fact]
    public async Task A_client_is_answered_over_it_until_its_rights_are_revoked()
    {
        using CallStream stream = await OpenAsync();
        Task serving = stream.ServeAsync();

        EndpointReply reply = await stream.SendAsync(new ClientRequest { Kind = ClientCallKind.Query, Payload = new byte[] { 7 } }, default);
        Assert.Equal("channels", stream.Transport);
        Assert.Equal([7], reply.Body.Bytes.ToArray());

        _revoke!();
        await serving.WaitAsync(Wait.Limit);
    }

    [Fact]
    public async Task The_guard_refuses_a_client_on_it()
    {
        _refusal = new Status(StatusCode.Unauthenticated, "Not you.");
        using CallStream stream = await OpenAsync();

        await stream.ServeAsync().WaitAsync(Wait.Limit);

        EndpointReply reply = await stream.SendAsync(new ClientRequest { Kind = ClientCallKind.Query }, default);
        Assert.Equal((ReplyStatus.Unauthenticated, "Not you."), (reply.Status, reply.Message));
    }

    ValueTask<Status?> IStreamGuard.CheckAsync(HttpContext request) => new(_refusal);

    IDisposable? IStreamGuard.Watch(HttpContext request, Action revoke)
    {
        _revoke = revoke;
        return null;
    }

    private async Task<CallStream> OpenAsync()
    {
        using var dialler = new NodeDialler(_host.Address, _offering.Connections, NullLogger.Instance);
        var stream = new CallStream(TimeProvider.System, resultSizeMax: 1024, onSilence: static _ => { });
        await stream.OpenAsync(dialler, new ClientSecurityOptions(), default);
        return stream;
    }
}
