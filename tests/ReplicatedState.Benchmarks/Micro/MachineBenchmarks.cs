using System.Buffers;
using BenchmarkDotNet.Attributes;
using MessagePack;

namespace ReplicatedState.Benchmarks;

/// <summary>The generated codec and dispatch, for a command with a value of 256 bytes.</summary>
public class MachineBenchmarks
{
    public const string Key = "key-000000000001";
    private readonly StateMachineDefinition _definition = StateMachineDefinition.Of<KeyValues>();
    private readonly IStateMachine _machine = new KeyValues();
    private readonly ArrayBufferWriter<byte> _command = new(1024);
    private readonly ArrayBufferWriter<byte> _query = new(1024);
    private readonly ArrayBufferWriter<byte> _reply = new(1024);
    private readonly byte[] _value = new byte[256];

    public MachineBenchmarks()
    {
        Encode();
        Dispatch();
    }

    [Benchmark]
    public void Encode()
    {
        _command.ResetWrittenCount();
        var writer = new MessagePackWriter(_command);
        KeyValuesWire.PutCommand.Write(ref writer, Key, _value);
        writer.Flush();
    }

    /// <summary>The check before a command enters the log. It copies no argument.</summary>
    [Benchmark]
    public int Validate() => _definition.ValidateCommand(new ReadOnlySequence<byte>(_command.WrittenMemory));

    /// <summary>Decodes the arguments, and runs the command.</summary>
    [Benchmark]
    public void Dispatch()
    {
        _reply.ResetWrittenCount();
        var reader = new MessagePackReader(_command.WrittenMemory);
        var writer = new MessagePackWriter(_reply);
        _machine.Apply(ref reader, null!, ref writer); // the command takes no context
        writer.Flush();
    }

    /// <summary>The least that a read in process costs: query and result are encoded and decoded, without client and node.</summary>
    [Benchmark]
    public byte[]? ReadWithoutNode()
    {
        _query.ResetWrittenCount();
        var query = new MessagePackWriter(_query);
        KeyValuesWire.GetQuery.Write(ref query, Key);
        query.Flush();

        _reply.ResetWrittenCount();
        var reader = new MessagePackReader(_query.WrittenMemory);
        var writer = new MessagePackWriter(_reply);
        _machine.Query(ref reader, ref writer);
        writer.Flush();
        return new MessagePackReader(_reply.WrittenMemory).ReadBytes()?.ToArray();
    }
}
