using ReplicatedState.AspNetCore.Hosting;

namespace ReplicatedState.AspNetCore.Tests.Idle;

/// <summary>A process whose memory a test describes.</summary>
internal sealed class ScriptedProcess : IProcessMemory
{
    public TimeSpan CpuTime { get; set; }

    public TimeSpan CompilerTime { get; set; }

    public TimeSpan ReleaseTime { get; set; }

    public int Trims { get; private set; }

    public long AllocatedBytes { get; set; }

    public long HeapBytes { get; set; }

    public long GapBytes { get; set; }

    public long LargeBytes { get; set; }

    public bool AllowsPause { get; set; } = true;

    public bool MayCompact { get; set; } = true;

    public int Releases { get; private set; }

    public int Collections { get; private set; }

    public long MeasureLargeBytes() => LargeBytes;

    public int Emptyings { get; private set; }

    public void EmptyPools() => Emptyings++;

    public void CollectInBackground() => Collections++;

    public void TrimNativeHeap() => Trims++;

    public long Release()
    {
        CpuTime += ReleaseTime;
        return ++Releases;
    }
}
