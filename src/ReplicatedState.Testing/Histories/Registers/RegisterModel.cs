namespace ReplicatedState.Testing.Histories;

/// <summary>A register with read, write, compare-and-set and append. A key-value store has one for each key.</summary>
public sealed class RegisterModel
    : ISequentialModel<RegisterValue, RegisterCall, RegisterResult>, IHiddenStates<RegisterValue, RegisterCall, RegisterResult>
{
    private readonly bool _absentIsEmpty;

    private RegisterModel(bool absentIsEmpty) => _absentIsEmpty = absentIsEmpty;

    /// <summary>Starts without a value, which isn't the same as an empty one.</summary>
    public static RegisterModel Register { get; } = new(absentIsEmpty: false);

    /// <summary>Starts empty: a key that was never written is read as the empty text.</summary>
    public static RegisterModel KeyValue { get; } = new(absentIsEmpty: true);

    /// <inheritdoc/>
    public RegisterValue Initial => RegisterValue.None;

    /// <inheritdoc/>
    public RegisterResult Apply(RegisterValue state, RegisterCall input, out RegisterValue next)
    {
        next = state;
        switch (input.Kind)
        {
            case RegisterCallKind.Read:
                return new RegisterResult(state);
            case RegisterCallKind.Write:
                next = input.Value;
                return default;
            case RegisterCallKind.Append:
                next = state.Append(input.Value);
                return default;
            default:
                bool swapped = AreSame(state, input.Value);
                if (swapped)
                    next = input.Replacement;
                return new RegisterResult(Swapped: swapped);
        }
    }

    /// <inheritdoc/>
    public bool Accepts(RegisterResult specified, RegisterResult observed) =>
        specified.Swapped == observed.Swapped && AreSame(specified.Value, observed.Value);

    /// <inheritdoc/>
    public bool IsReadOnly(RegisterCall input, RegisterResult output) =>
        input.Kind == RegisterCallKind.Read || (input.Kind == RegisterCallKind.CompareAndSet && !output.Swapped);

    /// <inheritdoc/>
    public string DescribeOutput(RegisterCall input, RegisterResult output) => input.Kind switch
    {
        RegisterCallKind.Read => output.Value.IsEmpty && !output.Value.IsNone ? "''" : output.Value.ToString(),
        RegisterCallKind.CompareAndSet => output.Swapped ? "swapped" : "not swapped",
        _ => "",
    };

    /// <summary>
    /// Each order of appends gives another text. If no text that was read or compared begins with it, nothing matches until the next write.
    /// </summary>
    Predicate<RegisterValue>? IHiddenStates<RegisterValue, RegisterCall, RegisterResult>.HiddenIn(
        KeyHistory<RegisterCall, RegisterResult> history)
    {
        IEnumerable<Operation<RegisterCall, RegisterResult>> all = history.Known.Concat(history.Unknown);
        if (!all.Any(static o => o.Input.Kind == RegisterCallKind.Append))
            return null;
        HashSet<ulong> seen = RegisterValue.HashPrefixes(all
            .Where(static o => o.Input.Kind is not (RegisterCallKind.Write or RegisterCallKind.Append))
            .Select(static o => o.Input.Kind == RegisterCallKind.Read ? o.Output.Value : o.Input.Value));

        // A collision only keeps a state apart that could have been hidden.
        return state => !state.IsEmpty && !seen.Contains(state.Hash);
    }

    private bool AreSame(RegisterValue left, RegisterValue right) => left == right || (_absentIsEmpty && left.IsEmpty && right.IsEmpty);
}
