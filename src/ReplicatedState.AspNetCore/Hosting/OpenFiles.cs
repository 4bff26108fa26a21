using System.Globalization;

namespace ReplicatedState.AspNetCore.Hosting;

/// <summary>Checks that clients can't use up the process's descriptors. Without one, a write stops the node, or .NET aborts.</summary>
internal static class OpenFiles
{
    /// <summary>Assemblies, log, snapshots and peers. A small node has about 290 open, and ZoneTree adds up to 192 of its parts.</summary>
    private const int BesidesConnections = 768;

    /// <summary>The warning for this process; null if its limit suffices or is unknown.</summary>
    public static string? Warning(int connectionsMax)
    {
        if (!OperatingSystem.IsLinux())
            return null;
        try
        {
            using var limits = new StreamReader("/proc/self/limits");
            return Warning(connectionsMax, limits.ReadToEnd());
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <summary>The warning for the text of <c>/proc/PID/limits</c>.</summary>
    public static string? Warning(int connectionsMax, string limits)
    {
        long needed = (long)connectionsMax + BesidesConnections;
        string? soft = limits.Split("Max open files") is [_, var rest] ? rest.TrimStart().Split(' ')[0] : null;
        return long.TryParse(soft, CultureInfo.InvariantCulture, out long limit) && limit < needed
            ? $"This process may open {limit} files, and needs about {needed} with transport.max_connections of {connectionsMax}. "
                + "Many clients could end it. Raise the limit (ulimit -n, LimitNOFILE), or lower transport.max_connections."
            : null;
    }
}
