namespace ReplicatedState;

/// <summary>The state that the calls of one session have seen. A watch from there gets the events of other callers since.</summary>
internal sealed class InMemorySession(InMemoryMachine machine, SessionToken token)
{
    private SessionToken _token = token;

    public SessionToken Token
    {
        get
        {
            lock (machine.Gate)
                return _token;
        }
    }

    /// <summary>Makes a call. No other command comes between it and the token. A rejection has seen the state too.</summary>
    public T See<T>(Func<T> call)
    {
        lock (machine.Gate)
        {
            try
            {
                return call();
            }
            finally
            {
                _token = machine.Token;
            }
        }
    }
}
