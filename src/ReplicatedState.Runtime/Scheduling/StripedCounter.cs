using System.Numerics;

namespace ReplicatedState.Runtime.Scheduling;

/// <summary>A counter to which many cores add at once, each in a cache line of its own. Any thread.</summary>
/// <param name="isStriped">False for a single number, where threads seldom meet.</param>
internal readonly struct StripedCounter(bool isStriped)
{
    /// <summary>128 bytes: the line of some ARM processors, and the pair of lines that others fetch together.</summary>
    private const int Spacing = 16;

    private static readonly int Stripes = (int)BitOperations.RoundUpToPowerOf2((uint)Math.Min(Environment.ProcessorCount, 64));

    /// <summary>Striped cells begin after one gap, because every access reads the array's length.</summary>
    private readonly long[] _cells = new long[isStriped ? (Stripes + 1) * Spacing : 1];

    /// <summary>The cell of the calling thread's core. Change it only by <see cref="Interlocked"/>.</summary>
    public ref long Cell => ref _cells[_cells.Length == 1 ? 0 : ((Thread.GetCurrentProcessorId() & (Stripes - 1)) + 1) * Spacing];

    public long Sum()
    {
        long sum = 0;
        for (int at = 0; at < _cells.Length; at += Spacing)
            sum += Volatile.Read(ref _cells[at]);
        return sum;
    }
}
