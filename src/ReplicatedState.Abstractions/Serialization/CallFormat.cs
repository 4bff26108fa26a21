using MessagePack;

namespace ReplicatedState.Serialization;

/// <summary>The encoding of every call, a flat array <c>[id, argument…]</c>, and the exceptions of its decoders.</summary>
public static class CallFormat
{
    /// <summary>Writes the array's header and the id. The arguments follow.</summary>
    public static void WriteHeader(ref MessagePackWriter writer, uint id, int argumentCount)
    {
        writer.WriteArrayHeader(argumentCount + 1);
        writer.Write(id);
    }

    /// <summary>Reads the array's header and the id, and leaves the reader at the first argument.</summary>
    /// <exception cref="InvalidCommandException">The bytes don't start with an array whose first element is an id.</exception>
    public static uint ReadHeader(ref MessagePackReader reader, out int argumentCount)
    {
        try
        {
            argumentCount = reader.ReadArrayHeader() - 1;
            if (argumentCount >= 0)
                return reader.ReadUInt32();
        }
        catch (Exception error) when (IsDecodingError(error))
        {
            throw new InvalidCommandException($"A call is an array [id, argument…]: {error.Message}", error);
        }

        throw new InvalidCommandException("A call is an array [id, argument…], and this one is empty.");
    }

    /// <summary>Returns how to decode the arguments of a command that is executed with this context.</summary>
    public static DecodeOrigin OriginOf(CommandContext context)
    {
        ArgumentNullException.ThrowIfNull(context);
        return LevelOrigins.OfCommand(context.BehaviorLevel);
    }

    /// <summary>Skips the arguments that a newer client sends to a query and this version doesn't know.</summary>
    /// <exception cref="InvalidCommandException">The arguments are truncated.</exception>
    public static void SkipSurplus(ref MessagePackReader reader, string call, int argumentCount, int known)
    {
        try
        {
            for (int i = known; i < argumentCount; i++)
                ValueFormat.Skip(ref reader);
        }
        catch (Exception error) when (IsDecodingError(error))
        {
            throw new InvalidCommandException(
                $"The arguments of {call} after the first {known} can't be passed over: {error.Message}", error);
        }
    }

    /// <summary>
    /// Whether an exception of a decoder, or of a constructor that it calls, is caused by the bytes. Running out of memory is not: it
    /// concerns this node only, and other replicas may have decoded the same bytes.
    /// </summary>
    public static bool IsDecodingError(Exception error) => error is not (InvalidCommandException or OutOfMemoryException);

    /// <summary>Creates the exception for an argument that can't be decoded.</summary>
    public static InvalidCommandException Undecodable(string call, string argument, Exception cause) =>
        new($"Argument '{argument}' of {call} can't be decoded: {cause.Message}", cause);

    /// <summary>Creates the exception for a call that lacks arguments without a default value.</summary>
    public static InvalidCommandException TooFew(string call, int required, int actual) =>
        new($"{Capitalized(call)} needs {required} arguments and was sent {actual}.");

    /// <summary>Creates the exception for a command with more arguments than this version knows.</summary>
    public static InvalidCommandException Surplus(string call, int known, int actual) =>
        new($"{Capitalized(call)} takes {known} arguments and was sent {actual}.");

    /// <summary>Creates the exception for an id that no command of the machine has.</summary>
    public static UnknownCommandException UnknownCommand(string machine, uint id) =>
        new($"The machine '{machine}' has no command with the id {id}.");

    /// <summary>Creates the exception for a retired command, which is executed only from the log.</summary>
    public static UnknownCommandException RetiredCommand(string machine, string command) =>
        new(
            $"The machine '{machine}' no longer takes the command '{command}': "
            + "it is retired, and only entries that are in the log are executed.");

    /// <summary>Like <see cref="RetiredCommand"/>, for a command whose arguments were found to be valid.</summary>
    public static UnknownCommandException ValidRetiredCommand(string machine, string command) =>
        new(RetiredCommand(machine, command).Message) { IsRetired = true };

    /// <summary>Creates the exception for an id that no query of the machine has.</summary>
    public static UnknownCommandException UnknownQuery(string machine, uint id) =>
        new($"The machine '{machine}' has no query with the id {id}.");

    /// <summary>Creates the exception for an id that no paged query of the machine has.</summary>
    public static UnknownCommandException UnknownPagedQuery(string machine, uint id) =>
        new($"The machine '{machine}' has no query with the id {id} that answers in pages.");

    /// <summary>
    /// Creates the exception for a paged query that was called as one with a single result. Returning the first page would pass a part off
    /// as the whole result.
    /// </summary>
    public static UnknownCommandException AnswersInPages(string machine, string query) =>
        new(
            $"The query '{query}' of the machine '{machine}' answers in pages, and was asked for one result: "
            + "the client was made for another version of the machine.");

    /// <summary>Creates the exception for a command that emits an event which its machine doesn't declare.</summary>
    public static InvalidOperationException UndeclaredEvent(string machine, Type type)
    {
        ArgumentNullException.ThrowIfNull(type);
        return new($"The machine '{machine}' declares no event of type {type}; [Emits<{type.Name}>] on its class does.");
    }

    /// <summary>Creates the exception for a result that the client can't decode.</summary>
    public static InvalidReplyException InvalidReply(string call, Exception cause) =>
        new($"The result of {call} can't be decoded: {cause.Message}", cause);

    /// <summary>Capitalizes the description of a call, "the command 'X'", for the start of a sentence.</summary>
    private static string Capitalized(string call) => char.ToUpperInvariant(call[0]) + call[1..];
}
