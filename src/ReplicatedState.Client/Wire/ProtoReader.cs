namespace ReplicatedState.Client.Wire;

/// <summary>Reads protobuf fields from contiguous, untrusted bytes. Every length is checked before use.</summary>
internal ref struct ProtoReader(ReadOnlySpan<byte> from)
{
    private readonly ReadOnlySpan<byte> _from = from;
    private int _position;
    private WireType _type;

    private enum WireType
    {
        Varint = 0,
        Fixed64 = 1,
        Length = 2,
        Fixed32 = 5,
    }

    /// <summary>The offset of the next unread byte.</summary>
    public readonly int Position => _position;

    /// <summary>Advances to the next field. Returns false at the end.</summary>
    /// <exception cref="InvalidDataException">The bytes are no valid protobuf message.</exception>
    public bool TryReadField(out int number)
    {
        if (_position == _from.Length)
        {
            number = 0;
            return false;
        }

        ulong tag = ReadVarint();
        _type = (WireType)(tag & 7);
        number = (int)(tag >> 3);
        if (tag > uint.MaxValue || number == 0)
            throw new InvalidDataException($"{tag} is no protobuf tag.");
        return true;
    }

    /// <summary>Reads the number in the current field.</summary>
    /// <exception cref="InvalidDataException">The field is no number.</exception>
    public ulong Number() => _type == WireType.Varint ? ReadVarint() : throw new InvalidDataException("A number was expected.");

    /// <summary>Reads the bytes, text or nested message in the current field.</summary>
    /// <exception cref="InvalidDataException">The field has another type, or is truncated.</exception>
    public ReadOnlySpan<byte> Bytes()
    {
        if (_type != WireType.Length)
            throw new InvalidDataException("Bytes were expected.");
        ulong length = ReadVarint();
        return Take(length);
    }

    /// <summary>Skips the current field, which a newer version of the protocol added.</summary>
    /// <exception cref="InvalidDataException">The field has an unknown wire type, or is truncated.</exception>
    public void Skip()
    {
        switch (_type)
        {
            case WireType.Varint:
                ReadVarint();
                break;
            case WireType.Fixed64:
                Take(8);
                break;
            case WireType.Length:
                Take(ReadVarint());
                break;
            case WireType.Fixed32:
                Take(4);
                break;
            default:
                throw new InvalidDataException($"{(int)_type} is no protobuf wire type that this protocol uses.");
        }
    }

    private ReadOnlySpan<byte> Take(ulong length)
    {
        if (length > (ulong)(_from.Length - _position))
            throw new InvalidDataException($"A field announces {length} bytes where {_from.Length - _position} are left.");
        ReadOnlySpan<byte> bytes = _from.Slice(_position, (int)length);
        _position += (int)length;
        return bytes;
    }

    private ulong ReadVarint()
    {
        ReadOnlySpan<byte> rest = _from[_position..];
        if (!Varint.TryRead(ref rest, out ulong value))
            throw new InvalidDataException("A number is incomplete, or has more than 64 bits.");
        _position = _from.Length - rest.Length;
        return value;
    }
}
