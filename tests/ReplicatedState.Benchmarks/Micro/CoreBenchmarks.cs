using BenchmarkDotNet.Attributes;
using ReplicatedState.Consensus;
using ReplicatedState.Consensus.Tests.Harness;

namespace ReplicatedState.Benchmarks;

/// <summary>A leader's core, from the proposal of one entry through both acknowledgements to its commit.</summary>
public class CoreBenchmarks : IRng
{
    private static readonly RaftId Self = new(1);
    private readonly RingLog _log = new();
    private readonly Effects _effects = new();
    private readonly ProposalData _entry = new(EntryKind.Command, Payload.Of(new byte[256]));
    private readonly RaftCore _core;

    public CoreBenchmarks()
    {
        _core = new RaftCore(new CoreConfig { Self = Self, PreVote = false }, new(new HardState(1, RaftId.None, 1), 1), _log, this);
        _core.Campaign();
        Answer(MessageKind.VoteResponse);
    }

    [Benchmark]
    public void CoreStep()
    {
        if (_core.Propose([_entry]).Outcome != ProposeOutcome.Accepted)
            throw new InvalidOperationException("The leader refused the entry.");
        Answer(MessageKind.AppendResponse);
    }

    uint IRng.Next(uint bound) => 0;

    private void Answer(MessageKind kind)
    {
        while (_core.HasEffects)
        {
            _core.TakeEffects(_effects);
            _core.OnApplied(_effects.ApplyThrough);
            if (_effects.Persist is not { } operation)
                continue;
            _log.Write(operation);
            _core.OnPersisted(operation.Token);
        }

        for (ulong follower = 2; follower <= 3; follower++)
            _core.Step(new Message { Kind = kind, From = new RaftId(follower), To = Self, Term = 2, Log = new(_log.LastIndex, 0) });
    }
}
