namespace ReplicatedState.AspNetCore.Observability;

/// <summary>The sum of one series, and its counts by bucket. Any thread.</summary>
/// <remarks>Once two threads have met here, each core gets a cell of its own. Most series never need that.</remarks>
internal sealed class MetricSeries((string?, string?) key, string labels, int buckets)
{
    private const int CellsMax = 64;
    private readonly Cell _first = new(buckets);
    private Cell?[]? _ofCores;

    public (string?, string?) Key => key;

    public string Labels => labels;

    /// <summary>The value of the label <c>peer</c>; null if there is none.</summary>
    public string? Peer { get; init; }

    public void Add(double value, int bucket)
    {
        Cell cell = _first;
        if (Volatile.Read(ref _ofCores) is not null || !cell.Gate.TryEnter())
            (cell = CellOfCore()).Gate.Enter();
        cell.Sum += value;
        cell.Counts[bucket]++;
        cell.Gate.Exit();
    }

    /// <summary>Returns the sum, and writes the counts by bucket.</summary>
    public double Read(Span<long> counts)
    {
        counts.Clear();
        double sum = _first.AddTo(counts);
        foreach (Cell? cell in Volatile.Read(ref _ofCores) ?? [])
            sum += cell?.AddTo(counts) ?? 0;
        return sum;
    }

    /// <summary>Forgets all measurements. Only while no other thread uses the series.</summary>
    public void Reset()
    {
        (_first.Sum, _ofCores) = (0, null);
        Array.Clear(_first.Counts);
    }

    private Cell CellOfCore()
    {
        Cell?[] cells = LazyInitializer.EnsureInitialized(ref _ofCores, static () => new Cell?[CellsMax]);
        ref Cell? place = ref cells[Thread.GetCurrentProcessorId() & (CellsMax - 1)];
        if (Volatile.Read(ref place) is null)
            Interlocked.CompareExchange(ref place, new Cell(buckets), null);
        return place!;
    }

    private sealed class Cell(int buckets)
    {
        public Lock Gate { get; } = new();

        /// <summary>Longer than needed, so that the next cell begins in another cache line.</summary>
        public long[] Counts { get; } = new long[buckets + 16];

        public double Sum { get; set; }

        /// <summary>Adds the counts to others, and returns the sum.</summary>
        public double AddTo(Span<long> counts)
        {
            lock (Gate)
            {
                for (int bucket = 0; bucket < counts.Length; bucket++)
                    counts[bucket] += Counts[bucket];
                return Sum;
            }
        }
    }
}
