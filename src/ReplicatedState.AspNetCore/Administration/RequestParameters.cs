using System.Globalization;
using Microsoft.AspNetCore.Http;
using ReplicatedState.AspNetCore.Calls;
using ReplicatedState.AspNetCore.Configuration;

namespace ReplicatedState.AspNetCore.Administration;

/// <summary>The parameters that requests for administration have in their URL.</summary>
internal static class RequestParameters
{
    private static readonly TimeSpan TimeoutMax = TimeSpan.FromDays(1);

    /// <summary>The <c>{id}</c> of the route.</summary>
    public static string Id(this HttpRequest request) => (string)request.RouteValues["id"]!;

    /// <summary>The group that is asked for, also as <c>?machine=</c>, like for calls; null for none.</summary>
    public static string? Group(this HttpRequest request) => request.Parameter("group") ?? request.Parameter("machine");

    /// <summary>A parameter that is true or false.</summary>
    /// <exception cref="InvalidCommandException">It is neither.</exception>
    public static bool Flag(this HttpRequest request, string name, bool otherwise) => request.Parameter(name) switch
    {
        null => otherwise,
        "" => true, // ?force
        { } text when bool.TryParse(text, out bool value) => value,
        "1" => true,
        "0" => false,
        { } text => throw new InvalidCommandException($"The parameter '{name}' is '{text}', and must be true or false."),
    };

    /// <summary>A parameter that is a whole number; null if it is missing.</summary>
    /// <exception cref="InvalidCommandException">It is none, or too low.</exception>
    public static ulong? Number(this HttpRequest request, string name, ulong min) => request.Parameter(name) switch
    {
        null => null,
        { } text when ulong.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out ulong value) && value >= min => value,
        { } text => throw new InvalidCommandException($"The parameter '{name}' is '{text}', and must be a whole number of {min} or more."),
    };

    /// <summary>How long the caller waits.</summary>
    /// <exception cref="InvalidCommandException">It is no duration, or longer than a day.</exception>
    public static TimeSpan Timeout(this HttpRequest request, TimeSpan otherwise)
    {
        if (request.Parameter("timeout") is not { } text)
            return otherwise;
        try
        {
            TimeSpan timeout = Duration.Parse(text);
            return timeout > TimeSpan.Zero && timeout <= TimeoutMax
                ? timeout
                : throw new InvalidCommandException($"The timeout is '{text}', and must be more than 0 and at most a day.");
        }
        catch (FormatException error)
        {
            throw new InvalidCommandException($"timeout: {error.Message}.", error);
        }
    }
}
