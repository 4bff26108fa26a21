using ReplicatedState.Runtime.SystemGroup;

namespace ReplicatedState.Runtime.Node;

/// <summary>The machines that this binary has: the application's, and the one of the system group.</summary>
internal sealed class MachineCatalog(IReadOnlyList<MachineRegistration> registrations)
{
    private static readonly StateMachineDefinition SystemDefinition = StateMachineDefinition.Of<SystemMachine>();

    /// <summary>An array, because every command looks its machine up, and the list's enumerator would be an allocation.</summary>
    private readonly StateMachineDefinition[] _definitions =
        [.. registrations.Select(static machine => machine.Definition).DistinctBy(static machine => machine.Manifest.Name)];

    /// <summary>The application's machines, each once, however many instances it has.</summary>
    public IReadOnlyList<StateMachineDefinition> Definitions => _definitions;

    /// <summary>The application's machine instances.</summary>
    public IReadOnlyList<MachineRegistration> Registrations => registrations;

    /// <summary>The machine of a name; null if this binary lacks it.</summary>
    public StateMachineDefinition? DefinitionOf(string machine)
    {
        if (machine == SystemMachine.MachineName)
            return SystemDefinition;
        foreach (StateMachineDefinition definition in _definitions)
        {
            if (definition.Manifest.Name == machine)
                return definition;
        }

        return null;
    }
}
