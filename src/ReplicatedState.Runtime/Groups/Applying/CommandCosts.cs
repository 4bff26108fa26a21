using System.Runtime.InteropServices;
using ReplicatedState.Runtime.Apply;
using ReplicatedState.Runtime.Requests;

namespace ReplicatedState.Runtime.Groups;

/// <summary>The time that each of a machine's commands has taken lately, by its id. Owned by the shard.</summary>
/// <remarks>An average of all entries would let a burst of a slow command enter the log whole, after a time of quick ones.</remarks>
internal sealed class CommandCosts
{
    /// <summary>A queue can hold thousands of calls, and is judged in every turn.</summary>
    private const int Samples = 16;

    private readonly Dictionary<uint, CallCost> _byId = [];

    /// <summary>Records that some entries were applied. Those without a command have no id.</summary>
    public void Count(in Run run)
    {
        if (run.Id is { } id)
            (CollectionsMarshal.GetValueRefOrAddDefault(_byId, id, out _) ??= new CallCost()).Count(run.Calls, run.ElapsedUs);
    }

    /// <summary>Estimates the time of validated calls from a sample of them.</summary>
    /// <param name="calls">The calls.</param>
    /// <param name="unknownUs">The time to assume for a command that hasn't run yet.</param>
    public double SumUs(List<NodeRequest> calls, double unknownUs)
    {
        (int samples, double sumUs) = (Math.Min(Samples, calls.Count), 0);
        for (int i = 0; i < samples; i++)
        {
            if (calls[i * calls.Count / samples] is { Kind: RequestKind.Command } command)
                sumUs += _byId.GetValueOrDefault(GroupMachine.ReadCommandId(command.Payload.Memory))?.AverageUs ?? unknownUs;
        }

        return sumUs * calls.Count / Math.Max(1, samples);
    }

    /// <summary>Consecutive entries, counted for one command.</summary>
    public readonly record struct Run(uint? Id, int Calls, long ElapsedUs);
}
