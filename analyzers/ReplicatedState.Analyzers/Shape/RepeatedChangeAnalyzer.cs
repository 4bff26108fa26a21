using System.Collections.Generic;
using System.Collections.Immutable;
using System.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Diagnostics;
using ReplicatedState.Generators.Model;
using ReplicatedState.Generators.Parsing;

namespace ReplicatedState.Analyzers.Shape;

/// <summary>
/// Finds code in constructors, setters and getters that changes a value again each time it is passed on or read from a snapshot, such as
/// <c>balance + 5</c>.
/// </summary>
/// <remarks>Code that only limits or checks a value isn't reported, because running it again has no effect.</remarks>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
public sealed class RepeatedChangeAnalyzer : DiagnosticAnalyzer
{
    private const string StoreUnchanged = "store the value unchanged, and compute the other value in a separate member";

    /// <inheritdoc/>
    public override ImmutableArray<DiagnosticDescriptor> SupportedDiagnostics { get; } = [ShapeRules.RepeatedChange];

    /// <inheritdoc/>
    public override void Initialize(AnalysisContext context)
    {
        context.ConfigureGeneratedCodeAnalysis(GeneratedCodeAnalysisFlags.None);
        context.EnableConcurrentExecution();
        context.RegisterCompilationAction(Analyze);
    }

    private static void Analyze(CompilationAnalysisContext context)
    {
        var reported = new HashSet<Location>();
        foreach (INamedTypeSymbol machine in Machines.In(context.Compilation, context.CancellationToken))
        {
            if (MachineParser.Parse(machine, context.Compilation, new DefectList(), context.CancellationToken) is not { } model)
                continue;
            SortedSet<int> sent = SentByCallers(model);
            SortedSet<int> saved = TypeGraph.Reached(model.Types, model.State.Select(static member => member.Type));
            foreach ((SyntaxNode at, string what) in Changes(machine, model))
                Report(at, what, StoreUnchanged);
            for (int place = 0; place < model.Types.Count; place++)
            {
                if (model.Types[place] is not { Shape: TypeShape.Object } type
                    || TypeNames.Find(context.Compilation, type.TypeName) is not { } symbol)
                    continue;
                foreach ((SyntaxNode at, string what) in Changes(symbol, type, sent.Contains(place), saved.Contains(place)))
                    Report(at, what, StoreUnchanged);
                ReportEffects(symbol, type, new SetterEffects(type, model.Types, sent.Contains(place), saved.Contains(place)));
            }
        }

        void ReportEffects(INamedTypeSymbol symbol, TypeModel type, SetterEffects effects)
        {
            for (int place = 0; place < type.Members.Count; place++)
            {
                foreach (AccessorDeclarationSyntax accessor in AccessorsOf(PropertiesNamed(symbol, type.Members[place].Name)))
                {
                    if (effects.Of(accessor, place) is var (effect, advice))
                        Report(accessor, $"The setter of '{symbol.Name}.{type.Members[place].Name}' {effect}", advice);
                }
            }
        }

        // In an editor, the types of referenced projects are in source too, but only this project's source can get a diagnostic.
        void Report(SyntaxNode at, string what, string advice)
        {
            if (context.Compilation.ContainsSyntaxTree(at.SyntaxTree) && reported.Add(at.GetLocation()))
                context.ReportDiagnostic(Diagnostic.Create(ShapeRules.RepeatedChange, at.GetLocation(), what, advice));
        }
    }

    /// <summary>
    /// The types that callers send. Values that the machine itself wrote are restored without running the code of their types.
    /// </summary>
    private static SortedSet<int> SentByCallers(MachineModel machine) => TypeGraph.Reached(
        machine.Types,
        machine.Commands
            .Concat(machine.Queries)
            .SelectMany(static call => call.Parameters)
            .Where(static parameter => !parameter.IsContext)
            .Select(static parameter => parameter.Type!.Value));

