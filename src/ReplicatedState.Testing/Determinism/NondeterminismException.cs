namespace ReplicatedState.Testing;

/// <summary>A machine isn't deterministic: replicas that execute the same commands would diverge.</summary>
public sealed class NondeterminismException : Exception
{
    internal NondeterminismException(string machine, IReadOnlyList<string> differences, Exception? cause = null)
        : base(string.Join(Environment.NewLine, differences.Prepend($"The machine '{machine}' isn't deterministic.")), cause) =>
        Differences = differences;

    /// <summary>The first difference under each condition that showed one, as a sentence.</summary>
    public IReadOnlyList<string> Differences { get; }
}
