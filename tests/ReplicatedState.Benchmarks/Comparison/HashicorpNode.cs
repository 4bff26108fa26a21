using System.Buffers;
using System.Net.Sockets;
using System.Text;

namespace ReplicatedState.Benchmarks.Comparison;

/// <summary>A node of <c>HashicorpNode/main.go</c>, which describes the bytes.</summary>
internal sealed class HashicorpNode : INode
{
    private readonly Pipeline _calls = new();
    private readonly ArrayBufferWriter<byte> _unsent = new();
    private readonly TcpClient _connection;

    public HashicorpNode(int port)
    {
        _connection = new TcpClient("127.0.0.1", port) { NoDelay = true };
        _ = _calls.RunAsync(SendAsync, ReceiveAsync());
    }

    public Task<bool> IsLeaderAsync() =>
        CallAsync(Operation.Linearizable, Load.Keys[0], []).ContinueWith(read => read.IsCompletedSuccessfully, TaskScheduler.Default);

    public Task CallAsync(Operation operation, string key, byte[] value) => _calls.CallAsync(operation, key, value);

    public void Dispose() => _connection.Dispose();

    private async Task SendAsync(Pipeline.Call call, bool hasMore)
    {
        _unsent.Write(BitConverter.GetBytes(call.Id));
        _unsent.Write([(byte)call.Operation]);
        Encoding.ASCII.GetBytes(call.Key, _unsent);
        _unsent.Write(call.Operation == Operation.Writes ? call.Value : []);
        if (hasMore)
            return;
        await _connection.GetStream().WriteAsync(_unsent.WrittenMemory);
        _unsent.ResetWrittenCount();
    }

    private async Task ReceiveAsync()
    {
        using var input = new BufferedStream(_connection.GetStream(), 64 * 1024);
        byte[] head = new byte[9];
        while (true)
        {
            await input.ReadExactlyAsync(head);
            await input.ReadExactlyAsync(new byte[BitConverter.ToInt32(head, 5)]);
            _calls.Answer(BitConverter.ToUInt32(head), head[4] == 1);
        }
    }
}