    private static IEnumerable<(SyntaxNode At, string What)> Changes(INamedTypeSymbol machine, MachineModel model)
    {
        HashSet<string> names = Changeable(machine, model.State.Select(static member => member.Member));
        foreach (StateMemberModel member in model.State)
        {
            bool runsSetter = member.Field.Length == 0 && member.Restore != StateRestore.Refill;
            foreach (AccessorDeclarationSyntax accessor in AccessorsOf(PropertiesNamed(machine, member.Member)))
            {
                if (ChangingCode.AltersField(accessor, names))
                    yield return (accessor, $"The getter of '{machine.Name}.{member.Member}' doesn't return its field unchanged, "
                        + "so the value changes at every restart");
                else if (runsSetter && ChangingCode.AltersOwnValue(accessor, names))
                    yield return (accessor, RunsAtRestart(machine, member.Member));
            }
        }
    }

    private static IEnumerable<(SyntaxNode At, string What)> Changes(INamedTypeSymbol type, TypeModel model, bool isSent, bool isSaved)
    {
        HashSet<string> names = Changeable(type, model.Members.Select(static member => member.Name));
        for (int at = 0; at < model.Members.Count; at++)
        {
            MemberModel member = model.Members[at];
            bool runsSetter = isSaved && (model.Creation is not { } restored || restored.Fields[at].Name.Length == 0);
            PropertyDeclarationSyntax[] properties = member.Role == MemberRole.Hole ? [] : [.. PropertiesNamed(type, member.Name)];
            foreach (SyntaxNode getter in properties.Select(ChangingCode.AlteringOverride).OfType<SyntaxNode>())
                yield return (getter, $"The getter of '{type.Name}.{member.Name}' doesn't return the inherited value unchanged, "
                    + "so the value changes at every call and restart");
            foreach (AccessorDeclarationSyntax accessor in AccessorsOf(properties))
            {
                if (ChangingCode.AltersField(accessor, names))
                    yield return (accessor, $"The getter of '{type.Name}.{member.Name}' doesn't return its field unchanged, "
                        + "so the value changes at every call and restart");
                else if (isSent && ChangingCode.AddsToValue(accessor))
                    yield return (accessor, $"The setter of '{type.Name}.{member.Name}' changes its value, "
                        + "and does so again whenever a caller sends the object");
                else if (runsSetter && ChangingCode.AltersOwnValue(accessor, names))
                    yield return (accessor, RunsAtRestart(type, member.Name));
            }

            if (isSent
                && model.Creation is { } creation
                && creation.Arguments.Any(place => model.Members[place] == member)
                && !creation.Assignments.Any(place => model.Members[place] == member)
                && ChangedParameter.Find(type, creation.Arguments.Select(place => model.Members[place].Name), member.Name) is { } parameter)
                yield return (parameter, $"The constructor of '{type.Name}' changes '{parameter.Identifier.ValueText}' before it stores it "
                    + $"in '{member.Name}', and does so again whenever a caller sends the object");
        }
    }

    /// <summary>The members that can be assigned. One that is named like its type is left out: the name may mean the type.</summary>
    private static HashSet<string> Changeable(INamedTypeSymbol type, IEnumerable<string> members) =>
        [.. members.Where(name => MembersNamed(type, name).Any(member => member switch
        {
            IPropertySymbol { SetMethod: not null } property => property.Type.Name != name,
            IFieldSymbol { IsReadOnly: false } field => field.Type.Name != name,
            _ => false,
        }))];

    private static IEnumerable<ISymbol> MembersNamed(INamedTypeSymbol? type, string name) =>
        type is null ? [] : type.GetMembers(name).Concat(MembersNamed(type.BaseType, name));

    private static string RunsAtRestart(INamedTypeSymbol type, string member) =>
        $"The setter of '{type.Name}.{member}' may change its value again at every restart, because the getter isn't a plain 'get;'";

    /// <summary>The declarations of a property, with those that it overrides and the implementing part of a partial one.</summary>
    private static IEnumerable<PropertyDeclarationSyntax> PropertiesNamed(INamedTypeSymbol type, string name) => MembersNamed(type, name)
        .OfType<IPropertySymbol>()
        .SelectMany(static property => (property.PartialImplementationPart ?? property).DeclaringSyntaxReferences)
        .Select(static reference => reference.GetSyntax())
        .OfType<PropertyDeclarationSyntax>();

    private static IEnumerable<AccessorDeclarationSyntax> AccessorsOf(IEnumerable<PropertyDeclarationSyntax> properties) =>
        properties.SelectMany(static property => property.AccessorList?.Accessors ?? default);
}
