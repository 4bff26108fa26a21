namespace LocksSample;

/// <summary>Stands for what a lock protects, such as a row in a database. It isn't replicated, and never asks the cluster.</summary>
public sealed class FencedReport
{
    private readonly Lock _gate = new();
    private long _highestToken;

    public string Text { get; private set; } = "";

    /// <summary>Refuses the write if a later owner has written. The check and the write must be one atomic step.</summary>
    public bool TryWrite(long token, string text)
    {
        lock (_gate)
        {
            if (token < _highestToken)
                return false;
            (_highestToken, Text) = (token, text);
            return true;
        }
    }
}
