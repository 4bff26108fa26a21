using Microsoft.CodeAnalysis;

namespace ReplicatedState.Analyzers.Determinism;

/// <summary>Code that can differ between replicas, if a command reaches it.</summary>
/// <remarks>One that isn't certain is a warning whatever its rule, so that a correct program still compiles.</remarks>
internal sealed record Hazard(DiagnosticDescriptor Rule, Location Location, string Subject, string Detail, bool IsCertain = true)
{
    /// <summary>The diagnostic, with the calls that lead to the hazard.</summary>
    public Diagnostic ToDiagnostic(string chain) => Diagnostic.Create(
        Rule,
        Location,
        IsCertain ? Rule.DefaultSeverity : DiagnosticSeverity.Warning,
        additionalLocations: null,
        properties: null,
        Subject,
        chain,
        Detail);
}
