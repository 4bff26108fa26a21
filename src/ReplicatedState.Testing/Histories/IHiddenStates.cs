namespace ReplicatedState.Testing.Histories;

/// <summary>A model with states that a history can't tell apart. A search explores one of them in place of all.</summary>
internal interface IHiddenStates<TState, TInput, TOutput>
{
    /// <summary>
    /// A test for hidden states, or null if none is needed. Each operation of the history must fit in all of them or in none, and lead from
    /// all of them to hidden states or to one and the same state.
    /// </summary>
    Predicate<TState>? HiddenIn(KeyHistory<TInput, TOutput> history);
}
