namespace ReplicatedState.Runtime.Transport;

/// <summary>A link that takes frames for different lanes at the same time. Other links get one call at a time.</summary>
internal interface IIndependentLanes : IPeerLink;
