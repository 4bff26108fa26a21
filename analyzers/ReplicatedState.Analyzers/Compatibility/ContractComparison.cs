using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis;

namespace ReplicatedState.Analyzers.Compatibility;

/// <summary>Compares a declaration with the released one.</summary>
internal static class ContractComparison
{
    private static readonly Regex CultureMinus = new(@"\p{Cf}*[-\u2212]\p{Cf}*", RegexOptions.CultureInvariant);

    /// <summary>The incompatible change, or null.</summary>
    public static ContractBreak? FindBreak(ContractEntry now, ContractEntry released, int releasedVersion, bool isPersisted)
    {
        if (now.Kind != released.Kind)
            return new ContractBreak(CompatibilityRules.KindChanged, released.Described);
        if (now.Name != released.Name)
            return new ContractBreak(CompatibilityRules.NameChanged, released.Name, released.Name);
        if (now.Kind == ContractKind.Machine)
            return MigrationChange(now, released) is { } changed ? new ContractBreak(CompatibilityRules.MigrationsChanged, changed) : null;
        string? added = null;
        string? change = now.Kind switch
        {
            ContractKind.Command => CallChange(now, released, releasedVersion, out added),
            ContractKind.Query => CallChange(now, released, releasedVersion: 0, out _),
            ContractKind.Event => now.Type == released.Type ? null : $"it was of type {released.Type}",
            ContractKind.State => now.Type == released.Type ? null : released.Type,
            ContractKind.Enum or ContractKind.Union => NumberChange(now, released),
            ContractKind.Object => ObjectChange(now, released, isPersisted),
            _ => null,
        };
        if (change is null && now.Kind == ContractKind.Object)
            return FormChange(now, released) is { } form ? new ContractBreak(CompatibilityRules.FormChanged, form) : null;
        if (change is null)
        {
            return VersionChange(now, released, releasedVersion) is { } moved
                ? new ContractBreak(CompatibilityRules.VersionChanged, moved)
                : null;
        }

        DiagnosticDescriptor rule = now.Kind switch
        {
            ContractKind.State => CompatibilityRules.StateRetyped,
            ContractKind.Enum => CompatibilityRules.EnumRenumbered,
            ContractKind.Object or ContractKind.Union => CompatibilityRules.ShapeChanged,
            _ => CompatibilityRules.ArgumentsChanged,
        };
        return new ContractBreak(rule, change, now.Kind == ContractKind.Enum ? string.Join(", ", released.Parts) : added);
    }

    /// <summary>
    /// The incompatible change of a call, or null. New parameters are allowed at the end if they have a default value. Those of a command
    /// also need a version after the released one.
    /// </summary>
    private static string? CallChange(ContractEntry now, ContractEntry released, int releasedVersion, out string? unversioned)
    {
        unversioned = null;
        Parameter[] after = [.. now.Parts.Select(Parameter.Parse)];
        Parameter[] before = [.. released.Parts.Select(Parameter.Parse)];
        if (after.Length < before.Length)
            return $"it lacks {before.Length - after.Length} of its {before.Length} released parameters";
        if (before.Any(old => after.Any(parameter =>
            parameter.Name == old.Name && Array.IndexOf(after, parameter) != Array.IndexOf(before, old))))
            return "its parameters are in another order";
        for (int i = 0; i < before.Length; i++)
        {
            if (after[i].Type != before[i].Type)
                return $"the parameter '{before[i].Name}' was of type {before[i].Type}, and now is of type {after[i].Type}";
            if (before[i].Default != after[i].Default && before[i].Default.Length > 0)
                return $"the parameter '{before[i].Name}' had the default value {before[i].Default}, which older log entries use";
        }

        foreach (Parameter added in after.Skip(before.Length))
        {
            if (added.Default.Length == 0)
                return $"the parameter '{added.Name}' is new and has no default value";
            if (now.Kind == ContractKind.Command && added.Since <= releasedVersion)
            {
                unversioned = added.Name;
                return $"the parameter '{added.Name}' is new and doesn't say [Since] with a version above {releasedVersion}";
            }
        }

        return now.Type == released.Type ? null : $"its result was of type {released.Type}";
    }

    /// <summary>A change of how a replica gets from one released version to the next, or null.</summary>
    private static string? MigrationChange(ContractEntry now, ContractEntry released)
    {
        if (now.Since < released.Since)
            return $"Version was {released.Since}, and a binary with a lower one halts where that version is in effect; restore it";
        int oldest = now.Oldest ?? 1;
        if (oldest > released.Since)
            return $"OldestVersion is above the released version {released.Since}, so no node could use its data; release {oldest} first";
        if (released.Oldest is not { } before)
            return null;
        if (oldest < before)
            return $"OldestVersion was {before}, and older versions may have lost their code; restore it";
        if (Migrations(released).Except(Migrations(now)).Max() is { } deleted)
            return $"the migration to version {deleted} is missing; restore it, or set OldestVersion = {deleted}";
        return Migrations(now).Except(Migrations(released)).Min() is { } added
            ? $"version {added} was released without a migration; raise Version, and migrate to that one"
            : null;

        IEnumerable<int?> Migrations(ContractEntry machine) => machine.Parts
            .Select(static part => (int?)int.Parse(part, CultureInfo.InvariantCulture))
            .Where(version => version > oldest && version <= released.Since);
    }

