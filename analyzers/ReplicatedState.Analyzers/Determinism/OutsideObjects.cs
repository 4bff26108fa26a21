using System.Collections.Generic;
using System.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;
using Microsoft.CodeAnalysis.Operations;
using ReplicatedState.Generators.Parsing;

namespace ReplicatedState.Analyzers.Determinism;

/// <summary>
/// Finds commands whose result depends on an object that was given to the machine in one process. Another replica has a different one, or
/// none.
/// </summary>
internal static class OutsideObjects
{
    /// <summary>Records which members outside the snapshot a body reads, and which it sets.</summary>
    public static void Inspect(IOperation operation, BodyFacts facts)
    {
        if (operation is not IMemberReferenceOperation
            {
                Member: IFieldSymbol or IPropertySymbol,
                Instance: IInstanceReferenceOperation
            } reference
            || !IsTransient(reference.Member))
            return;
        if (StateWrites.IsTarget(operation))
            facts.AssignedMembers.Add(reference.Member);
        if ((!StateWrites.IsTarget(operation) || StateWrites.IsAlsoRead(operation)) && IsUsed(operation))
            facts.ReadMembers.Add((reference.Member, operation.Syntax));
    }

    /// <summary>Reports members that commands read and that are set by code which no command reaches.</summary>
    public static void Report(CompilationAnalysisContext context, IReadOnlyDictionary<ISymbol, BodyFacts> bodies, Reached[] commands)
    {
        if (commands.All(static reached => reached.Facts.ReadMembers.Count == 0))
            return;
        var run = new HashSet<ISymbol>(commands.Select(static reached => reached.Body), SymbolEqualityComparer.Default);
        var given = new Dictionary<ISymbol, ISymbol>(SymbolEqualityComparer.Default);
        foreach (KeyValuePair<ISymbol, BodyFacts> body in bodies
            .Where(body => !run.Contains(body.Key) && !body.Key.HasAttribute(KnownNames.QueryAttribute))
            .OrderBy(static body => body.Key.ToDisplayString(), System.StringComparer.Ordinal))
        {
            foreach (ISymbol member in body.Value.AssignedMembers)
                given[member] = body.Key;
        }

        foreach (Reached reached in commands)
        {
            foreach ((ISymbol member, SyntaxNode place) in reached.Facts.ReadMembers)
            {
                string? giver = given.TryGetValue(member, out ISymbol? by) ? $"'{by.Name}' sets it"
                    : member is IPropertySymbol
                    {
                        SetMethod: { IsInitOnly: false, DeclaredAccessibility: not Accessibility.Private }
                    } ? "other classes can set it"
                    : null;
                if (giver is not null)
                    context.ReportDiagnostic(
                        reached.ToDiagnostic(new Hazard(DeterminismRules.OutsideObject, place.GetLocation(), member.Name, giver)));
            }
        }
    }

    private static bool IsTransient(ISymbol member) =>
        !member.IsStatic && ((member as IFieldSymbol)?.Type ?? (member as IPropertySymbol)?.Type)?.TypeKind != TypeKind.Delegate
        && member.ContainingType.HasAttribute(KnownNames.MachineAttribute) && !member.HasAttribute(KnownNames.StateAttribute)
        && member is not IFieldSymbol { IsReadOnly: true } and not IFieldSymbol { IsConst: true }
        && (member is IFieldSymbol || member is IPropertySymbol { SetMethod: not null });

    /// <summary>Whether the command uses a result. A call without one, for example of a logger, doesn't matter.</summary>
    private static bool IsUsed(IOperation reference)
    {
        IOperation step = reference;
        while (step.Parent is IConversionOperation or IParenthesizedOperation or IConditionalAccessOperation)
            step = step.Parent;
        return (step.Parent is IInvocationOperation call && call.Instance == step ? call : step) is var last
            && last.Parent is not IExpressionStatementOperation
            && !(last is IInvocationOperation { TargetMethod.ReturnsVoid: true });
    }
}
