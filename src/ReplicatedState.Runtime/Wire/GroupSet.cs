using System.Numerics;
using ReplicatedState.Consensus;

namespace ReplicatedState.Runtime.Wire;

/// <summary>A set of groups, with one bit for each id, in memory and on the wire. It allocates only to grow. Not thread-safe.</summary>
internal sealed class GroupSet
{
    /// <summary>A cluster numbers its groups from 0, so this is room for a million.</summary>
    private const int BytesMax = 128 * 1024;

    private byte[] _bits = [];

    /// <summary>The number of groups.</summary>
    public int Count
    {
        get
        {
            int count = 0;
            foreach (byte bits in _bits)
                count += BitOperations.PopCount(bits);
            return count;
        }
    }

    public bool IsEmpty => !_bits.AsSpan().ContainsAnyExcept((byte)0);

    /// <summary>Whether a set can hold a group.</summary>
    public static bool HasRoomFor(GroupId group) => IndexOf(group) < BytesMax;

    public bool Contains(GroupId group) => (At(IndexOf(group)) & BitOf(group)) != 0;

    public void Add(GroupId group)
    {
        GrowTo(IndexOf(group) + 1);
        _bits[IndexOf(group)] |= BitOf(group);
    }

    public void Remove(GroupId group)
    {
        if (Contains(group))
            _bits[IndexOf(group)] ^= BitOf(group);
    }

    public void Clear() => Array.Clear(_bits);

    /// <summary>Replaces the content with that of another set, and returns this one.</summary>
    public GroupSet CopyFrom(GroupSet other)
    {
        GrowTo(other._bits.Length);
        Clear();
        other._bits.CopyTo(_bits, 0);
        return this;
    }

    /// <summary>Keeps the groups that another set has too, and returns this one.</summary>
    public GroupSet IntersectWith(GroupSet other)
    {
        for (int i = 0; i < _bits.Length; i++)
            _bits[i] &= other.At(i);
        return this;
    }

    /// <summary>Removes the groups that another set has, and returns this one.</summary>
    public GroupSet ExceptWith(GroupSet other)
    {
        for (int i = 0; i < _bits.Length; i++)
            _bits[i] &= (byte)~other.At(i);
        return this;
    }

    /// <summary>Removes the group with the lowest id; false if there is none.</summary>
    public bool TryTake(out GroupId group)
    {
        int index = _bits.AsSpan().IndexOfAnyExcept((byte)0);
        group = index < 0 ? default : new GroupId((uint)((8 * index) + BitOperations.TrailingZeroCount(_bits[index])));
        Remove(group);
        return index >= 0;
    }

    public void Write(WireWriter writer) => writer.Bytes(_bits.AsSpan().TrimEnd((byte)0));

    /// <summary>Replaces the content with a set on the wire.</summary>
    /// <exception cref="Transport.WireFormatException">The bytes are no set.</exception>
    public void Read(ref WireReader reader)
    {
        int length = reader.Length(BytesMax, "The length of a set of groups");
        GrowTo(length);
        Clear();
        reader.CopyTo(_bits.AsSpan(0, length));
    }

    private static int IndexOf(GroupId group) => (int)(group.Value / 8);

    private static byte BitOf(GroupId group) => (byte)(1 << (int)(group.Value % 8));

    private byte At(int index) => index < _bits.Length ? _bits[index] : (byte)0;

    private void GrowTo(int length)
    {
        if (length > _bits.Length)
            Array.Resize(ref _bits, length);
    }
}
