using System.Globalization;
using System.Net;
using System.Net.Sockets;

namespace BankSample.Demonstration;

/// <summary>Finds ports on which no program listens.</summary>
/// <remarks>
/// The ports are below the range that the operating system uses for outgoing connections. Otherwise, while a node is down, an outgoing
/// connection could get the node's port as its local port. A connection to that port could even connect to itself.
/// </remarks>
internal static class FreePorts
{
    private const int Lowest = 10_000;
    private const int Highest = 20_000;

    /// <summary>Returns a number of different ports that are free at this moment.</summary>
    public static int[] Find(int count)
    {
        int end = Math.Min(FirstEphemeralPort(), Highest);
        var ports = new List<int>(count);
        for (int attempt = 0; ports.Count < count; attempt++)
        {
            if (attempt > 10_000)
                throw new InvalidOperationException($"Found only {ports.Count} of {count} free ports between {Lowest} and {end}.");
            int port = Random.Shared.Next(Lowest, end);
            if (!ports.Contains(port) && IsFree(port))
                ports.Add(port);
        }

        return [.. ports];
    }

    private static bool IsFree(int port)
    {
        try
        {
            using var listener = new TcpListener(IPAddress.Loopback, port) { ExclusiveAddressUse = true };
            listener.Start();
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }

    private static int FirstEphemeralPort()
    {
        const string LinuxRange = "/proc/sys/net/ipv4/ip_local_port_range";
        if (File.Exists(LinuxRange)
            && int.TryParse(
                File.ReadAllText(LinuxRange).Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries)[0],
                CultureInfo.InvariantCulture,
                out int first)
            && first > Lowest + 1000)
            return first;
        // IANA suggests 49152 as the first port; older Linux and BSD systems start at 32768.
        return 32_768;
    }
}
