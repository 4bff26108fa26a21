using System.Collections.Concurrent;
using System.Diagnostics;
using ReplicatedState.Client;
using ReplicatedState.Transport.Tests.Hosts;

namespace ReplicatedState.Transport.Tests.Clients;

/// <summary>What an application that traces its gRPC calls sees of a client's stream.</summary>
public sealed class StreamSpanTests
{
    [Fact]
    public async Task A_stream_is_no_part_of_the_trace_whose_call_opens_it()
    {
        var streams = new ConcurrentQueue<Activity>();
        using var listener = new ActivityListener
        {
            ShouldListenTo = static source => source.Name == "Grpc.Net.Client",
            Sample = static (ref _) => ActivitySamplingResult.AllData,
            ActivityStarted = streams.Enqueue,
        };
        ActivitySource.AddActivityListener(listener);
        await using NodeHost host = await NodeHost.StartAsync(ScriptedNode.Echo());
        await using var client = new ReplicatedStateClient(new() { Endpoints = { host.Address } });
        using Activity request = new Activity("request").Start();

        using ReplyBuffer reply = await client.Machine().QueryAsync(Call.Of([7]), default, default);

        Assert.Same(request, Activity.Current);
        Assert.NotEmpty(streams);
        Assert.DoesNotContain(streams, stream => stream.TraceId == request.TraceId);
    }
}
