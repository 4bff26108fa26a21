using System.Runtime.CompilerServices;

namespace ReplicatedState.Abstractions.Tests.Client;

public sealed class CallTaskBuilderTests
{
    private readonly AsyncLocal<int> _local = new();
    private readonly Gate _gate = new();

    [Fact]
    public async Task A_thousand_waiting_calls_allocate_nothing_and_get_their_own_results()
    {
        Type state = new Func<int, ValueTask<int>>(DivideAsync).Method
            .GetCustomAttributes(inherit: false).OfType<AsyncStateMachineAttribute>().Single().StateMachineType;
        Assert.SkipUnless(state.IsValueType, "In a debug build, the compiler allocates the state of every asynchronous method.");
        var calls = new ValueTask<int>[1000];
        long allocated = 0;
        for (int round = 0; round < 3; round++)
        {
            allocated = -GC.GetAllocatedBytesForCurrentThread();
#pragma warning disable CA2012 // Each task is awaited once, below.
            for (int i = 0; i < calls.Length; i++)
                calls[i] = DivideAsync(i + 1);
#pragma warning restore CA2012
            _gate.Open();
            allocated += GC.GetAllocatedBytesForCurrentThread();
            for (int i = 0; i < calls.Length; i++)
                Assert.Equal(int.MaxValue / (i + 1), await calls[i]);
        }

        Assert.Equal(0, allocated);
    }

    [Fact]
    public async Task An_exception_reaches_the_caller()
    {
        Task<int> call = DivideAsync(0).AsTask();
        _gate.Open();

        await Assert.ThrowsAsync<DivideByZeroException>(() => call);
    }

    [Fact]
    public async Task Async_locals_flow_into_the_call_and_not_out_of_it()
    {
        _local.Value = 1;
        ValueTask<int> call = CountAsync();
        Assert.Equal(1, _local.Value);
        _local.Value = 10;
        _gate.Open();

        Assert.Equal((4, 10), (await call, _local.Value));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_caller_that_blocks_on_an_unfinished_call_waits_for_it(bool hasResult)
    {
#pragma warning disable CA2012, xUnit1031 // This misuse is the subject.
        Action wait = hasResult ? Bind(DivideAsync(1)) : DiscardAsync().GetAwaiter().GetResult;
        static Action Bind(ValueTask<int> call) => () => Assert.Equal(int.MaxValue, call.Result);
#pragma warning restore CA2012, xUnit1031
        Exception? failure = null;
        var caller = new Thread(() => failure = Record.Exception(wait));

        caller.Start();
        SpinWait.SpinUntil(() => !caller.IsAlive || caller.ThreadState.HasFlag(ThreadState.WaitSleepJoin));
        _gate.Open();
        caller.Join();

        Assert.Null(failure);
    }

    [Fact]
    public async Task A_second_awaiter_gets_an_exception_and_the_first_its_result()
    {
        ValueTask<int> call = DivideAsync(1);
        Task<int> first = call.AsTask();

        await Assert.ThrowsAsync<InvalidOperationException>(async () => await call);
        _gate.Open();

        Assert.Equal(int.MaxValue, await first);
    }

    [AsyncMethodBuilder(typeof(CallTaskBuilder))]
    private async ValueTask DiscardAsync() => await DivideAsync(1).ConfigureAwait(false);

    [AsyncMethodBuilder(typeof(CallTaskBuilder<>))]
    private async ValueTask<int> DivideAsync(int by)
    {
        await _gate;
        return int.MaxValue / by;
    }

    [AsyncMethodBuilder(typeof(CallTaskBuilder<>))]
    private async ValueTask<int> CountAsync()
    {
        _local.Value++;
        await _gate;
        _local.Value++;
        await _gate;
        return ++_local.Value;
    }

    private sealed class Gate : INotifyCompletion
    {
        private readonly Queue<Action> _waiting = new();

        public bool IsCompleted => false;

        public Gate GetAwaiter() => this;

        public void GetResult()
        {
        }

        public void OnCompleted(Action continuation) => _waiting.Enqueue(continuation);

        public void Open()
        {
            while (_waiting.TryDequeue(out Action? continuation))
                continuation();
        }
    }
}
