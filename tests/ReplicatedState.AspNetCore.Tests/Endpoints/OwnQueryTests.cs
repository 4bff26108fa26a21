using System.Globalization;
using Microsoft.Extensions.DependencyInjection;
using ReplicatedState.AspNetCore.Tests.Calls;
using ReplicatedState.Integration;
using ReplicatedState.Runtime.Groups;
using ReplicatedState.Runtime.Node;

namespace ReplicatedState.AspNetCore.Tests.Endpoints;

/// <summary>Queries of a node's own client, which the node answers without a call.</summary>
[Collection(nameof(OwnQueryTests))]
[CollectionDefinition(nameof(OwnQueryTests), DisableParallelization = true)] // another test's listener would have them traced as calls
public sealed class OwnQueryTests : IAsyncLifetime
{
    private ShopNode _host = null!;
    private ReplicatedNode _node = null!;
    private IDividerClient _divider = null!;

    public async ValueTask InitializeAsync()
    {
        _host = await ShopNode.StartAsync(static builder => builder.AddStateMachine<Divider>(), static _ => { });
        (_node, _divider) = (_host.Services.GetRequiredService<ReplicatedNode>(), _host.Services.GetRequiredService<IDividerClient>());
        await _divider.SetAsync(12);
        await Eventually.HoldsAsync("the node to serve", () => Task.FromResult(_node.Serves("divider")), static () => "");
    }

    public async ValueTask DisposeAsync() => await _host.DisposeAsync();

    [Fact]
    public async Task A_query_ends_at_once_and_allocates_nothing()
    {
        CultureInfo.CurrentCulture = (CultureInfo)CultureInfo.InvariantCulture.Clone(); // stands for any other culture
        long least = long.MaxValue;
        for (int i = 0; i < 10; i++)
        {
            long before = GC.GetAllocatedBytesForCurrentThread();
            ValueTask<long> quotient = _divider.ByAsync(4);
            least = Math.Min(least, GC.GetAllocatedBytesForCurrentThread() - before);
            Assert.True(quotient.IsCompletedSuccessfully);
            Assert.Equal(3, await quotient);
        }

        Assert.Equal(0, least);
    }

    [Fact]
    public async Task A_query_advances_its_session()
    {
        IDividerClient session = _divider.WithSession();

        await session.ByAsync(1);

        Assert.Equal(_divider.SessionToken with { Index = session.SessionToken.Index }, session.SessionToken);
        Assert.True(session.SessionToken.Index >= _divider.SessionToken.Index);
    }

    [Fact]
    public async Task A_session_that_is_ahead_of_the_state_gets_no_answer_from_it()
    {
        IDividerClient ahead = _divider.WithSession(_divider.SessionToken with { Index = _divider.SessionToken.Index + 1000 });

        await Assert.ThrowsAsync<InvalidConsistencyException>(() => ahead.ByAsync(1, ReadConsistency.Session).AsTask());

        Assert.Equal(12, await _divider.ByAsync(1, ReadConsistency.Session));
    }

    [Fact]
    public async Task A_query_leaves_the_callers_context_as_it_was()
    {
        var culture = (CultureInfo)CultureInfo.InvariantCulture.Clone();
        CultureInfo.CurrentCulture = culture;
        ExecutionContext? before = ExecutionContext.Capture();

        await _divider.ByAsync(1);

        Assert.Same(before, ExecutionContext.Capture());
        Assert.Same(culture, CultureInfo.CurrentCulture);
    }

    [Fact]
    public async Task A_command_is_checked_with_the_culture_in_which_it_would_run()
    {
        CultureInfo.CurrentCulture = new CultureInfo("") { NumberFormat = { NumberDecimalSeparator = ",", NumberGroupSeparator = "." } };

        await Assert.ThrowsAsync<InvalidCommandException>(() => _divider.SetWrittenAsync(new WrittenNumber("1.234,50")).AsTask());

        await _divider.SetWrittenAsync(new WrittenNumber("8"));
        Assert.Equal(8, await _divider.ByAsync(1));
    }

    [Fact]
    public async Task Errors_are_in_the_task_and_each_query_is_counted_once()
    {
        CallStatistics statistics = _node.RunningParts.Groups.Find("divider")!.Parts.Completions.Statistics;
        long before = statistics.Total;

        Task<long>[] calls = [.. new[] { 1, -1, 0 }.Select(divisor => _divider.ByAsync(divisor).AsTask())];
        Task<long> cancelled = _divider.ByAsync(1, cancellationToken: new(canceled: true)).AsTask();

        Assert.Equal("negative", (await Assert.ThrowsAsync<CommandRejectedException>(() => calls[1])).RejectionCode);
        await Assert.ThrowsAsync<CommandFailedException>(() => calls[2]);
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => cancelled);
        Assert.Equal(before + 3, statistics.Total);
    }

    [Fact]
    public void A_stopped_node_answers_no_query()
    {
        var own = new InProcess.OwnNode(_node, _host.Services.GetRequiredService<Runtime.Scheduling.IClock>());
        using RequestBuffer query = RequestBuffer.Rent();
        var writer = new MessagePack.MessagePackWriter(query);
        DividerWire.ByQuery.Write(ref writer, 1);
        writer.Flush();
        Assert.True(own.TryQuery("divider", query.Written, ReadConsistency.Local, out _));

        _node.Dispose();

        Assert.False(own.TryQuery("divider", query.Written, ReadConsistency.Local, out _));
    }
}
