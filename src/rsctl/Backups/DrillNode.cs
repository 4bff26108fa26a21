using Microsoft.Extensions.Logging.Abstractions;
using ReplicatedState.Runtime.Administration;
using ReplicatedState.Runtime.Encodings;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Options;
using ReplicatedState.Runtime.Recovery;
using ReplicatedState.Runtime.Scheduling;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Runtime.Transport;
using ReplicatedState.Storage.ZoneTree;

namespace ReplicatedState.Cli.Backups;

/// <summary>A node in a temporary directory, without a network.</summary>
/// <remarks>It never campaigns. So it appends no entry and fires no timer, and its state stays the one that was restored.</remarks>
internal sealed class DrillNode : IAsyncDisposable
{
    private static readonly TimeSpan LookInterval = TimeSpan.FromMilliseconds(5);
    private static readonly SystemClock Clock = new();

    private readonly IDisk _disk = LocalDisk.ForThisSystem();
    private readonly string _path = Directory.CreateTempSubdirectory("rsctl-drill-").FullName;
    private readonly ThreadedScheduler _scheduler = new(Clock);
    private ReplicatedNode? _node;

    public void Restore(BackupFile backup) =>
        new BackupRestore(_disk, new SystemEntropy(), OpenStore).Run(backup, _path, backup.Header.Node);

    public void Start(BackupFile backup, MachineRegistration[] machines)
    {
        AcceptEncodings(machines);
        var node = new ReplicatedNode(
            new NodeOptions
            {
                Name = backup.Header.Node,
                ClusterLabel = backup.Cluster.Label,
                PeerAddress = "drill.invalid:1",
                Raft = new RaftOptions { MayCampaign = false },
                Advanced = new AdvancedOptions { AutoSnapshot = false },
                Storage = new StorageOptions { Path = _path, LowSpaceBytes = 0, ReserveBytes = 0, EncryptionKey = backup.Key },
            },
            new NodeServices
            {
                OpenLogStore = OpenStore,
                Disk = _disk,
                Transport = new NoNetwork(),
                Scheduler = _scheduler,
                Clock = Clock,
                Entropy = new SystemEntropy(),
                Loggers = NullLoggerFactory.Instance,
            },
            machines);
        node.Start();
        _node = node;
    }

    public GroupStatus? StatusOf(string group) => _node?.Status.Groups.FirstOrDefault(status => status.Name == group);

    /// <summary>Waits until a machine has applied its whole log, and returns the hash of its state.</summary>
    public async Task<UInt128?> HashAsync(SavedRange group, CancellationToken cancellation)
    {
        while (true)
        {
            GroupStatus? status = StatusOf(group.Name);
            if ((_node!.Failure?.Sentence ?? status?.HaltReason) is { } reason)
                throw new ToolException(ExitCode.Failed, $"The drill failed. The restored node says: {reason}");
            if (status?.Applied >= group.LastIndex)
                return (await StateInspection.RunAsync(_node.Carry, group.Name).WaitAsync(cancellation)).StateHash;
            await Task.Delay(LookInterval, TimeProvider.System, cancellation);
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (_node is not null)
        {
            var stopped = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            _node.Stop(stopped.SetResult);
            await stopped.Task;
        }

        _scheduler.Dispose();
        _disk.DeleteDirectory(_path);
    }

    private static ZoneTreeLogStore OpenStore(DataDirectory directory) => ZoneTreeLogStore.Open(directory.Disk, directory.LogPath);

    /// <summary>A binary that is new to the data would wait for a leader. One that would misread the data still halts.</summary>
    private void AcceptEncodings(MachineRegistration[] machines)
    {
        using var directory = DataDirectory.Open(_disk, _path);
        var encodings = new EncodingFile(_disk, directory.EncodingsPath);
        foreach (MachineRegistration machine in machines.Where(machine => encodings.WhyMisread(machine.Definition.Manifest) is null))
            encodings.Learn(machine.Definition.Manifest);
        encodings.Save();
    }

    private sealed class NoNetwork : ITransport
    {
        public void Start(ITransportReceiver receiver)
        {
            // Nothing listens.
        }

        public IPeerLink Connect(string address, IPeerDialler dialler) => throw new InvalidOperationException("A drill has no peers.");

        public void Dispose()
        {
            // Nothing was opened.
        }
    }
}
