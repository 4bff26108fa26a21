using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Requests;

namespace ReplicatedState.Runtime.Telemetry;

/// <summary>Tells a group's metrics and traces how far its entries are. Owned by the shard.</summary>
internal sealed class EntryTelemetry(RaftCore core, EntryLatencies latencies, EntryTraces traces)
{
    /// <summary>The leader has appended one entry for each of these calls.</summary>
    public void OnAppended(ulong firstIndex, ReadOnlySpan<NodeRequest> calls)
    {
        latencies.OnAppended(firstIndex + (ulong)calls.Length - 1, calls.Length);
        for (int i = 0; i < calls.Length; i++)
            traces.OnAppended(firstIndex + (ulong)i, calls[i]);
    }

    /// <summary>The core has handled a message.</summary>
    public void OnStepped(in Message message)
    {
        if (message.Kind != MessageKind.AppendResponse || core.Role != RaftRole.Leader || core.ProgressOf(message.From) is not { } progress)
            return;
        latencies.OnAcknowledged(message.From, progress.Match);
        traces.OnAcknowledged(message.From, progress.Match);
    }

    public void OnPersisted() => traces.OnPersisted();

    public void OnCommitted(ulong index)
    {
        latencies.OnCommitted(index);
        traces.OnCommitted(index);
    }

    public void OnApplied(ulong index) => latencies.OnApplied(index);

    /// <summary>What waits for a removed member would stay until the leader changes.</summary>
    public void ForgetFormerMembers()
    {
        if (core.Role != RaftRole.Leader)
            return;
        Configuration members = core.Status.Configuration;
        latencies.KeepOnly(members);
        traces.KeepOnly(members);
    }

    public void OnLeaderChanged()
    {
        latencies.OnLeaderChanged();
        traces.OnLeaderChanged();
    }
}
