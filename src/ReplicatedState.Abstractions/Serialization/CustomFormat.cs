using System.Buffers;
using System.Runtime.CompilerServices;
using MessagePack;
using MessagePack.Formatters;
using MessagePack.Resolvers;

namespace ReplicatedState.Serialization;

/// <summary>How a user-defined formatter is called.</summary>
public static class CustomFormat
{
    /// <summary>
    /// Resolves the formatters of the framework's simple types, and none that are generated at run time. MessagePack's protection against
    /// untrusted data is on.
    /// </summary>
    public static MessagePackSerializerOptions Options { get; } =
        new MessagePackSerializerOptions(BuiltinResolver.Instance).WithSecurity(MessagePackSecurity.UntrustedData);

    /// <summary>Reads a value with its formatter, from a copy of its bytes.</summary>
    /// <remarks>
    /// A formatter may keep the bytes that it reads, as <c>JsonDocument.Parse</c> does. The reader's memory is reused for other commands,
    /// which would change the state, and differently on each replica. Only the formatter knows where its bytes end, so it runs twice.
    /// </remarks>
    public static T Read<T>(ref MessagePackReader reader, IMessagePackFormatter<T> formatter)
    {
        ArgumentNullException.ThrowIfNull(formatter);
        SequencePosition start = reader.Position;
        T value = formatter.Deserialize(ref reader, Options);
        if (!RuntimeHelpers.IsReferenceOrContainsReferences<T>())
            return value;
        MessagePackReader copy = reader.Clone(new(reader.Sequence.Slice(start, reader.Position).ToArray()));
        return formatter.Deserialize(ref copy, Options);
    }
}
