namespace ReplicatedState.Testing.Tests.Machines;

/// <summary>A machine whose replies fill a session quickly.</summary>
[ReplicatedStateMachine("printer")]
public sealed partial class Printer
{
    [State]
    private long _printed;

    /// <summary>Returns a page of 60 000 characters that begins with its number.</summary>
    [Command]
    public string Print() => (++_printed).ToString(System.Globalization.CultureInfo.InvariantCulture).PadRight(60_000);
}
