using MessagePack;
using ReplicatedState.Serialization;

namespace ReplicatedState.Runtime.Apply;

/// <summary>
/// The secret of the cluster that a group was restored from. The restored entries must draw the ids and random numbers that their callers
/// were given, and later entries must not draw those of the entries that were lost.
/// </summary>
/// <param name="LastIndex">The last restored entry.</param>
/// <param name="Secret">The secret of that cluster.</param>
/// <param name="Earlier">The same again, if some of the entries had been restored before.</param>
internal sealed record EarlierSecret(ulong LastIndex, UInt128 Secret, EarlierSecret? Earlier)
{
    /// <summary>The secret for a restored entry; null for a later one.</summary>
    public UInt128? At(ulong index) => index <= LastIndex ? Earlier?.At(index) ?? Secret : null;

    public static EarlierSecret Read(ref MessagePackReader reader)
    {
        bool hasEarlier = reader.ReadArrayHeader() > 2;
        return new EarlierSecret(reader.ReadUInt64(), ScalarFormat.ReadUInt128(ref reader), hasEarlier ? Read(ref reader) : null);
    }

    public void Write(ref MessagePackWriter writer)
    {
        writer.WriteArrayHeader(Earlier is null ? 2 : 3);
        writer.Write(LastIndex);
        ScalarFormat.Write(ref writer, Secret);
        Earlier?.Write(ref writer);
    }
}
