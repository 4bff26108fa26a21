using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using ReplicatedState.Consensus;
using ReplicatedState.CrashSweep.Postgres;
using ReplicatedState.Runtime.Encryption;
using ReplicatedState.Runtime.Scheduling;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Storage.PostgreSql;
using ReplicatedState.Storage.Tests.Postgres;

namespace ReplicatedState.Storage.Tests.Encryption;

public sealed class EncryptedPostgresTests(PostgresServer server) : PostgresTest(server)
{
    [Theory]
    [InlineData(0UL, "abcde")]
    [InlineData(2UL, "cde")]
    public void A_log_in_the_database_is_encrypted_in_place(ulong snapshot, string expected)
    {
        using var directory = DataDirectory.Open(Disk, "/data");
        var identity = new NodeIdentity(Guid.AllBitsSet, 0, new RaftId(7), "n1");
        directory.WriteIdentity(identity);
        using (PostgresLogStore plain = OpenIn(directory))
        {
            Add(plain, "abcd");
            if (snapshot > 0)
            {
                var header = new SnapshotHeader(default, Group, new SnapshotMeta(snapshot, 1, Configuration.Of([new(7)]), 1, 0), "m", 1);
                using SnapshotWriter writer = new SnapshotStore(Disk, directory.SnapshotPath).Create(header);
                plain.SetSnapshot(Group, writer.Complete().Header.Meta);
                plain.Sync();
            }
        }

        var protection = DataProtection.Start(
            directory, identity, [new(new byte[32])], OpenIn, static _ => { }, new SystemEntropy(), new EncryptionLog(NullLogger.Instance));

        PostgresLogStore rows = OpenIn(directory);
        using ILogStore store = protection.Over(rows);
        Add(store, "e");
        Assert.Equal(expected, string.Concat(store.Range(Group, snapshot, 5).Select(entry => Encoding.UTF8.GetString(entry.Payload.Span))));
        Assert.Equal(snapshot, rows.Load(Group).Base.Index);
        Assert.All(rows.Range(Group, snapshot, 5), static row => Assert.Equal(1 + Cipher.OverheadBytes, row.Payload.Length));
        Assert.Equal((long)expected.Length, Server.Execute($"select count(*) from {Options.Schema}.entries"));
    }

    private PostgresLogStore OpenIn(DataDirectory directory) => PostgresLogStore.Open(directory, Options);
}
