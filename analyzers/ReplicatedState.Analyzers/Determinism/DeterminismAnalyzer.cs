using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.Collections.Immutable;
using System.IO;
using System.Linq;
using System.Threading;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;
using Microsoft.CodeAnalysis.Text;
using ReplicatedState.Analyzers.Correctness;
using ReplicatedState.Analyzers.Shape;
using ReplicatedState.Generators.Parsing;

namespace ReplicatedState.Analyzers.Determinism;

/// <summary>
/// Reports what can make replicas differ in everything that a command or the constructor of a machine reaches. For queries it reports
/// writes, waits and calls to a log. Bodies are read one by one as they are compiled. Hazards in a command itself are reported at once, so
/// that an editor shows them while the user types. Hazards in other methods that it reaches are reported after all bodies were read.
/// </summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
public sealed class DeterminismAnalyzer : DiagnosticAnalyzer
{
    /// <summary>The file in which a project bans or allows symbols in its machines.</summary>
    public const string ProjectFile = "ReplicatedState.BannedSymbols.txt";

    /// <inheritdoc/>
    public override ImmutableArray<DiagnosticDescriptor> SupportedDiagnostics { get; } =
    [
        .. DeterminismRules.All, CorrectnessRules.QueryWrites, CorrectnessRules.NestedCall, CorrectnessRules.Callback,
        CorrectnessRules.KeptContext, CorrectnessRules.WaitingQuery, CorrectnessRules.CacheRace
    ];

    /// <inheritdoc/>
    public override void Initialize(AnalysisContext context)
    {
        context.ConfigureGeneratedCodeAnalysis(GeneratedCodeAnalysisFlags.None);
        context.EnableConcurrentExecution();
        context.RegisterCompilationStartAction(Start);
    }

    private static void Start(CompilationStartAnalysisContext context)
    {
        // The bodies of all types are read, because a command may reach any of them. Without a machine, none is read.
        if (context.Compilation.GetTypeByMetadataName(KnownNames.MachineAttribute) is null
            || !Machines.In(context.Compilation, context.CancellationToken).Any())
            return;
        var bodies = new ConcurrentDictionary<ISymbol, BodyFacts>(SymbolEqualityComparer.Default);
        var source = new SourceValues(context.Compilation);
        var reader = new BodyReader(HazardousSymbols.OfProject(ProjectLines(context.Options, context.CancellationToken)), source);

        context.RegisterOperationBlockAction(block =>
        {
            BodyFacts facts = reader.Read(
                block.OwningSymbol, block.OperationBlocks.Where(static operation => operation.Kind != OperationKind.Attribute));
            bodies[block.OwningSymbol] = facts;
            if (WaitingQuery.IsPaged(block.OwningSymbol))
            {
                foreach (Hazard wait in facts.Waits)
                    block.ReportDiagnostic(wait.ToDiagnostic(CallGraph.Describe([block.OwningSymbol])));
            }

            if (!IsRoot(block.OwningSymbol))
                return;
            foreach (Hazard hazard in facts.Hazards)
                block.ReportDiagnostic(hazard.ToDiagnostic(CallGraph.Describe([block.OwningSymbol])));
        });
        context.RegisterCompilationEndAction(end =>
        {
            INamedTypeSymbol[] machines =
                [.. Machines.In(end.Compilation, end.CancellationToken)
                    .OrderBy(static machine => machine.ToDisplayString(), StringComparer.Ordinal)];
            var graph = new CallGraph(bodies);
            ReportHazards(end, graph, bodies, machines);
            ReportWrites(end, graph, machines, new IndirectWrites(source));
            ReportWaits(end, graph, machines);
        });
    }

    private static void ReportHazards(
        CompilationAnalysisContext context, CallGraph graph, IReadOnlyDictionary<ISymbol, BodyFacts> bodies, INamedTypeSymbol[] machines)
    {
        IEnumerable<ISymbol> roots = machines.SelectMany(static machine =>
            machine.GetMembers().Where(static member => IsRoot(member) || member is IMethodSymbol { MethodKind: MethodKind.Constructor }));
        var calling = new HashSet<Hazard>();
        Reached[] all = [.. graph.Reach(roots)];
        ReportPossibleHazards(context, graph, all);
        ReportStoredStatics(context, all);
        OutsideObjects.Report(context, bodies, all);
        Reached[] queried = [.. graph.Reach(Queries(machines))];
        HashSet<Hazard> certainInQueries =
            [.. queried.Where(static reached => reached.IsCertain).SelectMany(static reached => reached.Facts.Hazards).Where(IsNestedCall)];
        foreach (Reached reached in all)
        {
            context.CancellationToken.ThrowIfCancellationRequested();
            Hazard[] hazards = [.. reached.Facts.Hazards.Where(hazard => reached.IsCertain || !certainInQueries.Contains(hazard))];
            calling.UnionWith(hazards.Where(IsNestedCall));
            if (IsRoot(reached.Body))
                continue;
            foreach (Hazard hazard in hazards)
                context.ReportDiagnostic(reached.ToDiagnostic(hazard));
        }

        // A query may use what differs between replicas, but it must not wait for a log.
        foreach (Reached reached in queried)
        {
            foreach (Hazard hazard in reached.Facts.Hazards.Where(hazard => IsNestedCall(hazard) && !calling.Contains(hazard)))
                context.ReportDiagnostic(reached.ToDiagnostic(hazard));
        }
    }

