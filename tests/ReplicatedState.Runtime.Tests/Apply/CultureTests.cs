using System.Buffers;
using System.Globalization;
using System.Text;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Apply;
using ReplicatedState.Runtime.Tests.Apply.Harness;

namespace ReplicatedState.Runtime.Tests.Apply;

/// <summary>The format of a number depends neither on a node's settings nor on a culture that a command set on its thread.</summary>
public sealed class CultureTests : IDisposable
{
    private readonly Replica _replica = new();

    public void Dispose() => CultureInfo.CurrentCulture = CultureInfo.InvariantCulture;

    [Fact]
    public void Applying_on_a_thread_with_a_culture_is_an_error()
    {
        CultureInfo.CurrentCulture = Tally.StrangeCulture();
        Assert.Throws<InvariantViolationException>(() => _replica.Apply(EntryKind.NoOp));
    }

    [Fact]
    public void A_culture_that_a_command_sets_does_not_affect_the_next_command()
    {
        Assert.Equal("-1", Text(_replica.CallOnce(Tally.Speak())!.Body));
        Assert.Equal("-1", Text(_replica.CallOnce(Tally.Speak())!.Body));
        Assert.Same(CultureInfo.InvariantCulture, CultureInfo.CurrentCulture);
    }

    [Fact]
    public void A_query_ignores_the_culture_of_its_thread_and_restores_it()
    {
        CultureInfo own = Tally.StrangeCulture();
        CultureInfo.CurrentCulture = own;
        var body = new ArrayBufferWriter<byte>();
        Assert.Equal(ReplyStatus.Ok, _replica.Machine.Query(new ReadOnlySequence<byte>(Tally.Speak()), body, out _, out _));
        Assert.Equal("-1", Text(Convert.ToHexString(body.WrittenSpan)));
        Assert.Same(own, CultureInfo.CurrentCulture);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_scope_restores_the_callers_culture_and_context_also_if_their_flow_is_suppressed(bool isSuppressed)
    {
        var local = new AsyncLocal<int> { Value = 1 };
        CultureInfo own = CultureInfo.CurrentCulture = Tally.StrangeCulture();
        using (isSuppressed ? ExecutionContext.SuppressFlow() : (IDisposable?)null)
        {
            using (InvariantCultureScope.Enter())
            {
                Assert.Same(CultureInfo.InvariantCulture, CultureInfo.CurrentCulture);
                CultureInfo.CurrentCulture = Tally.StrangeCulture();
            }

            Assert.Same(own, CultureInfo.CurrentCulture);
            Assert.Equal((1, isSuppressed), (local.Value, ExecutionContext.IsFlowSuppressed()));
        }
    }

    [Fact]
    public void The_scope_allocates_nothing_on_a_thread_with_a_culture()
    {
        CultureInfo.CurrentCulture = Tally.StrangeCulture();
        InvariantCultureScope.Enter().Dispose();

        long before = GC.GetAllocatedBytesForCurrentThread();
        InvariantCultureScope.Enter().Dispose();

        Assert.Equal(0, GC.GetAllocatedBytesForCurrentThread() - before);
    }

    private static string Text(string body) => Encoding.UTF8.GetString(Convert.FromHexString(body)[1..]);
}
