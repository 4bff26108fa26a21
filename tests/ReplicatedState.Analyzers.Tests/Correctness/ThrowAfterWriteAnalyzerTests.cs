using ReplicatedState.Analyzers.Correctness;

namespace ReplicatedState.Analyzers.Tests.Correctness;

public sealed class ThrowAfterWriteAnalyzerTests
{
    private const string Head = """
        [ReplicatedStateMachine("m")]
        partial class M
        {
            [State] private readonly Dictionary<string, long> _balances = [];
            [State] private readonly HashSet<string> _names = [];
            [State] private long _count;
            [State] private readonly Dictionary<string, Account> _accounts = [];
            public class Account { public long Sum { get; set; } public bool TryTake() => Sum > 0 && Sum-- > 0; }
            private Account Find(string id) =>
                _accounts.TryGetValue(id, out var found) ? found : throw new CommandRejectedException("a", "b");

        """;

    [Theory]
    [InlineData("[Command] public void Do(long a) { _count++; if (a < 0) ⟦throw new CommandRejectedException(\"a\", \"b\");⟧ }")]
    [InlineData("[Command] public void Do(long a) { _balances[\"x\"] = a; if (a < 0) { ⟦throw new InvalidOperationException();⟧ } }")]
    [InlineData("[Command] public long Do(long a) { _names.Clear(); return a > 0 ? a : ⟦throw new InvalidOperationException()⟧; }")]
    [InlineData(
        "[Command] public void Do(long a) { _count++; ⟦Check(a)⟧; } "
        + "private static void Check(long a) { if (a < 0) throw new CommandRejectedException(\"a\", \"b\"); }")]
    [InlineData(
        "[Command] public void Do(string[] all) { foreach (string name in all) { "
        + "if (name.Length == 0) ⟦throw new CommandRejectedException(\"a\", \"b\");⟧ _names.Add(name); } }")]
    [InlineData(
        "[Command] public void Do(string[] all) { foreach (string name in all) { if (!_names.Add(name)) "
        + "⟦throw new CommandRejectedException(\"a\", \"b\");⟧ } }")]
    [InlineData(
        "[Command] public void Do(string a) { if (!_balances.Remove(a, out long value)) throw new InvalidOperationException(); "
        + "if (value > 0) ⟦throw new InvalidOperationException();⟧ }")]
    [InlineData("[Command] public void Do(long a) { if (a > 0) _count++; if (a > 5) ⟦throw new InvalidOperationException();⟧ }")]
    [InlineData(
        "[Command] public void Do(long a) { _count++; ⟦Check()⟧; "
        + "void Check() { if (a < 0) throw new CommandRejectedException(\"a\", \"b\"); } }")]
    [InlineData("[Command] public void Do(string a) { bool added = _names.Add(a); if (added) ⟦throw new InvalidOperationException();⟧ }")]
    [InlineData(
        "[Command] public void Do(string id) { var a = _accounts.GetValueOrDefault(id)!; a.Sum -= 1; "
        + "if (a.Sum < 0) ⟦throw new InvalidOperationException();⟧ }")]
    [InlineData("[Command] public void Do(string from, string to) { Find(from).Sum--; ⟦Find(to)⟧.Sum++; }")]
    public Task Offending_code_is_reported(string members) =>
        Diagnosis.FindsAsync(new ThrowAfterWriteAnalyzer(), "RSM2002", Head + members + "}");

    [Theory]
    [InlineData("[Command] public void Do(long a) { if (a < 0) throw new CommandRejectedException(\"a\", \"b\"); _count++; }")]
    [InlineData("[Command] public void Do(string a) { if (!_names.Add(a)) throw new CommandRejectedException(\"a\", \"b\"); }")]
    [InlineData(
        "[Command] public long Do(string a) => _balances.Remove(a, out long value) ? value : throw new CommandRejectedException(\"a\", "
        + "\"b\");")]
    [InlineData("[Command] public void Do(long a) { if (a > 0) { _count++; } else { throw new InvalidOperationException(); } }")]
    [InlineData("[Command] public void Do(long a) { _count = a > 0 ? a : throw new InvalidOperationException(); }")]
    [InlineData("[Command] public void Do(long a) { if (a > 5) { _count++; return; } throw new InvalidOperationException(); }")]
    [InlineData("[Query] public long Do(long a) { if (a < 0) throw new InvalidOperationException(); return _count; }")]
    [InlineData(
        "[Command] public void Do(long a) { Check(a); _count++; } "
        + "private static void Check(long a) { if (a < 0) throw new CommandRejectedException(\"a\", \"b\"); }")]
    [InlineData(
        "[Command] public void Do(string[] all) { foreach (string name in all) { "
        + "if (name.Length == 0) throw new CommandRejectedException(\"a\", \"b\"); } foreach (string name in all) _names.Add(name); }")]
    [InlineData(
        "[Command] public void Do(string[] all) { foreach (string name in all) { "
        + "if (name.Length > 9) throw new CommandRejectedException(\"a\", \"b\"); if (name.Length > 3) { _names.Add(name); return; } } }")]
    [InlineData("[Command] public void Do(long a) { if (a > 0) _count++; else throw new InvalidOperationException(); }")]
    [InlineData("[Command] public long Do(long a) => _count < a ? _count++ : throw new InvalidOperationException();")]
    [InlineData("[Command] public long Do(long a) => a switch { 1 => _count++, _ => throw new InvalidOperationException() };")]
    [InlineData("[Command] public long Do(long a) { if (a > 5) return _count++; throw new InvalidOperationException(); }")]
    [InlineData("[Command] public void Do(string a) { if (_names.Add(a)) return; throw new InvalidOperationException(); }")]
    [InlineData("[Command] public void Do(string a) { bool had = _names.Remove(a); if (!had) throw new InvalidOperationException(); }")]
    [InlineData("[Command] public void Do(long a) { Check(); _count++; void Check() { if (a < 0) throw new ArgumentException(); } }")]
    [InlineData("[Command] public void Do(string from, string to) { var a = Find(from); var b = Find(to); a.Sum--; b.Sum++; }")]
    [InlineData("[Command] public void Do(string id) { Find(id).Sum += 1; }")]
    [InlineData("[Command] public void Do(string id) { bool has = Find(id).TryTake(); if (has == false) throw new ArgumentException(); }")]
    [InlineData("[Command] public long Do(string id) { Find(id).Sum++; return Find(id).Sum; }")]
    [InlineData(
        "[Command] public void Do(string[] all) { foreach (var id in all) if (Find(id).Sum < 1) throw new ArgumentException(); "
        + "foreach (var id in all) Find(id).Sum--; }")]
    public Task Valid_code_is_not_reported(string members) => Diagnosis.IsSilentAsync(new ThrowAfterWriteAnalyzer(), Head + members + "}");
}
