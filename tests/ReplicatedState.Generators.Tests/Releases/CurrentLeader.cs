using System.Buffers;

namespace ReplicatedState.Generators.Tests.Releases;

/// <summary>Lets compiled machines use the check of this build's leader, which is internal.</summary>
public static class CurrentLeader
{
    public static void CheckAtFirstLevel(StateMachineDefinition definition, byte[] command) =>
        definition.ValidateCommand(new ReadOnlySequence<byte>(command), BehaviorLevels.Oldest);
}
