using ReplicatedState.CrashSweep.Workload;
using ReplicatedState.Runtime.Storage;

namespace ReplicatedState.CrashSweep;

/// <summary>The store in memory promises nothing about a crash. A point compares it with the model after one more sync.</summary>
internal static class MemorySweep
{
    public static IEnumerable<Point> Run(ulong seed)
    {
        using var store = new MemoryLogStore();
        var model = new LogModel();
        var workload = new LogWorkload(store, model, seed);
        for (int point = 0; point < 500; point++)
        {
            yield return Point.Of("no fault", () =>
            {
                workload.Run(syncs: 1);
                model.Verify(store);
                return Outcome.Intact;
            });
        }
    }
}
