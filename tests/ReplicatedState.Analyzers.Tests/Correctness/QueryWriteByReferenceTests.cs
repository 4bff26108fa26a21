using Microsoft.CodeAnalysis;
using ReplicatedState.Analyzers.Determinism;

namespace ReplicatedState.Analyzers.Tests.Correctness;

public sealed class QueryWriteByReferenceTests
{
    private const string Head = """
        using System.Buffers.Binary;
        using System.Runtime.CompilerServices;
        using System.Runtime.InteropServices;

        [ReplicatedStateMachine("m")]
        partial class M
        {
            [State] private Bucket _one;
            [State] private readonly Bucket _fixed = new(1);
            [State] private Bucket Copied { get; set; }
            [State] private readonly Bucket[] _buckets = new Bucket[4];
            [State] private readonly List<Bucket> _list = [];
            [State] private readonly Dictionary<string, Bucket> _byName = [];
            [State] private readonly HashSet<string> _names = [];
            [State] private readonly long[] _cells = new long[4];
            [State] private readonly byte[] _bytes = new byte[4];
            [State] private readonly Tenant[] _tenants = [];
            [Transient] private Bucket _cache;
            public record struct Bucket(long Tokens)
            {
                public bool Take() => Tokens-- > 0;
                public bool TakeTwo() => Take() && Take();
                public void Reset() => this = default;
                public Bucket Less() => this with { Tokens = Tokens - 1 };
                public bool WouldTake() { Bucket copy = this; return copy.Take(); }
            }
            public class Tenant
            {
                public Bucket Quota;
                [MessagePack.IgnoreMember] public Bucket Statistics;
                public bool Take() => Quota.Take();
            }
            [Command] public void Do() { }
            private ref long Cell(int i) => ref _cells[i];
            private static void Zero(Span<long> cells) => cells.Clear();
            private static bool Try(Bucket copy) => copy.Take();
            private static long Peek(ref Bucket bucket) => bucket.Tokens;
            private static void Drain(ref Bucket bucket) => bucket.Take();
            private static void Raise(ref long cell) => cell++;

        """;

    [Theory]
    [InlineData("⟦_one.Take()⟧;")]
    [InlineData("⟦_one.TakeTwo()⟧;")]
    [InlineData("⟦_one.Reset()⟧;")]
    [InlineData("⟦_buckets[0].Take()⟧;")]
    [InlineData("⟦_buckets[^1].Take()⟧;")]
    [InlineData("⟦_tenants[0].Quota.Take()⟧;")]
    [InlineData("⟦_tenants[0].Take()⟧;")]
    [InlineData("ref Bucket bucket = ref _buckets[0]; ⟦bucket.Take()⟧;")]
    [InlineData("ref Bucket bucket = ref _one; ⟦bucket⟧ = default;")]
    [InlineData("ref long cell = ref _cells[0]; ++⟦cell⟧;")]
    [InlineData("ref Tenant tenant = ref _tenants[0]; ⟦tenant⟧ = new();")]
    [InlineData("⟦Cell(1)⟧++;")]
    [InlineData("⟦Raise(ref Cell(1))⟧;")]
    [InlineData("ref Bucket bucket = ref _buckets[0]; ⟦Drain(ref bucket)⟧;")]
    [InlineData("ref Bucket bucket = ref CollectionsMarshal.GetValueRefOrNullRef(_byName, key); ⟦bucket.Tokens⟧ = 5;")]
    [InlineData(
        "ref var one = ref CollectionsMarshal.GetValueRefOrNullRef(_byName, key); if (!Unsafe.IsNullRef(ref one)) ⟦one.Take()⟧;")]
    [InlineData("foreach (ref Bucket bucket in _buckets.AsSpan()) ⟦bucket.Tokens⟧ = 0;")]
    [InlineData("foreach (Tenant tenant in _tenants.AsSpan()) ⟦tenant.Take()⟧;")]
    [InlineData("Span<long> cells = _cells; ⟦cells[1]⟧++;")]
    [InlineData("Span<long> cells = _cells; ⟦cells[1..][^1]⟧ = 0;")]
    [InlineData("Span<long> cells = _cells; ⟦cells.Sort()⟧;")]
    [InlineData("⟦_cells.AsSpan().Clear()⟧;")]
    [InlineData("⟦_cells.AsSpan(1).Slice(1).Fill(7)⟧;")]
    [InlineData("⟦new Span<long>(_cells).Replace(1, 2)⟧;")]
    [InlineData("Memory<long> cells = _cells; ⟦cells.Span.Reverse()⟧;")]
    [InlineData("⟦Zero(_cells)⟧;")]
    [InlineData("⟦CollectionsMarshal.AsSpan(_list)[0].Take()⟧;")]
    [InlineData("⟦BinaryPrimitives.WriteInt32LittleEndian(_bytes, 1)⟧;")]
    [InlineData("⟦new long[2].CopyTo(_cells, 0)⟧;")]
    [InlineData("⟦Array.Copy(new long[2], _cells, 2)⟧;")]
    [InlineData("var lookup = _byName.GetAlternateLookup<ReadOnlySpan<char>>(); ⟦lookup.Remove(key.AsSpan(1))⟧;")]
    [InlineData("var lookup = _byName.GetAlternateLookup<ReadOnlySpan<char>>(); ⟦lookup[key]⟧ = default;")]
    [InlineData("⟦_names.GetAlternateLookup<ReadOnlySpan<char>>().Add(key)⟧;")]
    public async Task A_change_through_a_struct_a_reference_or_a_view_is_a_warning(string statements)
    {
        await Diagnosis.FindsAsync(new DeterminismAnalyzer(), "RSM2001", Machine(statements));
        string source = Machine(statements.Replace("⟦", "", StringComparison.Ordinal).Replace("⟧", "", StringComparison.Ordinal));
        Assert.Equal(DiagnosticSeverity.Warning, Assert.Single(await Diagnosis.AnalyzeAsync(source, new DeterminismAnalyzer())).Severity);
    }

