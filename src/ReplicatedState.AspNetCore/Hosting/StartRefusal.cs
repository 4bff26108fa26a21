using System.ComponentModel;
using System.Text.Json;
using Microsoft.AspNetCore.Connections;

namespace ReplicatedState.AspNetCore.Hosting;

/// <summary>
/// Ends the process with exit code 1 and one line of explanation if the node refuses to start and the program doesn't catch the exception.
/// By default, the runtime would print a page of text and abort.
/// </summary>
/// <remarks><see cref="NodeProgram"/> calls it before the program's first statement.</remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class StartRefusal
{
    private static int _isWatched;
    private static volatile bool _isStopping;

    /// <summary>Installs the handler, once however often it is called.</summary>
    public static void Watch()
    {
        if (Interlocked.Exchange(ref _isWatched, 1) == 0)
            AppDomain.CurrentDomain.UnhandledException += OnUnhandled;
        ProcessOne.Watch();
    }

    /// <summary>The application was asked to stop. If it is still starting, the host then ends its start by an exception.</summary>
    internal static void OnStopping() => _isStopping = true;

    private static void OnUnhandled(object sender, UnhandledExceptionEventArgs unhandled)
    {
        if (unhandled is { IsTerminating: true, ExceptionObject: OperationCanceledException } && _isStopping)
            Environment.Exit(Environment.ExitCode); // a node that has failed stops the application too
        if (!unhandled.IsTerminating || SentenceOf(unhandled.ExceptionObject) is not { } sentence)
            return;
        Console.Error.WriteLine(sentence);
        Environment.Exit(1);
    }

    private static string? SentenceOf(object error) => error switch
    {
        InvalidConfigurationException or StorageFailedException => ((Exception)error).Message,
        IOException { InnerException: AddressInUseException } taken =>
            $"{taken.Message} Set http_port of the node, or the application's own URLs, to a free port.",
        // The exception names the file, and its inner exception describes the mistake.
        InvalidDataException { InnerException: { } cause } unreadable
            when unreadable.Message.Contains(" configuration ", StringComparison.Ordinal) =>
            $"{unreadable.Message} {CauseOf(cause)}",
        _ => null,
    };

    private static string CauseOf(Exception error) => error.GetBaseException() switch
    {
        // The exception counts lines from 0, editors from 1.
        JsonException { LineNumber: { } line } json => $"Line {line + 1}: {json.Message.Split(" LineNumber:")[0]}",
        Exception cause => cause.Message,
    };
}