    /// <summary>A change of what a released version contains, or null. Queries aren't logged, so their versions may change.</summary>
    private static string? VersionChange(ContractEntry now, ContractEntry released, int releasedVersion)
    {
        if (now.Kind is not (ContractKind.Command or ContractKind.Event or ContractKind.State))
            return null;
        if (now.Since != released.Since)
            return $"Since was {released.Since}, and now is {now.Since}";
        if (now.Until != released.Until && released.Until is { } until)
            return $"Until was {until}";
        if (now.Until != released.Until && now.Until <= releasedVersion)
            return $"Until must be above the released version {releasedVersion}";
        return released.Parts.Select(Parameter.Parse)
            .Zip(now.Parts.Select(Parameter.Parse), static (old, parameter) => old.Since == parameter.Since ? null
                : $"the parameter '{old.Name}' had {(old.Since == 0 ? "no [Since]" : $"[Since({old.Since})]")}")
            .FirstOrDefault(static change => change is not null);
    }

    private static string? NumberChange(ContractEntry now, ContractEntry released)
    {
        Dictionary<string, string> after = Numbers(now);
        foreach (KeyValuePair<string, string> old in Numbers(released))
        {
            if (!after.TryGetValue(old.Key, out string? number))
                return $"{old.Key} = {old.Value} is missing";
            if (number != old.Value)
                return $"{old.Key} was {old.Value}, and now is {number}";
        }

        return null;
    }

    /// <summary>
    /// The incompatible change of an object, or null. An object that only queries return may get new members at its end, because clients
    /// skip members that they don't know.
    /// </summary>
    private static string? ObjectChange(ContractEntry now, ContractEntry released, bool isPersisted)
    {
        if (HasFormatter(now) || HasFormatter(released))
            return null; // only the formatter knows its members
        if (now.Type != released.Type && !now.Parts.SequenceEqual(released.Parts)
            && new HashSet<string>(now.Parts).SetEquals(released.Parts))
            return "it changed between an array and a map of names ([MessagePackObject(true)])";
        for (int i = 0; i < released.Parts.Count; i++)
        {
            string? after = i < now.Parts.Count ? now.Parts[i] : null;
            if (after is null || WithoutFormatter(after) != WithoutFormatter(released.Parts[i]))
                return $"member {i + 1} was '{released.Parts[i]}', and now {(after is null ? "there is none" : $"is '{after}'")}";
        }

        return isPersisted && now.Parts.Count > released.Parts.Count
            ? $"'{now.Parts[released.Parts.Count]}' is new, and binaries that lack it refuse it in commands and in the state"
            : null;
    }

    /// <summary>
    /// Another form for the same members, or null. It may be harmless: a formatter may have been renamed, and a line may omit the form.
    /// </summary>
    private static string? FormChange(ContractEntry now, ContractEntry released) =>
        now.Type == released.Type && now.Parts.Take(released.Parts.Count).SequenceEqual(released.Parts)
            ? null
            : $"'{released.Line}' became '{now.Line}'";

    private static bool HasFormatter(ContractEntry entry) => entry.Type is not ("" or ContractLine.Names);

    private static string WithoutFormatter(string member) =>
        member.LastIndexOf(ContractLine.By, StringComparison.Ordinal) is var end and >= 0 ? member.Substring(0, end) : member;

    private static Dictionary<string, string> Numbers(ContractEntry entry)
    {
        var numbers = new Dictionary<string, string>();

        // Earlier releases wrote the minus sign of the build's culture, with its marks of direction.
        foreach (string[] pair in entry.Parts.Select(static part => CultureMinus.Replace(part, "-").Split(['='], 2)))
            numbers[pair[0].Trim()] = pair.Length == 2 ? pair[1].Trim() : "";
        return numbers;
    }

    /// <summary>A parameter as it is written in the contract: <c>type name = default since 2</c>.</summary>
    private sealed record Parameter(string Type, string Name, string Default, int Since)
    {
        public static Parameter Parse(string part)
        {
            int since = 0;
            int mark = part.LastIndexOf(" since ", StringComparison.Ordinal);
            if (mark >= 0 && int.TryParse(part.Substring(mark + 7), out since))
                part = part.Substring(0, mark);
            int equals = part.IndexOf(" = ", StringComparison.Ordinal);
            string value = equals < 0 ? "" : part.Substring(equals + 3);
            string declaration = equals < 0 ? part : part.Substring(0, equals);
            int space = declaration.LastIndexOf(' ');
            return new Parameter(space < 0 ? declaration : declaration.Substring(0, space), declaration.Substring(space + 1), value, since);
        }
    }
}
