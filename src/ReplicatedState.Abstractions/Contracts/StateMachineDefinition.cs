using System.Buffers;
using MessagePack;
using ReplicatedState.Batches;
using ReplicatedState.Json;
using ReplicatedState.Serialization;

namespace ReplicatedState;

/// <summary>Describes a machine type to the runtime, without reflection or a type parameter.</summary>
public sealed class StateMachineDefinition
{
    private readonly Func<IStateMachine> _create;
    private readonly Func<IStateMachineChannel, object> _createClient;
    private readonly Validator _validateCommand;
    private readonly Func<JsonCalls> _json;

    private StateMachineDefinition(
        StateMachineManifest manifest,
        Type machineType,
        Type clientType,
        Func<IStateMachine> create,
        Func<IStateMachineChannel, object> createClient,
        Validator validateCommand,
        Func<JsonCalls> json)
    {
        Manifest = manifest;
        MachineType = machineType;
        ClientType = clientType;
        _create = create;
        _createClient = createClient;
        _validateCommand = validateCommand;
        _json = json;
    }

    private delegate int Validator(ref MessagePackReader reader, scoped ReadOnlySpan<DecodeOrigin> origins);

    /// <summary>The names, ids and versions of everything that the machine declares.</summary>
    public StateMachineManifest Manifest { get; }

    /// <summary>The annotated class.</summary>
    public Type MachineType { get; }

    /// <summary>The interface of the typed client, <c>I{Name}Client</c>.</summary>
    public Type ClientType { get; }

    /// <summary>The commands and queries that JSON requests can call. Created on first use.</summary>
    public JsonCalls Json => _json();

    /// <summary>Creates the definition of an annotated class.</summary>
    public static StateMachineDefinition Of<TMachine>()
        where TMachine : class, IReplicatedStateMachine<TMachine> =>
        new(
            TMachine.Manifest,
            typeof(TMachine),
            TMachine.ClientType,
            TMachine.Create,
            TMachine.CreateClient,
            TMachine.ValidateCommandAs,
            static () => TMachine.Json);

    /// <summary>Creates a machine in its initial state.</summary>
    public IStateMachine Create() => _create();

    /// <summary>Creates a typed client, an instance of <see cref="ClientType"/>, that sends its calls through the channel.</summary>
    public object CreateClient(IStateMachineChannel channel) => _createClient(channel);

    /// <summary>Decodes a command, or a batch of them, without executing it.</summary>
    /// <returns>The machine version that must be in effect before the command may be logged.</returns>
    /// <exception cref="UnknownCommandException">No command has the id, or the command is retired.</exception>
    /// <exception cref="InvalidCommandException">
    /// The arguments can't be decoded, there are more than the command has parameters, or bytes follow the command.
    /// </exception>
    public int ValidateCommand(in ReadOnlySequence<byte> command) => ValidateCommand(command, LevelOrigins.OfAllLevels);

    /// <summary>Decodes a command that will be executed at this behaviour level, or a later one.</summary>
    internal int ValidateCommand(in ReadOnlySequence<byte> command, int behaviorLevel) =>
        ValidateCommand(command, LevelOrigins.ForAdmission(behaviorLevel));

    /// <summary>Decodes a command with each of the origins.</summary>
    internal int ValidateCommand(in ReadOnlySequence<byte> command, ReadOnlySpan<DecodeOrigin> origins)
    {
        var reader = new MessagePackReader(command);
        int since = BatchFormat.IsBatch(reader) ? ValidateBatch(ref reader, origins) : _validateCommand(ref reader, origins);
        if (!reader.End)
            throw new InvalidCommandException($"{reader.Sequence.Slice(reader.Position).Length} bytes follow the command.");
        return since;
    }

    /// <summary>
    /// Whether a command can be decoded. If it can, the application's method threw one of this library's exceptions, which is a failure
    /// like any other. At behaviour level 1, both cases halt the machine.
    /// </summary>
    internal bool IsUnderstood(in ReadOnlySequence<byte> command, int behaviorLevel, bool isTimer)
    {
        if (!isTimer || behaviorLevel < BehaviorLevels.NullsKept)
            return behaviorLevel > BehaviorLevels.Oldest && IsDecodable(command, LevelOrigins.ForExecution(behaviorLevel));

        // A timer may have been set at an earlier level. If only that one decodes it, it fails alike on all replicas.
        foreach (DecodeOrigin origin in LevelOrigins.OfAllLevels)
        {
            if (IsDecodable(command, [origin]))
                return true;
        }

        return false;
    }

    private bool IsDecodable(in ReadOnlySequence<byte> command, ReadOnlySpan<DecodeOrigin> origins)
    {
        try
        {
            ValidateCommand(command, origins);
            return true;
        }
        catch (Exception exception) when (exception is InvalidCommandException or UnknownCommandException)
        {
            return exception is UnknownCommandException { IsRetired: true };
        }
    }

    /// <summary>One invalid command makes the whole batch invalid.</summary>
    private int ValidateBatch(ref MessagePackReader reader, scoped ReadOnlySpan<DecodeOrigin> origins)
    {
        int since = 0;
        int count = BatchFormat.ReadHeader(ref reader);
        for (int i = 1; i <= count; i++)
        {
            try
            {
                BatchFormat.CheckCommand(reader);
                MessagePackReader start = reader.CreatePeekReader();
                since = Math.Max(since, _validateCommand(ref reader, origins));
                BatchFormat.CheckEnd(start, reader.Consumed);
            }
            catch (InvalidCommandException error)
            {
                throw new InvalidCommandException($"Command {i} of the {count} of the batch: {error.Message}", error);
            }
            catch (UnknownCommandException error)
            {
                throw new UnknownCommandException($"Command {i} of the {count} of the batch: {error.Message}", error);
            }
        }

        return since;
    }
}
