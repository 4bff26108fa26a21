using MessagePack;
using ReplicatedState.Json;
using ReplicatedState.Serialization;

namespace ReplicatedState;

/// <summary>
/// The static members of a generated machine: its factory, manifest and typed client. The source generator implements them.
/// </summary>
/// <typeparam name="TSelf">The annotated class.</typeparam>
public interface IReplicatedStateMachine<TSelf> : IStateMachine
    where TSelf : class, IReplicatedStateMachine<TSelf>
{
    /// <summary>The names, ids and versions of everything that the machine declares.</summary>
    static abstract StateMachineManifest Manifest { get; }

    /// <summary>The interface of the typed client, <c>I{Name}Client</c>, which hosting registers for dependency injection.</summary>
    static abstract Type ClientType { get; }

    /// <summary>
    /// The commands and queries that JSON requests can call, and the JSON form of their arguments and results. Empty for a hand-written
    /// machine that doesn't override it.
    /// </summary>
    static virtual JsonCalls Json => new(TSelf.Manifest.Name, [], []);

    /// <summary>Creates a machine in its initial state.</summary>
    static abstract TSelf Create();

    /// <summary>Creates a typed client, an instance of <see cref="ClientType"/>, that sends its calls through the channel.</summary>
    static abstract object CreateClient(IStateMachineChannel channel);

    /// <summary>Decodes a command without executing it, so that a leader never logs a command that a replica can't decode.</summary>
    /// <returns>
    /// The machine version that must be in effect before the command may be logged. Replicas of older binaries don't know the command, or
    /// one of its arguments.
    /// </returns>
    /// <exception cref="UnknownCommandException">No command has the id, or the command is retired.</exception>
    /// <exception cref="InvalidCommandException">
    /// The arguments can't be decoded, or there are more than the command has parameters.
    /// </exception>
    static abstract int ValidateCommand(ref MessagePackReader command);

    /// <summary>
    /// The same for only some behaviour levels, which decode a few types differently. The command must be readable with each of the
    /// <paramref name="origins"/>, and a retired one with the last. There is at least one.
    /// </summary>
    /// <inheritdoc cref="ValidateCommand"/>
    static virtual int ValidateCommandAs(ref MessagePackReader command, scoped ReadOnlySpan<DecodeOrigin> origins) =>
        TSelf.ValidateCommand(ref command);
}
