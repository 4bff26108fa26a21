using MessagePack;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Groups;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Requests;
using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;

namespace ReplicatedState.Runtime.Tests.Node;

/// <summary>Queries on real threads, at a node whose machine allows them to overlap.</summary>
public sealed class ConcurrentQueryTests : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);
    private readonly TestCluster _cluster =
        TestCluster.Formed(1, machines: [new(TestCluster.Machine, StateMachineDefinition.Of<ConcurrentTally>())]);

    private readonly TestNode _node;
    private readonly Queries _queries;

    public ConcurrentQueryTests()
    {
        _node = _cluster.Leader;
        _queries = _node.Running!.RunningParts.Groups.Find(TestCluster.Machine)!.Parts.Queries;
        Add("a", 1);
        Add("b", 2);
    }

    public void Dispose() => ConcurrentTally.InQuery = ConcurrentTally.InCommand = null;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Two_queries_are_in_the_machine_at_once_and_get_their_own_results(bool areSubmitted)
    {
        using var meeting = new Barrier(2);
        ConcurrentTally.InQuery = () => Assert.True(meeting.SignalAndWait(Patience));
        Func<string, long?> ask = areSubmitted ? Submit : AskOwn;

        long?[] totals = await Task.WhenAll(OnThread(() => ask("a")), OnThread(() => ask("b")));

        Assert.Equal([1, 2], totals);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(2 * ApplyPace.ProbationCalls)]
    public async Task A_command_waits_for_a_running_query_on_the_worker_and_on_the_shard(int earlierCommands)
    {
        for (int i = 0; i < earlierCommands; i++)
            Add("c", 1);
        using var inQuery = new ManualResetEventSlim();
        using var inCommand = new ManualResetEventSlim();
        bool overlapped = false;
        ConcurrentTally.InCommand = inCommand.Set;
        ConcurrentTally.InQuery = () =>
        {
            inQuery.Set();
            overlapped = inCommand.Wait(TimeSpan.FromMilliseconds(300));
        };
        Task<long?> running = OnThread(() => AskOwn("a"));
        Assert.True(inQuery.Wait(Patience));

        Add("a", 1);

        Assert.Equal((1, false), (await running, overlapped));
        ConcurrentTally.InQuery = null;
        Assert.Equal(2, AskOwn("a"));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(2 * ApplyPace.ProbationCalls)]
    public void No_query_begins_during_a_command_on_the_worker_or_on_the_shard(int earlierCommands)
    {
        for (int i = 0; i < earlierCommands; i++)
            Add("c", 1);
        long? seen = -1;
        ConcurrentTally.InCommand = () => seen = OnThread(() => AskOwn("a")).GetAwaiter().GetResult();

        Add("a", 1);

        Assert.Null(seen);
    }

    [Fact]
    public async Task Racing_queries_never_overlap_a_command_and_are_all_counted()
    {
        const int Commands = 2000;
        CallStatistics statistics = _node.Running!.RunningParts.Groups.Find(TestCluster.Machine)!.Parts.Completions.Statistics;
        (int running, int overlaps, long before, bool isOver) = (0, 0, statistics.Total, false);
        ConcurrentTally.InCommand = () => overlaps += Volatile.Read(ref running);
        ConcurrentTally.InQuery = () =>
        {
            Interlocked.Increment(ref running);
            Thread.SpinWait(20);
            Interlocked.Decrement(ref running);
        };
        Task<long>[] readers = [.. Enumerable.Range(0, 2).Select(_ => OnThread(() =>
        {
            long answered = 0;
            while (!Volatile.Read(ref isOver))
                answered += AskOwn("a") is null ? 0 : 1;
            return answered;
        }))];

        try
        {
            Assert.True(SpinWait.SpinUntil(() => statistics.Total > before, Patience));
            for (int i = 0; i < Commands; i++)
                Add("a", 1);
        }
        finally
        {
            Volatile.Write(ref isOver, true);
        }

        Assert.Equal((0, before + Commands + (await Task.WhenAll(readers)).Sum()), (overlaps, statistics.Total));
    }

    private static Task<T> OnThread<T>(Func<T> work) =>
        Task.Factory.StartNew(work, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    private void Add(string key, long amount)
    {
        TestCall call = _node.Command(Tally.Add(key, amount));
        _cluster.RunUntil(() => call.IsComplete);
        Assert.Equal(ReplyStatus.Ok, call.Status);
    }

    private long? AskOwn(string key)
    {
        if (!_queries.TryAnswerOwn(Tally.TotalOf(key), ReadConsistency.Local, out NodeReply reply, out ReplyBuffer body))
            return null;
        Assert.Equal(ReplyStatus.Ok, reply.Status);
        using (body)
            return new MessagePackReader(body.Bytes).ReadInt64();
    }

    private long? Submit(string key)
    {
        var call = new TestCall { Kind = RequestKind.Query, Consistency = ReadConsistency.Local, Payload = Payload.Of(Tally.TotalOf(key)) };
        _node.Running!.Submit(call);
        return call is { IsComplete: true, Status: ReplyStatus.Ok } ? call.Number : null;
    }

    private sealed class ConcurrentTally : IReplicatedStateMachine<ConcurrentTally>
    {
        private readonly Tally _tally = Tally.Create();

        /// <summary>Runs when the result has been encoded.</summary>
        public static Action? InQuery { get; set; }

        public static Action? InCommand { get; set; }

        public static StateMachineManifest Manifest { get; } = Tally.Manifest with { ConcurrentQueries = true };

        public static Type ClientType => Tally.ClientType;

        public static ConcurrentTally Create() => new();

        public static object CreateClient(IStateMachineChannel channel) => channel;

        public static int ValidateCommand(ref MessagePackReader command) => Tally.ValidateCommand(ref command);

        public void Apply(ref MessagePackReader command, CommandContext context, ref MessagePackWriter reply)
        {
            InCommand?.Invoke();
            _tally.Apply(ref command, context, ref reply);
        }

        public void Query(ref MessagePackReader query, ref MessagePackWriter reply)
        {
            _tally.Query(ref query, ref reply);
            InQuery?.Invoke();
        }

        public void WriteSnapshot(ref MessagePackWriter writer, int version) => _tally.WriteSnapshot(ref writer, version);

        public void ReadSnapshot(ref MessagePackReader reader, int version) => _tally.ReadSnapshot(ref reader, version);

        public UInt128 ComputeStateHash(int version) => _tally.ComputeStateHash(version);
    }
}
