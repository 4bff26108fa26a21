using System.Globalization;

namespace ReplicatedState.Benchmarks.Comparison;

/// <summary>Measures how long a hypervisor keeps the cores from this virtual machine. No figure of a process shows that.</summary>
internal sealed class StolenTime
{
    private readonly (long Stolen, long All) _began = ReadTicks();

    /// <summary>The share of all cores since this object was created.</summary>
    public double Share
    {
        get
        {
            (long stolen, long all) = ReadTicks();
            return (double)(stolen - _began.Stolen) / Math.Max(1, all - _began.All);
        }
    }

    /// <summary>The eighth column is the stolen time. Those after it count parts of the first two again.</summary>
    private static (long Stolen, long All) ReadTicks()
    {
        long[] ticks = [.. File.ReadLines("/proc/stat").First().Split(' ', StringSplitOptions.RemoveEmptyEntries)[1..9]
            .Select(static column => long.Parse(column, CultureInfo.InvariantCulture))];
        return (ticks[^1], ticks.Sum());
    }
}
