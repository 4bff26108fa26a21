namespace ReplicatedState.AspNetCore.Tests.Endpoints;

/// <summary>Returns large results, and takes its time.</summary>
[ReplicatedStateMachine("printer")]
public sealed partial class Printer
{
    [State] private int _jobs;

    [Command]
    [DeterministicSafe("The wait changes no state.")]
    public byte[] Print(int bytes, int milliseconds)
    {
        Thread.Sleep(milliseconds);
        byte[] pages = new byte[bytes];
        pages[^1] = (byte)++_jobs;
        return pages;
    }
}
