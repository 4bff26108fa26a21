using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace ReplicatedState.Integration.Nodes.Deployment;

/// <summary>
/// Runs images as a container engine does: as process 1, under the image's user, in a read-only root. The containers share a network that
/// has no connection to that of the computer.
/// </summary>
internal sealed partial class ContainerHost : IAsyncDisposable
{
    private const string BridgeScript = """
        ip link add hub address 02:00:00:00:00:01 type bridge; ip address add 192.0.2.1/24 dev hub; ip link set hub up; ip link set lo up
        echo ready; exec cat
        """;

    private const string StartScript = """
        bridge=$1; address=$2; root=$3; hosts=$4; shift 4
        ip link add eth0 type veth peer name "v$address" netns "$bridge"
        nsenter -t "$bridge" -n ip link set "v$address" master hub up
        ip address add "$address/24" dev eth0; ip link set eth0 up; ip link set lo up
        mkdir -p "$root/dev" "$root/proc"
        mount --bind "$root" "$root"
        for file in /dev/null /dev/urandom; do touch "$root$file"; mount --bind $file "$root$file"; done
        touch "$root/etc/hosts"; mount --bind "$hosts" "$root/etc/hosts"
        while [ "$1" != -- ]; do mkdir -p "$root$2"; mount --bind "$1" "$root$2"; shift 2; done
        mount -o remount,bind,ro "$root"
        shift; exec env -i "$@"
        """;

    private readonly string _root = Directory.CreateTempSubdirectory("containers-").FullName;
    private readonly BankProcess _bridge = BankProcess.StartCommand(["unshare", "-n", "sh", "-ec", BridgeScript]);
    private readonly Dictionary<string, string> _addresses = new() { ["localhost"] = "127.0.0.1" };
    private readonly List<Container> _containers = [];
    private readonly HttpClient _http;

    public ContainerHost() => _http = new HttpClient(new SocketsHttpHandler { UseProxy = false, ConnectCallback = ConnectAsync });

    /// <summary>The address of the next container. Every start gets another one.</summary>
    public string NextAddress => $"192.0.2.{_containers.Count + 10}";

    /// <summary>A folder like a new volume for a user: it has a lost+found, which only root may read.</summary>
    public async Task<string> NewVolumeAsync(long user)
    {
        string path = Path.Combine(_root, Path.GetRandomFileName());
        await Programs.RunAsync("install", "-d", "-m", "2775", "-g", $"{user}", path);
        await Programs.RunAsync("mkdir", "-m", "700", $"{path}/lost+found");
        return path;
    }

    public async Task<Container> StartAsync(string dnsName, Image image, params IEnumerable<(string Source, string Target)> mounts)
    {
        await _bridge.SaysAsync("ready");
        string address = _addresses[dnsName] = NextAddress;
        await File.WriteAllLinesAsync($"{_root}/hosts", _addresses.Select(static entry => $"{entry.Value} {entry.Key}"));
        var process = BankProcess.StartCommand(
        [
            "unshare", "-mn", "sh", "-ec", StartScript, "sh", $"{_bridge.Id}", address, image.Root, $"{_root}/hosts",
            .. mounts.SelectMany(static mount => new[] { mount.Source, mount.Target }), "--", .. image.Variables,
            Programs.Require("unshare"), "-pf", "--mount-proc", "-R", image.Root, "-w", image.WorkingDirectory,
            "-S", $"{image.User}", "-G", $"{image.User}", .. image.Command,
        ]);
        _containers.Add(new Container(process, address, image.User, _http));
        return _containers[^1];
    }

    public async ValueTask DisposeAsync()
    {
        _http.Dispose();
        foreach (Container container in _containers)
            await container.Process.DisposeAsync();
        await _bridge.DisposeAsync();
        Directory.Delete(_root, recursive: true);
    }

    [LibraryImport("libc", EntryPoint = "setns")]
    private static partial int EnterNamespace(SafeFileHandle file, int kind);

    private async ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext context, CancellationToken cancellationToken)
    {
        // A socket belongs to the network of the thread that creates it, so that thread does nothing else.
        using SafeFileHandle network = File.OpenHandle($"/proc/{_bridge.Id}/ns/net");
        Socket? socket = null;
        var thread = new Thread(() => socket = EnterNamespace(network, 0) == 0 ? new Socket(SocketType.Stream, ProtocolType.Tcp) : null);
        thread.Start();
        thread.Join();
        Assert.NotNull(socket);
        try
        {
            await socket.ConnectAsync(IPAddress.Parse(context.DnsEndPoint.Host), context.DnsEndPoint.Port, cancellationToken);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
