using System.Net;
using System.Net.Sockets;
using System.Reflection;
using Microsoft.AspNetCore.Hosting.Server;

namespace ReplicatedState.AspNetCore.Hosting;

/// <summary>
/// Isolates nodes that tests and build tools start.
/// <para>
/// Under <c>WebApplicationFactory</c>, a node gets its own port and data directory if they aren't configured: each test class creates a
/// node beside the others, and expects it to be empty.
/// </para>
/// <para>
/// A build that writes the application's OpenAPI document also starts the application, with the settings of the real node. That node forms
/// a cluster of its own, whatever is configured.
/// </para>
/// </summary>
/// <param name="server">The application's web server.</param>
/// <param name="program">The name of the process's entry assembly.</param>
internal sealed class TestIsolation(IServer? server, string? program) : IDisposable
{
    private const string TestServer = "Microsoft.AspNetCore.TestHost.TestServer";
    private const string TestRunner = "testhost";
    private const string DocumentTool = "GetDocument.Insider";
    private static readonly ConsensusOptions Defaults = new();

    /// <summary>With these, a test project is its own program, and the entry assembly's name tells nothing.</summary>
    private static readonly string[] TestLibraries = ["Microsoft.AspNetCore.TestHost", "Microsoft.Testing.Platform", "xunit.v3.core"];

    private string? _directory;
    private int _port;

    /// <summary>
    /// Whether another program of this process runs the application, as tests do. The application's <c>consensus.yaml</c> then describes
    /// another node than the one that is started here.
    /// </summary>
    public static bool IsStartedByAnotherProgram(string application) => IsStartedByAnotherProgram(
        application,
        Assembly.GetEntryAssembly()?.GetName().Name,
        [.. AppDomain.CurrentDomain.GetAssemblies().Select(static assembly => assembly.GetName().Name)]);

    /// <summary>The same, by the names of assemblies. A launcher may name its web library as the application.</summary>
    public static bool IsStartedByAnotherProgram(string application, string? entry, string?[] loaded) =>
        entry is not null
        && entry != application
        && loaded.Contains(application)
        && (entry is DocumentTool or TestRunner || TestLibraries.Any(loaded.Contains));

    /// <summary>Replaces the port and the data directory where they have their default values.</summary>
    public void Apply(ConsensusOptions options)
    {
        if (program == DocumentTool)
        {
            options.Peers.Clear();
            (options.Discovery.Type, options.Discovery.ExpectedNodes) = (Defaults.Discovery.Type, 0);
            options.Backup.Interval = TimeSpan.Zero;
            (options.Bootstrap, options.BindAddr, options.AdvertiseAddr, options.BindPort, options.Storage.Path) =
                (Defaults.Bootstrap, "127.0.0.1", Defaults.AdvertiseAddr, Defaults.BindPort, Defaults.Storage.Path);
        }
        else if (server?.GetType().FullName != TestServer || options.Peers.Count > 0)
        {
            return;
        }

        if (options.Storage.Path == Defaults.Storage.Path)
            options.Storage.Path = _directory ??= Directory.CreateTempSubdirectory("replicatedstate-test-").FullName;
        if (options.BindPort == 0)
            options.BindPort = _port = _port == 0 ? FreePort() : _port;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        if (_directory is null)
            return;
        try
        {
            Directory.Delete(_directory, recursive: true);
        }
        catch (IOException)
        {
            // A node that wasn't stopped still writes. The operating system deletes its temporary files later.
        }
    }

    private static int FreePort()
    {
        using var probe = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        probe.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        return ((IPEndPoint)probe.LocalEndPoint!).Port;
    }
}
