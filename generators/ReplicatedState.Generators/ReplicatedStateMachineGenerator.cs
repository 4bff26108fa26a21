using System;
using System.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using ReplicatedState.Generators.Emit;
using ReplicatedState.Generators.Model;
using ReplicatedState.Generators.Parsing;

namespace ReplicatedState.Generators;

/// <summary>Emits codecs, dispatch, snapshots, manifest, JSON and typed client for every class with [ReplicatedStateMachine].</summary>
/// <remarks>
/// The generator reports no diagnostics. It emits no code for a machine with defects; the analyzers use the same parser and report them.
/// </remarks>
[Generator(LanguageNames.CSharp)]
public sealed class ReplicatedStateMachineGenerator : IIncrementalGenerator
{
    /// <summary>The tracking name of the only step between source and output.</summary>
    public const string MachinesStep = "Machines";

    /// <inheritdoc/>
    public void Initialize(IncrementalGeneratorInitializationContext context)
    {
        IncrementalValuesProvider<MachineModel> machines = context.SyntaxProvider
            .ForAttributeWithMetadataName(
                KnownNames.MachineAttribute,
                static (node, _) => node is ClassDeclarationSyntax,
                static (target, cancellation) => MachineParser.Parse(
                    (INamedTypeSymbol)target.TargetSymbol,
                    target.SemanticModel.Compilation,
                    new DefectList(),
                    cancellation))
            .Where(static machine => machine is not null)
            .Select(static (machine, _) => machine!)
            .WithTrackingName(MachinesStep);

        // File names are compared without regard to case, and class names with it, so names that differ only in case get a number.
        IncrementalValueProvider<EquatableArray<string>> alike =
            machines.Select(static (machine, _) => machine.HintName).Collect().Select(static (names, _) =>
                new EquatableArray<string>(
                    [.. names
                        .GroupBy(static name => name, StringComparer.OrdinalIgnoreCase)
                        .SelectMany(static group => group.OrderBy(static name => name, StringComparer.Ordinal).Skip(1))]));

        context.RegisterSourceOutput(
            machines.Combine(alike), static (output, pair) => Emit(output, pair.Left, FileName(pair.Left.HintName, pair.Right)));
    }

    private static string FileName(string name, EquatableArray<string> alike)
    {
        int place = 1 + alike.Where(other => string.Equals(other, name, StringComparison.OrdinalIgnoreCase)).ToList().IndexOf(name);
        return place == 0 ? name : $"{name}-{place}";
    }

    private static void Emit(SourceProductionContext context, MachineModel machine, string fileName)
    {
        var codecs = new CodecCalls(machine);
        Add("Dispatch", DispatchEmitter.Emit(machine, codecs));
        Add("Wire", WireEmitter.Emit(machine, codecs));
        Add("Codecs", CodecEmitter.Emit(machine, codecs));
        Add("Snapshot", SnapshotEmitter.Emit(machine, codecs));
        Add("StateHash", StateHashEmitter.Emit(machine, codecs));
        Add("Events", EventEmitter.Emit(machine, codecs));
        Add("Migration", MigrationEmitter.Emit(machine));
        Add("Manifest", ManifestEmitter.Emit(machine));
        Add("Commands", CommandsEmitter.Emit(machine, codecs));
        Add("Json", JsonEmitter.Emit(machine, codecs));
        Add("Client", ClientEmitter.Emit(machine, codecs));
        Add("InMemoryClient", InMemoryClientEmitter.Emit(machine));

        void Add(string artefact, string? source)
        {
            if (source is not null)
                context.AddSource($"{fileName}.{artefact}.g.cs", source);
        }
    }
}
