using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using Microsoft.CodeAnalysis;

namespace ReplicatedState.Analyzers.Determinism;

/// <summary>
/// A table of symbols that the code of a machine must not use, by documentation id. The most specific entry that covers a symbol applies.
/// </summary>
internal sealed class HazardousSymbols
{
    private const string AllOverloads = "(*)";

    private readonly Dictionary<string, SymbolEntry> _entries;

    private HazardousSymbols(Dictionary<string, SymbolEntry> entries) => _entries = entries;

    /// <summary>The table that ships with the analyzer.</summary>
    public static HazardousSymbols BuiltIn { get; } = ReadBuiltIn();

    /// <summary>
    /// The table of a project's own file. Each line has a documentation id and, after a semicolon, the reason. <c>!</c> allows a symbol
    /// that the built-in table bans.
    /// </summary>
    public static HazardousSymbols OfProject(IEnumerable<string> lines)
    {
        var entries = new Dictionary<string, SymbolEntry>(StringComparer.Ordinal);
        foreach (string line in lines)
        {
            string text = line.Trim();
            if (text.Length == 0 || text[0] == '#')
                continue;
            int semicolon = text.IndexOf(';');
            string id = (semicolon < 0 ? text : text.Substring(0, semicolon)).Trim();
            string reason = semicolon < 0 ? "" : text.Substring(semicolon + 1).Trim();
            Add(entries, id, DeterminismRules.BannedByProject, reason);
        }

        return new HazardousSymbols(entries);
    }

    /// <summary>The entry for a symbol; null if there is none.</summary>
    /// <param name="symbol">The symbol.</param>
    /// <param name="onlyByName">Whether entries for its type and its namespace don't count.</param>
    public SymbolEntry? Find(ISymbol symbol, bool onlyByName = false)
    {
        symbol = symbol.OriginalDefinition;
        if (symbol.GetDocumentationCommentId() is { } id)
        {
            if (_entries.TryGetValue(id, out SymbolEntry exact))
                return exact;
            if (symbol is IMethodSymbol && _entries.TryGetValue(WithoutSignature(id) + AllOverloads, out SymbolEntry overloads))
                return overloads;
        }

        if (onlyByName)
            return null;
        for (INamedTypeSymbol? type = symbol as INamedTypeSymbol ?? symbol.ContainingType; type is not null; type = type.ContainingType)
        {
            if (_entries.TryGetValue(type.OriginalDefinition.GetDocumentationCommentId() ?? "", out SymbolEntry ofType))
                return ofType;
        }

        for (INamespaceSymbol? space = symbol.ContainingNamespace; space is { IsGlobalNamespace: false }; space = space.ContainingNamespace)
        {
            if (_entries.TryGetValue("N:" + space.ToDisplayString(), out SymbolEntry ofSpace))
                return ofSpace;
        }

        return null;
    }

    private static string WithoutSignature(string id)
    {
        int end = id.IndexOf('(');
        string name = end < 0 ? id : id.Substring(0, end);
        int arity = name.IndexOf("``", StringComparison.Ordinal);
        return arity < 0 ? name : name.Substring(0, arity);
    }

    private static HazardousSymbols ReadBuiltIn()
    {
        var entries = new Dictionary<string, SymbolEntry>(StringComparer.Ordinal);
        using Stream stream = typeof(HazardousSymbols).Assembly.GetManifestResourceStream("HazardousSymbols.txt")!;
        using var reader = new StreamReader(stream);
        DiagnosticDescriptor? rule = null;
        while (reader.ReadLine() is { } line)
        {
            if (line.Length == 0 || line[0] == '#')
                continue;
            if (line.StartsWith("RSM", StringComparison.Ordinal))
                rule = DeterminismRules.ById(line);
            else
                Expand(line).ForEach(id => Add(entries, id, rule!, ""));
        }

        return new HazardousSymbols(entries);
    }

    private static List<string> Expand(string line) => line.Split(['{', '}'], 3) is { Length: 3 } parts
        ? [.. parts[1].Split(',').SelectMany(choice => Expand(parts[0] + choice + parts[2]))]
        : [line];

    private static void Add(Dictionary<string, SymbolEntry> entries, string id, DiagnosticDescriptor rule, string reason)
    {
        bool allowed = id.StartsWith("!", StringComparison.Ordinal);
        bool isCertain = !id.StartsWith("?", StringComparison.Ordinal);
        entries[allowed || !isCertain ? id.Substring(1) : id] = new SymbolEntry(allowed ? null : rule, reason, isCertain);
    }
}

/// <summary>The entry for a symbol.</summary>
/// <param name="Rule">The rule that it breaks; null if it is allowed.</param>
/// <param name="Reason">The reason from a project's own file.</param>
/// <param name="IsCertain">False for a warning, with which programs that were accepted before still compile.</param>
internal readonly record struct SymbolEntry(DiagnosticDescriptor? Rule, string Reason, bool IsCertain);
