using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using ReplicatedState.Client.Wire;
using ReplicatedState.Consensus;

namespace ReplicatedState.Transport.Clients;

/// <summary>A received <c>RequestBatch</c> of <c>client.proto</c>: a linked list of calls, which are removed one by one.</summary>
internal sealed class CallBatch
{
    private StreamCall? _first;
    private StreamCall? _last;

    /// <summary>Removes the next call. Returns false if none is left.</summary>
    public bool TryTake([NotNullWhen(true)] out StreamCall? call)
    {
        call = _first;
        if (call is null)
            return false;
        _first = call.Next;
        call.Next = null;
        return true;
    }

    /// <summary>Releases the remaining calls.</summary>
    public void Discard()
    {
        while (TryTake(out StreamCall? call))
            call.Discard();
    }

    /// <summary>Reads the calls of the next message: all of them, or none.</summary>
    /// <exception cref="InvalidDataException">The bytes aren't a valid message.</exception>
    public void Read(in ReadOnlySequence<byte> message)
    {
        _last = null;
        PayloadSlab slab = RequestReader.Copy(message, (int)message.Length);
        try
        {
            Parse(slab, (int)message.Length);
        }
        catch
        {
            Discard();
            throw;
        }
        finally
        {
            slab.Release();
        }
    }

    private void Parse(PayloadSlab slab, int length)
    {
        var batch = new ProtoReader(slab.Bytes.AsSpan(0, length));
        while (batch.TryReadField(out int number))
        {
            if (number != ClientProtocol.BatchItem)
            {
                batch.Skip();
                continue;
            }

            ReadOnlySpan<byte> message = batch.Bytes();
            Append(StreamCall.Read(ClientRequestFields.Parse(message), slab, batch.Position - message.Length));
        }
    }

    private void Append(StreamCall call)
    {
        if (_last is null)
            _first = call;
        else
            _last.Next = call;
        _last = call;
    }
}