    [Theory]
    [InlineData("Bucket copy = _one; copy.Take(); copy.Tokens = 1;")]
    [InlineData("_one.Less().Take(); _one.WouldTake(); Try(_one);")]
    [InlineData("_fixed.Take(); Copied.Take(); _list[0].Take(); _byName[key].Take();")]
    [InlineData("_cache.Take(); _tenants[0].Statistics.Take();")]
    [InlineData("foreach (Bucket bucket in _buckets) bucket.Take(); foreach (Bucket bucket in _buckets.AsSpan()) bucket.Take();")]
    [InlineData("ref readonly Bucket bucket = ref _buckets[0]; bucket.Take();")]
    [InlineData("ReadOnlySpan<Bucket> buckets = _buckets; buckets[0].Take(); buckets[^1].Take();")]
    [InlineData("ref Bucket bucket = ref CollectionsMarshal.GetValueRefOrNullRef(_byName, key); _ = Unsafe.IsNullRef(ref bucket);")]
    [InlineData("ref long first = ref _cells[0]; _ = Unsafe.Add(ref first, 1); ref Bucket bucket = ref _one; Peek(ref bucket);")]
    [InlineData("Bucket copy = _one; Drain(ref copy); long cell = _cells[0]; Raise(ref cell);")]
    [InlineData("long own = 0; ref long cell = ref _cells[0]; cell = ref own; cell++;")]
    [InlineData("ref long largest = ref _cells[0]; largest = ref _cells[1]; _ = largest;")]
    [InlineData("Span<long> copy = stackalloc long[4]; _cells.CopyTo(copy); copy.Sort(); copy[0] = 1; Zero(copy);")]
    [InlineData("Span<long> copy = _cells[1..]; copy.Clear(); _cells.ToArray().AsSpan().Sort(); _cells.AsSpan().ToArray()[0] = 1;")]
    [InlineData("Span<long> copy = [.. _cells]; copy.Reverse(); _list.Slice(0, 1).Clear(); _list[1..].Clear();")]
    [InlineData("Span<long> cells = _cells; _ = cells.IndexOf(1) + cells[0]; cells = cells[1..];")]
    [InlineData("Array.Copy(_cells, new long[2], 2); _ = BinaryPrimitives.ReadInt32LittleEndian(_bytes);")]
    [InlineData("if (_byName.GetAlternateLookup<ReadOnlySpan<char>>().TryGetValue(key, out Bucket found)) found.Take();")]
    public Task A_change_of_a_copy_is_not_reported(string statements) =>
        Diagnosis.IsSilentAsync(new DeterminismAnalyzer(), Machine(statements));

    private static string Machine(string statements) => $"{Head}[Query] public void Read(string key) {{ {statements} }} }}";
}
