using System.Globalization;

namespace ReplicatedState.Benchmarks.Comparison;

/// <summary>The resident memory of a process, in bytes.</summary>
/// <param name="Files">Mapped files: the program and its libraries, which processes share, and a log that is mapped.</param>
/// <param name="Code">Compiled code and loaded types. .NET keeps them in a file in memory, unless the nodes are profiled.</param>
/// <param name="Rest">Mostly the heap.</param>
internal sealed record ResidentMemory(long Files, long Code, long Rest)
{
    public long Total => Files + Code + Rest;

    /// <summary>Each mapping is a line with its range and its file, if any, and then lines of the form <c>Name: value</c>.</summary>
    public static ResidentMemory Of(int process)
    {
        long files = 0, code = 0, rest = 0;
        string file = "";
        foreach (string[] words in File.ReadLines($"/proc/{process}/smaps")
            .Select(static line => line.Split(' ', 6, StringSplitOptions.RemoveEmptyEntries)))
        {
            if (!words[0].EndsWith(':'))
                file = words.ElementAtOrDefault(5) ?? "";
            if (words[0] != "Rss:")
                continue;
            long bytes = 1024 * long.Parse(words[1], CultureInfo.InvariantCulture);
            if (file.Contains("doublemapper", StringComparison.Ordinal))
                code += bytes;
            else if (file.StartsWith('/'))
                files += bytes;
            else
                rest += bytes;
        }

        return new ResidentMemory(files, code, rest);
    }
}
