namespace ReplicatedState.Runtime.Administration;

/// <summary>The answer to an operator's request.</summary>
/// <param name="Status">How it ended.</param>
/// <param name="Message">A message for people.</param>
/// <param name="Reason">Refused: the reason.</param>
/// <param name="Index">
/// Done: the snapshot's index, or the index of the system group's entry that made the change; 0 if neither applies or is known.
/// </param>
public sealed record AdministrationOutcome(
    AdministrationStatus Status, string Message, AdministrationRefusal Reason = AdministrationRefusal.Rejected, ulong Index = 0)
{
    /// <summary>A refusal.</summary>
    public static AdministrationOutcome Refuse(AdministrationRefusal reason, string message) =>
        new(AdministrationStatus.Refused, message, reason);

    /// <summary>The outcome of a request that was carried out.</summary>
    public static AdministrationOutcome Done(string message, ulong index = 0) => new(AdministrationStatus.Done, message, Index: index);
}
