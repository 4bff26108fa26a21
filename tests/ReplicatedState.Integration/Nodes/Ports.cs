using System.Net;
using System.Net.Sockets;

namespace ReplicatedState.Integration.Nodes;

/// <summary>
/// Ports for nodes, which nobody else takes while a node is down: they are below the range from which the system assigns ports, and test
/// processes claim them in blocks.
/// </summary>
internal static class Ports
{
    private const int Lowest = 21_000;
    private const int Count = 10_000;
    private const int BlockSize = 100;
    private static readonly Lock Gate = new();
    private static readonly string Folder = Path.Combine(Path.GetTempPath(), $"replicated-state-ports-{Environment.UserName}");
    private static readonly Dictionary<int, FileStream> Claims = []; // locked until the process ends
    private static int _next = Environment.ProcessId % Count;

    /// <summary>A free port that was not returned before.</summary>
    public static int Take()
    {
        lock (Gate)
        {
            for (int tried = 0; tried < Count; tried++)
            {
                _next = (_next + 1) % Count;
                if (TryClaim(_next / BlockSize) && IsFree(Lowest + _next))
                    return Lowest + _next;
            }
        }

        throw new InvalidOperationException($"Each of the {Count} ports from {Lowest} on is in use, or claimed in {Folder}.");
    }

    private static bool TryClaim(int block)
    {
        if (Claims.ContainsKey(block))
            return true;
        Directory.CreateDirectory(Folder);
        try
        {
            Claims[block] = File.Open(Path.Combine(Folder, $"{block}"), FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
            return true;
        }
        catch (IOException)
        {
            return false;
        }
    }

    /// <summary>The probe doesn't listen: a process that another test starts meanwhile would keep the listener open for a moment.</summary>
    private static bool IsFree(int port)
    {
        try
        {
            using var probe = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
            probe.Bind(new IPEndPoint(IPAddress.Loopback, port));
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }
}
