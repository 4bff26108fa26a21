namespace ReplicatedState.Abstractions.Tests.Client;

public sealed class ObjectPoolTests
{
    [Fact]
    public void Few_callers_reuse_few_objects_after_a_peak()
    {
        for (int i = 0; i < 1000; i++)
            ObjectPool<AfterPeak>.Return(new AfterPeak(), keptMax: 1000);
        var used = new HashSet<AfterPeak>();

        for (int round = 0; round < 100; round++)
        {
            AfterPeak[] taken = [.. Enumerable.Range(0, 30).Select(_ => ObjectPool<AfterPeak>.Take()!)];
            used.UnionWith(taken);
            Array.ForEach(taken, item => ObjectPool<AfterPeak>.Return(item, keptMax: 1000));
        }

        Assert.InRange(used.Count, 30, 60);
    }

    [Fact]
    public void Another_thread_takes_each_object_once_up_to_the_limit()
    {
        var returning = new Thread(() =>
        {
            for (int i = 0; i < 1000; i++)
                ObjectPool<Passed>.Return(new Passed(), keptMax: 100);
        });
        returning.Start();
        returning.Join();

        Passed[] taken = [.. Enumerable.Range(0, 1000).Select(_ => ObjectPool<Passed>.Take()).OfType<Passed>()];

        Assert.Equal((100, 100), (taken.Length, taken.Distinct().Count()));
    }

    private sealed class AfterPeak;

    private sealed class Passed;
}
