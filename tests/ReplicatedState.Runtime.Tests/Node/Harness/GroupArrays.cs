using System.Buffers;
using System.Reflection;
using System.Runtime.CompilerServices;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Apply;
using ReplicatedState.Runtime.Groups;

namespace ReplicatedState.Runtime.Tests.Node.Harness;

/// <summary>Finds the arrays of a replica and its core, without its state, its payloads, and what it shares with other groups.</summary>
internal static class GroupArrays
{
    private static readonly string?[] Followed = [typeof(GroupReplica).Namespace, typeof(RaftCore).Namespace, typeof(List<>).Namespace];
    private static readonly Type[] Shared =
        [typeof(Shard), typeof(ShardOutbox), typeof(GroupServices), typeof(GroupDirectory), typeof(ApplyWorkers), typeof(PayloadSlab)];

    /// <summary>The path and the size of each, largest first.</summary>
    public static List<(string Path, long Bytes)> Of(TestNode node) => In(node.Running!.RunningParts.Groups.Find(TestCluster.Machine)!);

    /// <summary>The same for one part of a replica.</summary>
    public static List<(string Path, long Bytes)> In(object root)
    {
        var seen = new HashSet<object>(ReferenceEqualityComparer.Instance);
        var open = new Queue<(object? Value, string Path)>([(root, root.GetType().Name)]);
        List<(string Path, long Bytes)> arrays = [];
        while (open.TryDequeue(out (object? Value, string Path) next))
        {
            if (next.Value?.GetType() is not { } type || Shared.Contains(type) || !seen.Add(next.Value))
                continue;
            if (next.Value is Array array)
            {
                arrays.Add((next.Path, array.LongLength * RuntimeHelpers.SizeOf(type.GetElementType()!.TypeHandle)));
                foreach (object? item in array as object?[] ?? [])
                    open.Enqueue((item, $"{next.Path}[]"));
            }
            else if (next.Value == root || Followed.Contains(type.Namespace) || next.Value is GroupMachine or ArrayBufferWriter<byte>)
            {
                foreach (FieldInfo field in type.GetFields(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic))
                    open.Enqueue((field.GetValue(next.Value), $"{next.Path}.{field.Name}"));
            }
        }

        return [.. arrays.OrderByDescending(static array => array.Bytes)];
    }
}
