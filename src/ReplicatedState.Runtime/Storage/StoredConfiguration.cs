using ReplicatedState.Consensus;

namespace ReplicatedState.Runtime.Storage;

/// <summary>Reads a group's members from its log, while the group doesn't run.</summary>
internal static class StoredConfiguration
{
    /// <summary>The newest configuration up to an index, committed or not; <paramref name="first"/> if the log is empty.</summary>
    public static Configuration ConfigurationAt(this ILogStore store, GroupId group, ulong last, Configuration first)
    {
        StoredGroup stored = store.Load(group);
        Configuration configuration = stored.LastIndex == 0 ? first : stored.Snapshot.Configuration;
        var window = new Entry[64];
        for (ulong next = Math.Max(stored.Base.Index, stored.Snapshot.Index) + 1; next <= last;)
        {
            int read = store.Read(group, next, window, 1024 * 1024);
            for (int i = 0; i < read && window[i].Index <= last; i++)
            {
                if (window[i].Kind == EntryKind.Config)
                    configuration = ConfigurationCodec.Decode(window[i].Payload.Span);
            }

            next += (ulong)read;
        }

        return configuration;
    }
}
