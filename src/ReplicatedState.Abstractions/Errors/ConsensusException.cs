namespace ReplicatedState;

/// <summary>The base class of all errors of calls to a replicated state machine.</summary>
public abstract class ConsensusException : Exception
{
    /// <summary>Creates the exception.</summary>
    protected ConsensusException(string code, string message, Exception? innerException = null)
        : base(message, innerException) => Code = code;

    /// <summary>The stable error code, <c>CONSENSUS_…</c>. gRPC trailers and HTTP problem details contain the same code.</summary>
    public string Code { get; }

    /// <summary>True if the call was definitely not executed and may succeed when it is sent again.</summary>
    public virtual bool IsRetryable => false;

    /// <summary>True if it is not known whether the command was executed.</summary>
    public virtual bool IsAmbiguous => false;

    /// <summary>An exception for another caller. One that many callers throw collects all their stack traces, in quadratic time.</summary>
    internal ConsensusException Copy() => (ConsensusException)MemberwiseClone();
}
