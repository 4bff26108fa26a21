using System.ComponentModel;
using System.Globalization;
using System.Reflection;
using System.Runtime.InteropServices;
using ReplicatedState.Consensus;

namespace ReplicatedState.Runtime.Apply;

/// <summary>
/// Separates exceptions that may occur on one replica and not on another from those that are the command's own, deterministic result.
/// </summary>
/// <remarks>
/// Memory, stack, loading of types and libraries, installed cultures and time zones, files, network, time and threads differ between hosts.
/// A replica that recorded such a failure as the command's reply would diverge from those on which the command succeeded, so it halts
/// instead.
/// </remarks>
internal static class ReplicaLocalFailure
{
    /// <summary>COR_E_IO. An error of the operating system has a code of its own.</summary>
    private const int GeneralIoError = unchecked((int)0x80131620);

    /// <summary>True if the exception, or one that it wraps, may have occurred on this replica alone.</summary>
    public static bool Explains(Exception exception, int behaviorLevel)
    {
        for (Exception? at = exception; at is not null; at = at.InnerException)
        {
            if (IsLocal(at) && !(behaviorLevel >= BehaviorLevels.MalformedInput && IsOfStreamInMemory(at)))
                return true;
            if (at is AggregateException { InnerExceptions.Count: > 1 } several
                && several.InnerExceptions.Any(inner => Explains(inner, behaviorLevel)))
                return true;
        }

        return false;
    }

    /// <summary>What <see cref="BinaryReader"/> and <see cref="MemoryStream"/> throw for a caller's short or malformed bytes.</summary>
    private static bool IsOfStreamInMemory(Exception exception) =>
        exception is EndOfStreamException || (exception.GetType() == typeof(IOException) && exception.HResult == GeneralIoError);

    private static bool IsLocal(Exception exception) => exception is
        OutOfMemoryException or InsufficientExecutionStackException or StackOverflowException
        or TypeLoadException or TypeInitializationException or ReflectionTypeLoadException or MissingMemberException
        or BadImageFormatException or InvalidProgramException
        or IOException or UnauthorizedAccessException
        or TimeoutException or OperationCanceledException
        or ThreadInterruptedException or ThreadAbortException or ThreadStartException
        or CultureNotFoundException or TimeZoneNotFoundException or InvalidTimeZoneException or HttpRequestException
        or ExternalException or Win32Exception or AccessViolationException or PlatformNotSupportedException
        or InvariantViolationException;
}
