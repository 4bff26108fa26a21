namespace ReplicatedState.AspNetCore.Hosting;

/// <summary>Ends the first process of a container after an unhandled exception.</summary>
/// <remarks>
/// The runtime ends a process by SIGABRT, which Linux ignores for process 1. That process then has a segmentation fault, or keeps running.
/// </remarks>
internal static class ProcessOne
{
    private const int AbortedExitCode = 134;

    /// <summary>Installs the handler behind all that exist, because no later one would run.</summary>
    public static void Watch()
    {
        // The runtime writes a crash dump only if it ends the process itself.
        if (Environment.ProcessId != 1 || Environment.GetEnvironmentVariable("DOTNET_DbgEnableMiniDump") == "1")
            return;
        AppDomain.CurrentDomain.UnhandledException -= OnUnhandled;
        AppDomain.CurrentDomain.UnhandledException += OnUnhandled;
    }

    private static void OnUnhandled(object sender, UnhandledExceptionEventArgs unhandled)
    {
        try
        {
            Console.Error.WriteLine($"Unhandled exception. {unhandled.ExceptionObject}");
        }
        finally
        {
            Environment.Exit(AbortedExitCode);
        }
    }
}
