using System.Buffers;
using MessagePack;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Serialization;

namespace ReplicatedState.Runtime.Tests.Evolution;

/// <summary>A replay must give a retired command's entries the outcomes that they had.</summary>
public sealed class RetiredCommandTests
{
    private readonly Replica _replica = new(definition: StateMachineDefinition.Of<Gate>());

    public RetiredCommandTests() => _replica.Raise(new EffectiveVersion(1, 2));

    [Theory]
    [InlineData("invalid")]
    [InlineData("unknown")]
    public void A_retired_command_that_throws_an_exception_of_the_library_fails(string kind)
    {
        Assert.Equal(ReplyStatus.Failed, _replica.CallOnce(Pass(kind))?.Status);
        Assert.Null(_replica.Machine.HaltReason);
    }

    [Fact]
    public void A_retired_command_whose_arguments_can_not_be_decoded_halts_the_machine()
    {
        _replica.CallOnce([.. Pass("")[..^1], MessagePackCode.True]);

        Assert.Contains("can't be decoded", _replica.Machine.HaltReason, StringComparison.Ordinal);
    }

    private static byte[] Pass(string kind)
    {
        var bytes = new ArrayBufferWriter<byte>();
        var writer = new MessagePackWriter(bytes);
        CallFormat.WriteHeader(ref writer, StateMachineDefinition.Of<Gate>().Manifest.Commands.Single().Id, 1);
        writer.Write(kind);
        writer.Flush();
        return bytes.WrittenSpan.ToArray();
    }
}

[ReplicatedStateMachine("gate")]
public sealed partial class Gate
{
    [State] private int _passed;

    [Command(Retired = true)]
    public int Pass(string kind) => kind switch
    {
        "invalid" => throw new InvalidCommandException("No such ticket."),
        "unknown" => throw new UnknownCommandException("No such gate."),
        _ => ++_passed,
    };
}
