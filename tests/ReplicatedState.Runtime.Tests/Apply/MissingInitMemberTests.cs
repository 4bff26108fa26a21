using System.Buffers;
using ReplicatedState.Runtime.Tests.Apply.Harness;

namespace ReplicatedState.Runtime.Tests.Apply;

/// <summary>The first release can't decode an object that lacks an init-only member. Later ones give it its default.</summary>
public sealed class MissingInitMemberTests
{
    private static readonly StateMachineDefinition Definition = StateMachineDefinition.Of<Parcels>();

    /// <summary><c>Weigh([7])</c>.</summary>
    private static readonly byte[] WithoutTare = [0x92, 1, 0x91, 7];

    [Fact]
    public void A_leader_refuses_such_a_command_only_at_level_1()
    {
        var command = new ReadOnlySequence<byte>(WithoutTare);

        Assert.Throws<InvalidCommandException>(() => Definition.ValidateCommand(command, behaviorLevel: 1));
        Assert.Equal(1, Definition.ValidateCommand(command, behaviorLevel: 2));
    }

    [Fact]
    public void A_replica_executes_one_that_was_logged_at_level_1() =>
        Assert.Equal(7 + 2, new Replica(definition: Definition, level: 1).CallOnce(WithoutTare)!.Number);
}

[ReplicatedStateMachine("parcels")]
public sealed partial class Parcels
{
    [State] private int _weight;

    [Command(Id = 1)]
    public int Weigh(Parcel parcel) => _weight += parcel.Net + parcel.Tare;

    public sealed record Parcel(int Net)
    {
        public int Tare { get; init; } = 2;
    }
}
