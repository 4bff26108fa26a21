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

    public void Add(double value, int bucket)
    {
        Cell cell = _first;
        if (Volatile.Read(ref _ofCores) is not null || !cell.Gate.TryEnter())
            (cell = CellOfCore()).Gate.Enter();
        cell.Sum += value;
        cell.Counts[bucket]++;
        cell.Gate.Exit();
    }

    public (double Sum, long[] Counts) Read()
    {
        double sum = 0;
        long[] counts = new long[buckets];
        foreach (Cell cell in (Volatile.Read(ref _ofCores) ?? []).OfType<Cell>().Prepend(_first))
        {
            lock (cell.Gate)
            {
                sum += cell.Sum;
                for (int bucket = 0; bucket < buckets; bucket++)
                    counts[bucket] += cell.Counts[bucket];
            }
        }

        return (sum, counts);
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
    }
}
