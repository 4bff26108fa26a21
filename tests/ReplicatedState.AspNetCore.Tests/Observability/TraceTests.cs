using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using ReplicatedState.AspNetCore.Tests.Calls;
using ReplicatedState.Client;
using ReplicatedState.Integration.Nodes;

namespace ReplicatedState.AspNetCore.Tests.Observability;

public sealed class TraceTests : IDisposable
{
    private const string Machine = "traced";
    private readonly ConcurrentQueue<Activity> _spans = new();
    private readonly ActivityListener _listener;
    private volatile bool _throws;

    public TraceTests() => ActivitySource.AddActivityListener(_listener = new ActivityListener
    {
        ShouldListenTo = static source => source.Name == "ReplicatedState",
        Sample = static (ref _) => ActivitySamplingResult.AllDataAndRecorded,
        ActivityStopped = span =>
        {
            if (span.GetTagItem("replicatedstate.group") is not Machine)
                return;
            _spans.Enqueue(span);
            if (_throws)
                throw new InvalidOperationException("The exporter is broken.");
        },
    });

    [Fact]
    public async Task A_command_of_a_remote_client_is_one_trace_with_every_stage_and_none_of_it_is_stored()
    {
        await using var trio = new ObservedTrio(Machine);
        await trio.StartAsync(static node =>
        {
            Trace(node, "0");
            node.Keys["raft.check_quorum"] = "false"; // a busy computer must not end the term
        });
        await using var client = new ReplicatedStateClient(new ReplicatedStateClientOptions { Endpoints = { trio.Leader.PeerAddress } });

        await new StockClient(client.Machine(Machine)).PutAsync(1);

        await trio.Leader.HoldsAsync("all spans", () => Task.FromResult(_spans.Count >= 8));
        Activity call = _spans.Single(static span => span.OperationName == "call");
        Activity propose = _spans.Single(span => span.ParentSpanId == call.SpanId);
        Dictionary<string, Activity> stages = _spans.Where(span => span.ParentSpanId == propose.SpanId)
            .ToDictionary(static span => $"{span.OperationName}{span.GetTagItem("replicatedstate.peer")}");
        Assert.Equal(("propose", "n1"), (propose.OperationName, propose.GetTagItem("replicatedstate.node")));
        Assert.Equal(["append", "apply", "commit", "replicaten2", "replicaten3", "sync"], stages.Keys.Order());
        Assert.All(_spans, span => Assert.Equal(call.TraceId, span.TraceId));
        Assert.True(stages["sync"].Duration <= stages["commit"].Duration);
        Assert.True(stages["apply"].StartTimeUtc >= stages["commit"].StartTimeUtc + stages["commit"].Duration);

        await trio.Leader.StopAsync();
        foreach (byte[] file in Directory.GetFiles(trio.Leader.Data, "*", SearchOption.AllDirectories).Select(File.ReadAllBytes))
        {
            Assert.Equal(-1, file.AsSpan().IndexOf(Convert.FromHexString($"{call.TraceId}")));
            Assert.Equal(-1, file.AsSpan().IndexOf(System.Text.Encoding.ASCII.GetBytes($"{call.TraceId}")));
        }
    }

    [Fact]
    public async Task The_sample_rate_selects_whole_traces_and_nothing_is_traced_until_it_is_enabled()
    {
        await using var node = new ObservedNode("n1") { Instance = Machine, Keys = { ["observability.tracing.sample_rate"] = "1" } };
        await node.StartAsync();
        await node.Stock.PutAsync(1);
        Assert.Empty(_spans);

        node.Change("observability.tracing.enabled", "true");
        node.Change("observability.tracing.sample_rate", "0.25");
        for (int i = 0; i < 1000; i++)
            await node.Stock.LastAsync();

        IGrouping<ActivityTraceId, string>[] traces = [.. _spans.GroupBy(static span => span.TraceId, static span => span.OperationName)];
        Assert.InRange(traces.Length, 150, 350); // seven standard deviations
        Assert.All(traces, static trace => Assert.Equal(["query", "call"], trace));
    }

