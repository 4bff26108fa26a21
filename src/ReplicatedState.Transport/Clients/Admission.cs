namespace ReplicatedState.Transport.Clients;

/// <summary>What happens to a call that arrives on a client stream.</summary>
internal enum Admission
{
    /// <summary>The call goes to the node.</summary>
    Submit,

    /// <summary>Too many calls of the stream are unanswered: the call is refused as overloaded.</summary>
    Refuse,

    /// <summary>The client doesn't read the refusals either: the stream is closed.</summary>
    CloseStream,
}
