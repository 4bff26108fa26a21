namespace ReplicatedState.Runtime.Groups;

// Frees the memory that the group's load doesn't need any more.
internal sealed partial class GroupReplica
{
    private readonly BurstEnd _burstEnd = new();

    private void TrimBuffers(long nowMs)
    {
        Parts.Log.OnTick(Parts.Machine.Applied, nowMs);
        Parts.Payloads.OnTick(nowMs, _services.Memory.IsTight);
        if (!_burstEnd.IsDue(Parts.Log.LastIndex, nowMs))
            return;
        _core.TrimExcess();
        _effects.Clear(); // they were carried out when they were taken
        _effects.TrimExcess();
        Parts.Log.TrimExcess();
        Parts.Proposals.TrimExcess();
        Parts.Reads.TrimExcess();
        Parts.Apply.TrimExcess();
    }
}
