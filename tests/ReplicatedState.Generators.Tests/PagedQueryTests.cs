using System.Globalization;
using MessagePack;
using ReplicatedState.Generators.Tests.Machines;
using ReplicatedState.Pages;
using ReplicatedState.Serialization;

namespace ReplicatedState.Generators.Tests;

public sealed class PagedQueryTests
{
    private readonly LocalChannel<Rows> _channel = new();
    private readonly RowsClient _client;
    private readonly InMemoryRowsClient _memory = new();

    public PagedQueryTests() => _client = new RowsClient(_channel);

    [Fact]
    public async Task A_sequence_arrives_complete_and_in_order_in_any_number_of_pages()
    {
        await _client.FillAsync(5_000, letters: 300);
        await _client.MarkAsync(7);
        List<Row> rows = await _client.AllAsync().ToListAsync();
        Assert.Equal(Enumerable.Range(0, 5_000), rows.Select(row => row.Number));
        Assert.All(rows, row => Assert.Equal((7, 300), (row.Mark, row.Text.Length)));
        Assert.Equal(
            ["aaa"],
            (await _client.AllAsync(from: 4_999).ToListAsync()).Select(row => row.Text[..3].Replace((char)('a' + (4_999 % 26)), 'a')));
    }

    [Fact]
    public async Task Iterators_and_converted_sequences_are_supported_and_can_be_empty()
    {
        await _client.FillAsync(3, 1);
        Assert.Equal(["b", null, "a"], await _client.TextsAsync(1, 9, 0).ToListAsync());
        Assert.Equal(ConsistencyLevel.Local, _channel.LastConsistency.Level);
        Assert.Empty(await _client.TextsAsync([], ReadConsistency.Linearizable).ToListAsync());
        Assert.Equal(ConsistencyLevel.Linearizable, _channel.LastConsistency.Level);
        Assert.Equal([0, 1, 2], await _client.NumbersAsync(3).ToListAsync());
    }

    [Fact]
    public async Task Every_enumeration_runs_the_query_again()
    {
        IAsyncEnumerable<Row> rows = _memory.AllAsync();
        Assert.Empty(await rows.ToListAsync());
        await _memory.FillAsync(2, 1);
        Assert.Equal(2, await rows.CountAsync());
    }

    [Fact]
    public async Task An_exception_of_a_sequence_fails_the_query_before_any_item_is_delivered()
    {
        CultureInfo before = CultureInfo.CurrentCulture;
        var foreign = (CultureInfo)CultureInfo.InvariantCulture.Clone();
        foreign.NumberFormat.NumberDecimalSeparator = ",";
        CultureInfo.CurrentCulture = foreign;
        try
        {
            int delivered = 0;
            CommandFailedException failure = await Assert.ThrowsAsync<CommandFailedException>(async () =>
            {
                await foreach (double half in _memory.HalvesAsync(1_000_003))
                    delivered++;
            });
            Assert.Equal(("System.InvalidOperationException", "after 500001.5", 0), (failure.ExceptionType, failure.Message, delivered));
        }
        finally
        {
            CultureInfo.CurrentCulture = before;
        }

        Assert.Equal(
            "no",
            (await Assert.ThrowsAsync<CommandRejectedException>(async () => await _memory.RefusedAsync().ToListAsync())).RejectionCode);
        Assert.Contains(
            "the query 'Nothing' returned null",
            (await Assert.ThrowsAsync<CommandFailedException>(async () => await _memory.NothingAsync().ToListAsync())).Message,
            StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(100_000)]
    public async Task A_sequence_that_awaits_something_pending_is_refused(int after)
    {
        CommandFailedException failure =
            await Assert.ThrowsAsync<CommandFailedException>(async () => await _memory.WaitingAsync(after).ToListAsync());
        Assert.Equal("System.InvalidOperationException", failure.ExceptionType);
        Assert.StartsWith(
            "The query 'Waiting' awaits something that isn't complete yet. A query can't wait", failure.Message, StringComparison.Ordinal);
        failure = await Assert.ThrowsAsync<CommandFailedException>(async () => await _memory.WaitingAtItsEndAsync().ToListAsync());
        Assert.StartsWith("The query 'WaitingAtItsEnd' awaits", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Items_and_results_beyond_the_size_limits_are_refused()
    {
        ResultTooLargeException item =
            await Assert.ThrowsAsync<ResultTooLargeException>(async () => await _memory.BlocksAsync(5_000_000).ToListAsync());
        Assert.Contains("5000005 bytes; a reply carries at most 4194304", item.Message, StringComparison.Ordinal);
        int[] sizes = [.. Enumerable.Repeat(1_000_000, 68)];
        ResultTooLargeException whole =
            await Assert.ThrowsAsync<ResultTooLargeException>(async () => await _memory.BlocksAsync(sizes).ToListAsync());
        Assert.Contains("at most 67108864 bytes", whole.Message, StringComparison.Ordinal);
        Assert.Equal([3, 1_000_000, 0], (await _memory.BlocksAsync(3, 1_000_000, 0).ToListAsync()).Select(block => block.Length));
    }

    [Fact]
    public async Task Both_ways_of_cancelling_end_the_enumeration()
    {
        await _memory.FillAsync(3_000, 500);
        foreach (bool byArgument in new[] { true, false })
        {
            using var source = new CancellationTokenSource();
            int seen = 0;
            await Assert.ThrowsAnyAsync<OperationCanceledException>(async () =>
            {
                IRowsClient client = _memory.WithSession(); // by the interface, like most callers
                IAsyncEnumerable<Row> rows = client.AllAsync(cancellationToken: byArgument ? source.Token : CancellationToken.None);
                await foreach (Row row in rows.WithCancellation(byArgument ? CancellationToken.None : source.Token))
                {
                    if (++seen == 10)
                        await source.CancelAsync();
                }
            });
            Assert.Equal(10, seen);
        }
    }

    [Fact]
    public async Task Calling_a_paged_query_as_a_plain_one_or_the_reverse_is_refused()
    {
        IStateMachineChannel channel = new InMemoryMachine(StateMachineDefinition.Of<Rows>()).Channel;
        UnknownCommandException refused = await Assert.ThrowsAsync<UnknownCommandException>(async () =>
            await channel.QueryAsync(Call(channel, "All"), ReadConsistency.Local, CancellationToken.None));
        Assert.Equal(
            "The query 'All' of the machine 'rows' answers in pages, and was asked for one result: "
            + "the client was made for another version of the machine.",
            refused.Message);
        refused = await Assert.ThrowsAsync<UnknownCommandException>(async () =>
            await channel.QueryPagesAsync(Call(channel, "Count"), ReadConsistency.Local, CancellationToken.None).CountAsync());
        Assert.EndsWith("that answers in pages.", refused.Message, StringComparison.Ordinal);
        Assert.Throws<UnknownCommandException>(() =>
        {
            var reader = new MessagePackReader(Call(channel, "Count").Written);
            using var pages = new PageWriter(PageLimits.Default);
            ((IStateMachine)new Notes()).QueryPages(ref reader, pages);
        });
    }

    private static RequestBuffer Call(IStateMachineChannel channel, string query)
    {
        RequestBuffer request = channel.RentRequest();
        var writer = new MessagePackWriter(request);
        CallFormat.WriteHeader(
            ref writer, StateMachineDefinition.Of<Rows>().Manifest.Queries.Single(q => q.Name == query).Id, argumentCount: 0);
        writer.Flush();
        return request;
    }
}
