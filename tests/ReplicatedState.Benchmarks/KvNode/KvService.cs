using System.Net;
using System.Threading.Channels;
using Google.Protobuf;
using Grpc.Core;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using ReplicatedState.Benchmarks.Wire;

namespace ReplicatedState.Benchmarks;

/// <summary>The load generator's protocol. Every .NET system in the comparison is served by this code.</summary>
internal abstract class KvService : Kv.KvBase
{
    private static readonly WriteOptions Buffered = new(WriteFlags.BufferHint);

    /// <summary>A host watches its content root. The default, the current directory, may hold the log and report every write.</summary>
    public static WebApplicationBuilder CreateBuilder() =>
        WebApplication.CreateSlimBuilder(new WebApplicationOptions { ContentRootPath = AppContext.BaseDirectory });

    /// <summary>Starts a server. The load generator speaks HTTP/2 without TLS, which needs a port of its own.</summary>
    public async Task<WebApplication> ListenAsync(int port)
    {
        WebApplicationBuilder builder = CreateBuilder();
        builder.Logging.ClearProviders(); // with any logger, ASP.NET Core gives every request an activity and a scope
        builder.WebHost.ConfigureKestrel(kestrel =>
        {
            kestrel.Limits.Http2.MaxStreamsPerConnection = 4096;
            kestrel.Listen(IPAddress.Loopback, port, listen => listen.Protocols = HttpProtocols.Http2);
        });
        builder.Services.AddSingleton(this).AddGrpc();
        WebApplication server = builder.Build();
        server.MapGrpcService<KvService>();
        await server.StartAsync();
        return server;
    }

    public override async Task<PutRes> Put(PutReq request, ServerCallContext context) =>
        await PutAsync(request) is { Ok: true } answer ? answer : throw Unavailable("The write wasn't acknowledged.");

    public override Task<GetRes> Get(GetReq request, ServerCallContext context) => GetAsync(request).AsTask();

    public override Task PutStream(IAsyncStreamReader<PutReq> requests, IServerStreamWriter<PutRes> answers, ServerCallContext context) =>
        PipelineAsync(requests, answers, context, PutAsync);

    public override Task GetStream(IAsyncStreamReader<GetReq> requests, IServerStreamWriter<GetRes> answers, ServerCallContext context) =>
        PipelineAsync(requests, answers, context, GetAsync);

    public override Task<InfoRes> Info(InfoReq request, ServerCallContext context) => DescribeAsync();

    protected static RpcException Unavailable(string reason) => new(new Status(StatusCode.Unavailable, reason));

    protected static GetRes Answer(GetReq request, ByteString? value) =>
        new() { Id = request.Id, Found = value is not null, Value = value ?? ByteString.Empty };

    protected abstract ValueTask<PutRes> PutAsync(PutReq request);

    protected abstract ValueTask<GetRes> GetAsync(GetReq request);

    protected abstract Task<InfoRes> DescribeAsync();

    /// <summary>Starts every request on arrival, and writes the finished replies together before each flush.</summary>
    private static async Task PipelineAsync<TRequest, TAnswer>(
        IAsyncStreamReader<TRequest> requests,
        IServerStreamWriter<TAnswer> answers,
        ServerCallContext context,
        Func<TRequest, ValueTask<TAnswer>> serve)
    {
        var ready = Channel.CreateUnbounded<TAnswer>(new UnboundedChannelOptions { SingleReader = true });
        Task writer = WriteAsync();
        int underWay = 1;
        while (await requests.MoveNext(context.CancellationToken))
        {
            Interlocked.Increment(ref underWay);
            _ = ServeAsync(requests.Current);
        }

        Leave();
        await writer;

        async Task ServeAsync(TRequest request)
        {
            try
            {
                ready.Writer.TryWrite(await serve(request));
            }
            catch (Exception failure)
            {
                ready.Writer.TryComplete(failure);
            }
            finally
            {
                Leave();
            }
        }

        void Leave()
        {
            if (Interlocked.Decrement(ref underWay) == 0)
                ready.Writer.TryComplete();
        }

        async Task WriteAsync()
        {
            await foreach (TAnswer answer in ready.Reader.ReadAllAsync(context.CancellationToken))
            {
                answers.WriteOptions = ready.Reader.TryPeek(out _) ? Buffered : null;
                await answers.WriteAsync(answer);
            }
        }
    }
}
