namespace ReplicatedState.Runtime.Groups;

/// <summary>Why a member takes no entries or no leadership. <see cref="Refusals"/> has the sentences that are sent.</summary>
internal enum RefusalKind
{
    /// <summary>It takes both, as far as known.</summary>
    None,

    /// <summary>It takes entries, and leadership only as a last resort. Leaders of the first release don't avoid it.</summary>
    Drained,

    /// <summary>It stops. Without this report, nodes that stop together would pass leadership back and forth.</summary>
    Stopping,

    /// <summary>A write to its log hangs, so it couldn't store a new term. In an idle group, nothing else shows that.</summary>
    Stalled,

    /// <summary>Its disk is nearly full.</summary>
    LowSpace,
}
