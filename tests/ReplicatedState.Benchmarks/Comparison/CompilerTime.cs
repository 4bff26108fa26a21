using System.Diagnostics;
using System.Globalization;

namespace ReplicatedState.Benchmarks.Comparison;

/// <summary>Measures the threads on which .NET optimizes methods. Until they rest, a node runs slower code and pays for them.</summary>
internal static class CompilerTime
{
    /// <summary>Such a thread ends after four idle seconds, and its time can't be read afterwards.</summary>
    private static readonly TimeSpan SampleInterval = TimeSpan.FromSeconds(1);

    /// <summary>The share of one core that those threads of all nodes take while some work lasts.</summary>
    public static async Task<double> ShareDuringAsync(Cluster cluster, Task work)
    {
        var time = Stopwatch.StartNew();
        Dictionary<string, long> before = [], latest = [];
        Sample(cluster, before);
        while (!work.IsCompleted)
        {
            await work.WaitAsync(SampleInterval).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            Sample(cluster, latest);
        }

        return latest.Sum(thread => thread.Value - before.GetValueOrDefault(thread.Key)) / time.Elapsed.TotalNanoseconds;
    }

    private static void Sample(Cluster cluster, Dictionary<string, long> nanoseconds)
    {
        foreach (string thread in cluster.Processes.SelectMany(static id => Directory.GetDirectories($"/proc/{id}/task")))
        {
            try
            {
                if (File.ReadAllText($"{thread}/comm").StartsWith(".NET Tiered", StringComparison.Ordinal))
                    nanoseconds[thread] = long.Parse(File.ReadAllText($"{thread}/schedstat").Split(' ')[0], CultureInfo.InvariantCulture);
            }
            catch (IOException)
            {
                // The thread has just ended.
            }
        }
    }
}
