using System.Runtime.InteropServices;

namespace ReplicatedState.Cli.Output;

/// <summary>Finds out whether standard output is still read. .NET hides a broken pipe, so <c>--watch | head</c> would never end.</summary>
internal static partial class StandardOutput
{
    private const short Writable = 0x04;
    private const short ErrorOrHangUp = 0x08 | 0x10;

    public static bool HasReader
    {
        get
        {
            var output = new PollDescriptor { Descriptor = 1, Wanted = Writable, Found = 0 };
            return OperatingSystem.IsWindows() || Poll(ref output, 1, 0) <= 0 || (output.Found & ErrorOrHangUp) == 0;
        }
    }

    [LibraryImport("libc", EntryPoint = "poll")]
    private static partial int Poll(ref PollDescriptor descriptors, nuint count, int timeoutMs);

    [StructLayout(LayoutKind.Sequential)]
    private struct PollDescriptor
    {
        public int Descriptor;
        public short Wanted;
        public short Found;
    }
}
