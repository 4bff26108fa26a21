using System.Buffers.Binary;
using System.Diagnostics;

namespace ReplicatedState;

/// <summary>The source of the spans of clients and nodes.</summary>
internal static class Tracing
{
    public const string GroupTag = "replicatedstate.group";
    public const string KindTag = "replicatedstate.kind";
    public const string ErrorTag = "error.type";

    public static ActivitySource Source { get; } = new("ReplicatedState");

    /// <summary>Whether a trace belongs to a share of all traces. Every call of one trace gets the same answer.</summary>
    public static bool IsSampled(ActivityTraceId trace, double rate)
    {
        Span<byte> bytes = stackalloc byte[16];
        trace.CopyTo(bytes);
        return BinaryPrimitives.ReadUInt32BigEndian(bytes[^4..]) < rate * (uint.MaxValue + 1.0);
    }
}
