using System.ComponentModel;

namespace ReplicatedState.AspNetCore.Hosting;

/// <summary>What has to happen before the first statement of a program that hosts nodes. Generated code calls it.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class NodeProgram
{
    /// <summary>Prepares the process. Further calls change nothing.</summary>
    public static void Prepare()
    {
        PoolThreads.AvoidSpinning(Environment.ProcessorCount);
        StartRefusal.Watch();
    }
}
