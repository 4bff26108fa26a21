using Microsoft.Extensions.Logging;

namespace ReplicatedState.AspNetCore;

/// <summary>What the node logs, and in which format: keys <c>observability.logging.*</c>.</summary>
public sealed class LoggingSection
{
    /// <summary>
    /// The lowest level of the categories <c>ReplicatedState.*</c>. Null, the default: the application's settings decide.
    /// </summary>
    public LogLevel? Level { get; set; }

    /// <summary>Whether the console log of the whole process is written as JSON lines. Default: false.</summary>
    public bool EnableStructured { get; set; }

    /// <summary>Whether every step of the Raft cores is logged, each commit among them. Default: false.</summary>
    public bool LogRaftDetails { get; set; }
}