    private static void ReportStoredStatics(CompilationAnalysisContext context, Reached[] all)
    {
        HashSet<HeldType> changed = [.. all.SelectMany(static reached => reached.Facts.ChangedTypes)];
        foreach (Reached reached in all)
        {
            HashSet<Location> reported = [.. reached.Facts.Hazards.Select(static hazard => hazard.Location)];
            foreach ((Hazard hazard, HeldType stored) in reached.Facts.StoredStatics)
            {
                if (changed.Contains(stored) && reported.Add(hazard.Location))
                    context.ReportDiagnostic(reached.ToDiagnostic(hazard));
            }
        }
    }

    private static void ReportPossibleHazards(CompilationAnalysisContext context, CallGraph graph, Reached[] all)
    {
        if (all.All(static reached => reached.Facts.PossibleHazards.Count == 0))
            return;
        var uses = new SharedUses();
        foreach (Reached reached in all)
            uses.UnionWith(reached.Facts.Uses);
        foreach (Reached reached in all.Where(static reached => reached.Facts.PossibleHazards.Count > 0))
        {
            // An object has been moved, and isn't shared, if the body, its callers or the methods that it calls remove something from the
            // first place.
            IEnumerable<BodyFacts> around = graph.Reach(reached.CallChain()).Select(static near => near.Facts);
            var taken = new HashSet<ISymbol>(around.SelectMany(static facts => facts.Uses.RemovedFrom), SymbolEqualityComparer.Default);
            var reported = new HashSet<Location>();
            foreach (PossibleHazard possible in reached.Facts.PossibleHazards.Where(possible =>
                (possible.Source is null || !taken.Contains(possible.Source)) && uses.SharingMatters(possible.Type, possible.Holders)))
            {
                if (!reported.Add(possible.Hazard.Location))
                    continue;
                string compared = uses.AreCompared(possible.Type)
                    ? $", and a command compares '{possible.Type.ToShortName()}' by reference"
                    : "";
                context.ReportDiagnostic(reached.ToDiagnostic(possible.Hazard with { Detail = possible.Hazard.Detail + compared }));
            }
        }
    }

    private static void ReportWrites(
        CompilationAnalysisContext context, CallGraph graph, INamedTypeSymbol[] machines, IndirectWrites indirect)
    {
        foreach (Reached reached in graph.Reach(Queries(machines)))
        {
            context.CancellationToken.ThrowIfCancellationRequested();
            Report(reached.Facts.Writes, isCertain: true);
            Report(indirect.In(reached.Body), isCertain: false);
            foreach (StateWrite write in reached.Facts.CacheWrites)
            {
                var race = new Hazard(CorrectnessRules.CacheRace, write.Location, write.Member.Name, "");
                context.ReportDiagnostic(reached.ToDiagnostic(race));
            }

            void Report(IEnumerable<StateWrite> writes, bool isCertain)
            {
                foreach (StateWrite write in writes
                    .Where(static write => write.Member.ContainingType.HasAttribute(KnownNames.MachineAttribute)))
                {
                    var hazard = new Hazard(CorrectnessRules.QueryWrites, write.Location, write.Member.Name, "", isCertain);
                    context.ReportDiagnostic(reached.ToDiagnostic(hazard));
                }
            }
        }
    }

    private static void ReportWaits(CompilationAnalysisContext context, CallGraph graph, INamedTypeSymbol[] machines)
    {
        foreach (Reached reached in graph
            .Reach(Queries(machines).Where(WaitingQuery.IsPaged))
            .Where(static reached => !WaitingQuery.IsPaged(reached.Body)))
        {
            foreach (Hazard wait in reached.Facts.Waits)
                context.ReportDiagnostic(reached.ToDiagnostic(wait));
        }
    }

    private static bool IsNestedCall(Hazard hazard) => hazard.Rule == CorrectnessRules.NestedCall;

    private static IEnumerable<ISymbol> Queries(INamedTypeSymbol[] machines) =>
        machines.SelectMany(static machine => machine.GetMembers().Where(static member => member.HasAttribute(KnownNames.QueryAttribute)));

    /// <summary>
    /// Whether every replica runs a body in any case: commands, migrations, constructors, and the initializers of the state.
    /// </summary>
    private static bool IsRoot(ISymbol symbol) =>
        symbol.ContainingType is { } type && type.HasAttribute(KnownNames.MachineAttribute) && symbol switch
        {
            IMethodSymbol { MethodKind: MethodKind.Constructor, IsImplicitlyDeclared: false } => true,
            IMethodSymbol method => method.HasAttribute(KnownNames.CommandAttribute) || method.HasAttribute(KnownNames.MigrateAttribute),
            IFieldSymbol or IPropertySymbol => !symbol.IsStatic,
            _ => false,
        };

    private static IEnumerable<string> ProjectLines(AnalyzerOptions options, CancellationToken cancellationToken)
    {
        foreach (AdditionalText file in options.AdditionalFiles)
        {
            if (Path.GetFileName(file.Path) == ProjectFile && file.GetText(cancellationToken) is { } text)
            {
                foreach (TextLine line in text.Lines)
                    yield return line.ToString();
            }
        }
    }
}
