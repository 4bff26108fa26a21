using System.Buffers;
using System.Buffers.Binary;
using System.Text;
using Grpc.Core;
using ReplicatedState.Client.Wire;

namespace ReplicatedState.Client.Tcp;

/// <summary>The bytes of the TCP transport. A connection carries one stream: the dialler's preface, then frames both ways.</summary>
/// <remarks>
/// <code>
/// 0  4  length of the body, little-endian
/// 4  4  CRC32C of kind and body
/// 8  1  kind
/// 9     body
/// </code>
/// </remarks>
internal static class TcpProtocol
{
    public const int HeaderSize = 9;

    /// <summary>The largest frame that is no message, as Kestrel limits headers.</summary>
    public const int ControlBytesMax = 32 * 1024;

    /// <summary>The header that holds <see cref="StreamName.Path"/>.</summary>
    public const string PathHeader = "path";

    private const int ChecksumOffset = 4;
    private const int KindOffset = 8;
    private const int NameField = 1;
    private const int ValueField = 2;

    /// <summary>The first bytes, within TLS where that is on. Neither HTTP nor TLS begins with a 0; the last byte is the version.</summary>
    public static ReadOnlySpan<byte> Preface => "\0RSTCP\u0001"u8;

    /// <summary>Writes a frame in one piece, so that it takes one system call.</summary>
    public static void Write(IBufferWriter<byte> output, TcpFrameKind kind, IOutgoingMessage? body)
    {
        int length = body?.Length ?? 0;
        Span<byte> frame = output.GetSpan(HeaderSize + length)[..(HeaderSize + length)];
        body?.WriteTo(frame[HeaderSize..]);
        Seal(frame, kind);
        output.Advance(frame.Length);
    }

    /// <summary>Fills in the header of a frame whose body is in place.</summary>
    public static void Seal(Span<byte> frame, TcpFrameKind kind)
    {
        BinaryPrimitives.WriteInt32LittleEndian(frame, frame.Length - HeaderSize);
        frame[KindOffset] = (byte)kind;
        BinaryPrimitives.WriteUInt32LittleEndian(frame[ChecksumOffset..], ~Castagnoli.Continue(uint.MaxValue, frame[KindOffset..]));
    }

    /// <summary>Reads the first frame. Returns false if it hasn't arrived completely.</summary>
    /// <exception cref="InvalidDataException">It is damaged, or announces more bytes than allowed.</exception>
    public static bool TryRead(in ReadOnlySequence<byte> bytes, int messageBytesMax, out TcpFrameKind kind, out ReadOnlySequence<byte> body)
    {
        kind = default;
        body = default;
        if (bytes.Length < HeaderSize)
            return false;
        Span<byte> header = stackalloc byte[HeaderSize];
        bytes.Slice(0, HeaderSize).CopyTo(header);
        kind = (TcpFrameKind)header[KindOffset];
        if (kind is < TcpFrameKind.Headers or > TcpFrameKind.Pong)
            throw new InvalidDataException("The bytes are no frame of the TCP transport.");
        uint length = BinaryPrimitives.ReadUInt32LittleEndian(header);
        int lengthMax = kind == TcpFrameKind.Message ? messageBytesMax : ControlBytesMax;
        if (length > lengthMax)
            throw new InvalidDataException($"A frame announces {length} bytes; at most {lengthMax} are accepted.");
        if (bytes.Length - HeaderSize < length)
            return false;
        body = bytes.Slice(HeaderSize, length);
        uint crc = Castagnoli.Continue(uint.MaxValue, header[KindOffset..]);
        foreach (ReadOnlyMemory<byte> segment in body)
            crc = Castagnoli.Continue(crc, segment.Span);
        if (~crc != BinaryPrimitives.ReadUInt32LittleEndian(header[ChecksumOffset..]))
            throw new InvalidDataException("A frame's checksum doesn't fit its content.");
        return true;
    }

    /// <summary>The length of the body of a frame that <see cref="TryRead"/> has found incomplete; 0 if its header is.</summary>
    public static int AnnouncedLength(in ReadOnlySequence<byte> bytes)
    {
        var reader = new SequenceReader<byte>(bytes);
        return bytes.Length >= HeaderSize && reader.TryReadLittleEndian(out int length) ? length : 0;
    }

    /// <summary>Encodes headers as protobuf fields: each name, then its value.</summary>
    public static WireMessage Encode(Metadata headers)
    {
        int size = headers.Sum(static header => ProtoWriter.SizeOfField(header.Key) + ProtoWriter.SizeOfField(header.Value));
        WireMessage message = WireMessage.Rent(Math.Max(size, 1));
        var writer = new ProtoWriter(message.Append(size));
        foreach (Metadata.Entry header in headers)
        {
            writer.Field(NameField, header.Key);
            writer.Field(ValueField, header.Value);
        }

        return message;
    }

    /// <exception cref="InvalidDataException">The bytes are no headers.</exception>
    public static Metadata DecodeHeaders(in ReadOnlySequence<byte> body)
    {
        var headers = new Metadata();
        var reader = new ProtoReader(body.ToArray());
        string name = "";
        try
        {
            while (reader.TryReadField(out int field))
            {
                if (field == NameField)
                    name = Encoding.UTF8.GetString(reader.Bytes());
                else if (field == ValueField)
                    headers.Add(name, Encoding.UTF8.GetString(reader.Bytes()));
                else
                    reader.Skip();
            }
        }
        catch (ArgumentException e)
        {
            throw new InvalidDataException("A header has an invalid name.", e);
        }

        return headers;
    }

    public static WireMessage Encode(Status status) =>
        WireMessage.Copy(new ReadOnlySequence<byte>([(byte)status.StatusCode, .. Encoding.UTF8.GetBytes(status.Detail)]));

    /// <exception cref="InvalidDataException">The bytes are no status.</exception>
    public static Status DecodeStatus(in ReadOnlySequence<byte> body) => body.ToArray() is [var code, .. var text]
        ? new Status((StatusCode)code, Encoding.UTF8.GetString(text))
        : throw new InvalidDataException("A stream ends without a status.");
}
