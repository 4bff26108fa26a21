using System.Diagnostics;
using System.Reflection;
using KeyValueSample;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using ReplicatedState.AspNetCore;
using ReplicatedState.Runtime.Storage;

namespace ReplicatedState.Integration.Nodes;

public sealed class RefusedMappingTests : IDisposable
{
    private readonly string _root = Directory.CreateTempSubdirectory("no-mapping-").FullName;

    public void Dispose() => Directory.Delete(_root, recursive: true);

    [Fact]
    public async Task A_node_that_cannot_map_files_names_the_journal_which_then_works_in_the_same_directory()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "!!! NO REFUSED MAPPING IS TESTED: that needs Linux.");
        using (Process mkfifo = Process.Start("mkfifo", [Path.Combine(_root, "pipe")]))
            await mkfifo.WaitForExitAsync();
        using IStorageFile pipe = LocalDisk.ForThisSystem().Open(Path.Combine(_root, "pipe"), FileOpenMode.Existing);
        IDisk disk = WithoutMapping.Over(LocalDisk.ForThisSystem(), pipe);

        await using (WebApplication refused = Create(disk, "zonetree"))
        {
            StorageFailedException error = await Assert.ThrowsAsync<StorageFailedException>(() => refused.StartAsync());
            Assert.Matches("refuses a shared writable mapping.*storage.type 'journal'", error.Message);
        }

        foreach (string? stored in new[] { null, "value" })
        {
            await using WebApplication node = Create(disk, "journal");
            await node.StartAsync();
            IKeyValueStoreClient store = node.Services.GetRequiredService<IKeyValueStoreClient>();
            Assert.Equal(stored, await store.GetAsync("key"));
            await store.SetAsync("key", "value");
            await node.Services.GetRequiredService<IConsensusService>().SnapshotAsync();
            await node.StopAsync();
        }
    }

    private WebApplication Create(IDisk disk, string store)
    {
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder(new WebApplicationOptions { ContentRootPath = _root });
        builder.Logging.ClearProviders();
        builder.Services.AddSingleton(disk);
        (int peer, int http) = (Ports.Take(), Ports.Take());
        builder.AddReplicatedState(consensus =>
        {
            (consensus.BindPort, consensus.HttpPort) = (peer, http);
            (consensus.Storage.Type, consensus.Storage.Path, consensus.Storage.LowSpace) = (store, Path.Combine(_root, "data"), 0);
        }).AddStateMachine<KeyValueStore>();
        WebApplication app = builder.Build();
        app.MapReplicatedState();
        return app;
    }

    /// <summary>The real disk, except that it maps a pipe instead of a file. The kernel refuses that as such a file system does.</summary>
    public class WithoutMapping : DispatchProxy
    {
        private (IDisk Real, IStorageFile Pipe) _targets;

        public static IDisk Over(IDisk real, IStorageFile pipe)
        {
            IDisk proxy = Create<IDisk, WithoutMapping>();
            (proxy as WithoutMapping)!._targets = (real, pipe);
            return proxy;
        }

        protected override object? Invoke(MethodInfo? targetMethod, object?[]? args)
        {
            object? result = targetMethod!.Invoke(_targets.Real, BindingFlags.DoNotWrapExceptions, null, args, null);
            return result is IStorageFile file ? new UnmappedFile(file, _targets.Pipe) : result;
        }
    }

    private sealed class UnmappedFile(IStorageFile file, IStorageFile pipe) : IStorageFile
    {
        public string Path => file.Path;

        public long Length => file.Length;

        public int Read(long offset, Span<byte> into) => file.Read(offset, into);

        public void Write(long offset, ReadOnlySpan<byte> bytes) => file.Write(offset, bytes);

        public void SetLength(long length) => file.SetLength(length);

        public IMappedFile Map(int length) => pipe.Map(length);

        public void SyncData() => file.SyncData();

        public void Dispose() => file.Dispose();
    }
}
