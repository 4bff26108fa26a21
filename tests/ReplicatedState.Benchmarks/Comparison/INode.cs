using Grpc.Net.Client;

namespace ReplicatedState.Benchmarks.Comparison;

/// <summary>A connection to one node of a system that is measured.</summary>
internal interface INode : IDisposable
{
    Task<bool> IsLeaderAsync();

    /// <summary>Completes when the system has acknowledged a write, or answered a read. Throws if it refuses.</summary>
    Task CallAsync(Operation operation, string key, byte[] value);

    static GrpcChannel Channel(int port) => GrpcChannel.ForAddress($"http://127.0.0.1:{port}", new GrpcChannelOptions
    {
        HttpHandler = new SocketsHttpHandler { UseProxy = false, InitialHttp2StreamWindowSize = 1 << 20 },
        DisposeHttpClient = true,
    });
}
