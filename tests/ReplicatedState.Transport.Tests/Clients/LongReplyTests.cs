using System.Buffers;
using Microsoft.Extensions.Logging.Abstractions;
using ReplicatedState.Client;
using ReplicatedState.Client.Connections;
using ReplicatedState.Client.Wire;
using ReplicatedState.Transport.Tests.Hosts;

namespace ReplicatedState.Transport.Tests.Clients;

public abstract class LongReplyTests(bool isTcp) : EveryTransport(isTcp)
{
    public sealed class OverGrpc() : LongReplyTests(isTcp: false);

    public sealed class OverTcp() : LongReplyTests(isTcp: true);

    [Fact]
    public async Task A_client_notices_a_long_reply_before_it_is_complete()
    {
        await using NodeHost host =
            await StartAsync(new ScriptedNode(static (_, request) => ScriptedNode.Answer(request, body: new byte[1_000_000])));
        using var proxy = new SilencingProxy(host.Port) { BytesBeforeStall = 100_000 };
        var options = new ReplicatedStateClientOptions { ConnectTimeout = Wait.Limit, KeepAlive = false };
        using var dialler = new NodeDialler(proxy.Address, options.Connections, NullLogger.Instance);
        using IDialledStream stream = await dialler.OpenAsync(ClientProtocol.Call, [], greeting: null, default);
        using WireMessage query = Query();
        var receiver = new Receiver();

        await stream.WriteAsync(query);
        Task reading = stream.ReadAllAsync(receiver, default);

        await Wait.UntilAsync(() => receiver.HasPart, "a part has arrived");
        Assert.False(reading.IsCompleted);
    }

    private static WireMessage Query()
    {
        var request = new ClientRequest { Kind = ClientCallKind.Query };
        int size = ClientRequestCodec.Measure(id: 1, request);
        var message = WireMessage.Rent(ProtoWriter.SizeOfFrame(size));
        var writer = new ProtoWriter(message.Append(ProtoWriter.SizeOfFrame(size)));
        writer.Frame(ClientProtocol.BatchItem, size);
        ClientRequestCodec.Write(ref writer, id: 1, request);
        return message;
    }

    private sealed class Receiver : IMessageReceiver
    {
        private volatile bool _hasPart;

        public bool HasPart => _hasPart;

        public void OnMessage(in ReadOnlySequence<byte> message) => Assert.Fail("The proxy passes only a part of the reply.");

        public void OnPartOfMessage() => _hasPart = true;
    }
}
