namespace ReplicatedState.CrashSweep;

/// <summary>What a store holds after a fault.</summary>
internal enum Outcome
{
    /// <summary>Everything that was synced, and a prefix of the later writes.</summary>
    Intact,

    /// <summary>Synced data was damaged, and the store says so.</summary>
    Refused,

    /// <summary>Something that was synced is missing.</summary>
    Lost,

    /// <summary>The writes after the last sync are there in part, and not as a prefix.</summary>
    Torn,

    /// <summary>Data that was never written, a refusal without damage, or another breach of the store's contract.</summary>
    Wrong,
}

/// <summary>One fault at one place, and its outcome.</summary>
internal sealed record Point(string Fault, Outcome Outcome, string Detail = "")
{
    public bool IsFailure => Outcome > Outcome.Refused;

    /// <summary>Runs a trial. Any exception is a failure of the store.</summary>
    public static Point Of(string fault, Func<Outcome> trial)
    {
        try
        {
            return new Point(fault, trial());
        }
        catch (SweepFailure failure)
        {
            return new Point(fault, failure.Outcome, failure.Message);
        }
        catch (Exception error)
        {
            return new Point(fault, Outcome.Wrong, error.ToString());
        }
    }
}

/// <summary>A store broke its contract.</summary>
internal sealed class SweepFailure(Outcome outcome, string message) : Exception(message)
{
    public Outcome Outcome => outcome;
}
