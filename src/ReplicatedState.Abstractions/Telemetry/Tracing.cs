using System.Buffers.Binary;
using System.Diagnostics;

namespace ReplicatedState;

/// <summary>The source of the spans of clients and nodes.</summary>
internal static class Tracing
{
    public const string GroupTag = "replicatedstate.group";
    public const string KindTag = "replicatedstate.kind";
    public const string ErrorTag = "error.type";

    /// <summary>Tells a node that a call was left out. Without a context, the node would draw again.</summary>
    public const string NotSampled = "00-00000000000000000000000000000001-0000000000000001-00";

    public static ActivitySource Source { get; } = new("ReplicatedState");

    /// <summary>Whether a call outside any trace belongs to a share of all calls. Drawing an id for it would allocate.</summary>
#pragma warning disable RS0030 // sampling influences no result
    public static bool IsSampled(double rate) => Random.Shared.NextDouble() < rate;
#pragma warning restore RS0030

    /// <summary>Whether a trace belongs to a share of all traces. Every call of one trace gets the same answer.</summary>
    public static bool IsSampled(ActivityTraceId trace, double rate)
    {
        Span<byte> bytes = stackalloc byte[16];
        trace.CopyTo(bytes);
        return BinaryPrimitives.ReadUInt32BigEndian(bytes[^4..]) < rate * (uint.MaxValue + 1.0);
    }
}
