using System.IO.Hashing;
using System.Text;

namespace ReplicatedState.Transport.Clients;

/// <summary>
/// Caches the machine names that clients send, so that a call needn't allocate a string. Safe for concurrent use without locks.
/// </summary>
internal static class MachineNames
{
    private const int Slots = 1024;
    private const int CachedBytesMax = 256;
    private static readonly string?[] Seen = new string?[Slots];

    /// <summary>Returns the name; null if none was sent.</summary>
    public static string? Get(ReadOnlySpan<byte> utf8)
    {
        if (utf8.IsEmpty)
            return null;
        if (utf8.Length > CachedBytesMax)
            return Encoding.UTF8.GetString(utf8);
        int slot = (int)(XxHash3.HashToUInt64(utf8) % Slots);
        string? seen = Volatile.Read(ref Seen[slot]);
        if (seen is not null && Ascii.Equals(utf8, seen))
            return seen;
        string name = Encoding.UTF8.GetString(utf8);
        Volatile.Write(ref Seen[slot], name);
        return name;
    }
}