    [Fact]
    public async Task A_local_query_that_is_not_sampled_allocates_nothing()
    {
        await using var node = new ObservedNode("n1") { Instance = Machine };
        Trace(node, "0");
        await node.StartAsync();
        await node.Stock.PutAsync(1);
        IStockClient stock = node.Stock;

        await node.HoldsAsync("a query without allocations", async () =>
        {
            long before = GC.GetAllocatedBytesForCurrentThread();
            ValueTask<long> last = stock.LastAsync(ReadConsistency.Local);
            bool isFree = last.IsCompletedSuccessfully && GC.GetAllocatedBytesForCurrentThread() == before;
            return await last == 1 && isFree;
        });
    }

    [Theory]
    [InlineData("00", "1", 0)]
    [InlineData("01", "0", 2)]
    public async Task A_query_follows_the_decision_of_another_process_whatever_the_rate(string flags, string rate, int spans)
    {
        await using var node = new ObservedNode("n1") { Instance = Machine };
        Trace(node, rate);
        await node.StartAsync();
        await node.ReadyAsync();
        using Activity request = new Activity("request").SetParentId($"00-{new string('a', 32)}-{new string('b', 16)}-{flags}").Start();

        await node.Stock.LastAsync();

        Assert.Equal(spans, _spans.Count);
    }

    [Fact]
    public async Task A_failed_command_marks_its_spans_and_a_listener_that_throws_does_not_stop_the_node()
    {
        await using var node = new ObservedNode("n1") { Instance = Machine };
        Trace(node, "1");
        await node.StartAsync();
        await node.ReadyAsync();
        _throws = true;

        await Assert.ThrowsAsync<CommandFailedException>(() => node.Stock.PutAsync(-1).AsTask());

        Assert.Equal(["propose", "call"], _spans.Where(span => span.Status == ActivityStatusCode.Error).Select(span => span.OperationName));
        Assert.Equal(2, await node.Stock.PutAsync(2));
        Assert.Single(node.Log.Messages, static line => line.Contains("a listener for spans threw"));
    }

    [Fact]
    public async Task A_paged_query_that_is_cancelled_marks_its_span()
    {
        await using var client = new ReplicatedStateClient(new() { Endpoints = { $"127.0.0.1:{Ports.Take()}" } });
        using var cancellation = new CancellationTokenSource();
        ValueTask<List<string>> names =
            new ShopClient(client.Machine(Machine)).NamesAsync(cancellationToken: cancellation.Token).ToListAsync();

        await cancellation.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(names.AsTask);
        Assert.Equal(ActivityStatusCode.Error, Assert.Single(_spans).Status);
    }

    [Fact]
    public async Task The_tracing_of_requests_sees_the_website_and_not_the_port_for_peers_and_clients()
    {
        await using var node = new ObservedNode("n1");
        await node.StartAsync();
        await node.ReadyAsync();
        var requests = new ConcurrentQueue<ActivityTraceId>();
        using var listener = new ActivityListener
        {
            ShouldListenTo = static source => source.Name == "Microsoft.AspNetCore",
            Sample = static (ref _) => ActivitySamplingResult.AllData,
            ActivityStarted = request => requests.Enqueue(request.TraceId),
        };
        ActivitySource.AddActivityListener(listener);

        Assert.True(await IsTracedAsync(node.HttpAddress, HttpVersion.Version11));
        Assert.False(await IsTracedAsync(node.PeerAddress, HttpVersion.Version20));

        async Task<bool> IsTracedAsync(string address, Version version)
        {
            using var http = new HttpClient();
            (http.DefaultRequestVersion, http.DefaultVersionPolicy) = (version, HttpVersionPolicy.RequestVersionExact);
            var trace = ActivityTraceId.CreateRandom();
            http.DefaultRequestHeaders.Add("traceparent", $"00-{trace}-{ActivitySpanId.CreateRandom()}-01");
            using HttpResponseMessage answer = await http.GetAsync(new Uri($"http://{address}/"));
            return requests.Contains(trace);
        }
    }

    public void Dispose() => _listener.Dispose();

    private static void Trace(ObservedNode node, string rate) =>
        (node.Keys["observability.tracing.enabled"], node.Keys["observability.tracing.sample_rate"]) = ("true", rate);
}
