using System.Diagnostics;
using System.Globalization;
using System.Text.RegularExpressions;

namespace ReplicatedState.Benchmarks.Comparison;

/// <summary>Samples all cores with Linux perf while a system is under load, and tells whose code took their time.</summary>
/// <remarks>
/// Outside the kernel, a sample belongs to the innermost caller that is no general library. So the part of a system includes the
/// serializer, the state machine, and the garbage collections that it sets off.
/// </remarks>
internal sealed partial class Profile(Cluster cluster)
{
    private static readonly TimeSpan Duration = TimeSpan.FromSeconds(10);
    private readonly List<(Part Part, string Method)> _samples = [];
    private int _copying;

    private enum Part
    {
        Generator,
        Service,
        Kernel,
        Runtime,
        ZoneTree,
        System,
        Idle,
    }

    public static string Header =>
        "\n| % of all cores | generator | gRPC service | kernel | .NET | ZoneTree | the system | idle | its largest method | copying |\n"
        + "|---|--:|--:|--:|--:|--:|--:|--:|--:|--:|";

    /// <summary>Returns a row of the table. The nodes must write perf maps, as compare.sh arranges.</summary>
    public static async Task<string> MeasureAsync(Cluster cluster, Step step, string directory)
    {
        string file = Path.Combine(directory, "perf.data");
        Task load = Load.MeasureAsync(cluster, step, Duration + TimeSpan.FromSeconds(3));
        await Task.Delay(TimeSpan.FromSeconds(1));
        await PerfAsync(_ => { }, "record", "-qag", "-e", "cpu-clock", "-F", "999", "-o", file, "sleep", $"{Duration.TotalSeconds}");
        await load;
        var profile = new Profile(cluster);
        await PerfAsync(profile.Read, "script", "-i", file, "-F", "pid,ip,sym,dso");
        return $"| {step}, {cluster.Name} | {profile.Shares()} |";
    }

    private static async Task PerfAsync(Action<TextReader> read, params string[] arguments)
    {
        using Process perf = Process.Start(new ProcessStartInfo("perf", arguments) { RedirectStandardOutput = true })!;
        read(perf.StandardOutput);
        await perf.WaitForExitAsync();
        if (perf.ExitCode != 0)
            throw new InvalidOperationException($"perf {arguments[0]} failed with code {perf.ExitCode}. It needs the rights of root.");
    }

    /// <summary>A sample is a line with the process id, one line for each frame from the innermost on, and an empty line.</summary>
    private void Read(TextReader script)
    {
        while (script.ReadLine() is { } first)
        {
            if (!int.TryParse(first, CultureInfo.InvariantCulture, out int process))
                continue;
            var stack = new List<string>();
            while (script.ReadLine() is { Length: > 0 } frame)
                stack.Add(frame);
            _samples.Add(OwnerOf(process, stack));
            if (_samples[^1].Part is Part.System or Part.ZoneTree && stack[0].Contains("memmove", StringComparison.OrdinalIgnoreCase))
                _copying++;
        }
    }

    private (Part, string) OwnerOf(int process, List<string> stack)
    {
        if (process == 0)
            return (Part.Idle, "");
        if (process == Environment.ProcessId)
            return (Part.Generator, "");
        if (stack.Count > 0 && stack[0].Contains("[kernel.", StringComparison.Ordinal))
            return (Part.Kernel, "");
        if (!cluster.Processes.Contains(process))
            return (Part.Idle, "");
        foreach (string method in stack.Select(frame => Method().Match(frame).Groups[1].Value))
        {
            if (Service().IsMatch(method))
                return (Part.Service, method);
            if (method.StartsWith("ZoneTree.", StringComparison.Ordinal))
                return (Part.ZoneTree, method);
            if (Replication().IsMatch(method))
                return (Part.System, method);
        }

        return (Part.Runtime, "");
    }

    private string Shares()
    {
        IEnumerable<int> parts = Enum.GetValues<Part>().Select(part => _samples.Count(sample => sample.Part == part));
        (string method, int largest) = _samples.Where(sample => sample.Part == Part.System)
            .CountBy(sample => sample.Method).DefaultIfEmpty().MaxBy(counted => counted.Value);
        Console.Error.WriteLine($"the largest method of {cluster.Name}: {method}");
        return string.Join(" | ", parts.Select(count => Percent(count, "F0")).Append(Percent(largest, "F1")).Append(Percent(_copying, "F1")));
    }

    private string Percent(int samples, string format) => (100.0 * samples / _samples.Count).ToString(format, null);

    /// <summary>A managed frame reads <c>result [assembly] Type[arguments]::Method(parameters)</c>.</summary>
    [GeneratedRegex(@" \[[\w.]+\] (\S+::[^(]+)\(")]
    private static partial Regex Method();

    [GeneratedRegex(@"^(Microsoft\.AspNetCore|Grpc|ReplicatedState\.Benchmarks\.(KvService|Wire\.Kv\b))")]
    private static partial Regex Service();

    [GeneratedRegex(@"^(ReplicatedState\.(?!Benchmarks\.Wire)|DotNext|Kommander)")]
    private static partial Regex Replication();
}
