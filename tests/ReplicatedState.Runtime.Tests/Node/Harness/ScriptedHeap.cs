using ReplicatedState.Runtime.Memory;

namespace ReplicatedState.Runtime.Tests.Node.Harness;

/// <summary>A heap that a test fills.</summary>
internal sealed class ScriptedHeap : IHeap
{
    public long LimitBytes { get; set; } = 100 << 20;

    public long UsedBytes => LimitBytes * (LivePercent + GarbagePercent) / 100;

    public long SurvivingBytes => LimitBytes * LivePercent / 100;

    public long CommittedBytes => UsedBytes;

    public long AllocatedByThread => GC.GetAllocatedBytesForCurrentThread();

    public int LivePercent { get; set; }

    public int GarbagePercent { get; set; }

    public int Collections { get; private set; }

    public void Collect() => (GarbagePercent, Collections) = (0, Collections + 1);
}
