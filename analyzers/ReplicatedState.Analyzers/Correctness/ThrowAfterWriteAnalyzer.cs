using System;
using System.Collections.Generic;
using System.Collections.Immutable;
using System.Linq;
using System.Threading;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Diagnostics;
using Microsoft.CodeAnalysis.Operations;
using Microsoft.CodeAnalysis.Text;
using ReplicatedState.Analyzers.Determinism;
using ReplicatedState.Generators.Parsing;

namespace ReplicatedState.Analyzers.Correctness;

/// <summary>Finds commands that change the state and then throw. The change isn't undone.</summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
public sealed class ThrowAfterWriteAnalyzer : DiagnosticAnalyzer
{
    /// <inheritdoc/>
    public override ImmutableArray<DiagnosticDescriptor> SupportedDiagnostics { get; } = [CorrectnessRules.ThrowAfterWrite];

    /// <inheritdoc/>
    public override void Initialize(AnalysisContext context)
    {
        context.ConfigureGeneratedCodeAnalysis(GeneratedCodeAnalysisFlags.None);
        context.EnableConcurrentExecution();
        context.RegisterCompilationStartAction(static start =>
        {
            var source = new SourceValues(start.Compilation);
            start.RegisterOperationBlockAction(block => Analyze(block, source));
        });
    }

    private static void Analyze(OperationBlockAnalysisContext context, SourceValues source)
    {
        if (!context.OwningSymbol.HasAttribute(KnownNames.CommandAttribute))
            return;
        ILookup<Location, ISymbol> found = new IndirectWrites(source).In(context.OwningSymbol)
            .ToLookup(static write => write.Location, static write => write.Member);
        foreach (IOperation block in context.OperationBlocks.Where(static block => block.Kind != OperationKind.Attribute))
        {
            var body = new Body(context.OwningSymbol, block);
            var writes = new List<(IOperation Operation, ISymbol Member)>();
            var ends = new List<IOperation>();
            foreach (IOperation operation in block.DescendantsAndSelf())
            {
                if ((StateWrites.MemberChangedBy(operation, body) ?? ChangedAfterSearch(operation, found)) is { } member)
                    writes.Add((operation.Parent is IAssignmentOperation assignment ? assignment : operation, member));
                else if (operation is IThrowOperation { Exception: not null }
                    || operation is IInvocationOperation call && Rejects(call.TargetMethod, context.CancellationToken)
                    && !RepeatsSearch(call, ends))
                    ends.Add(operation);
            }

            foreach (IOperation end in ends)
            {
                if (writes.FirstOrDefault(write => Precedes(write.Operation, end) || WroteInEarlierIteration(write.Operation, end))
                    is { Member: { } changed })
                    context.ReportDiagnostic(Diagnostic.Create(CorrectnessRules.ThrowAfterWrite, end.Syntax.GetLocation(), changed.Name));
            }
        }
    }

    /// <summary>The application's methods don't count, because they may check before they write, or report that they haven't.</summary>
    private static ISymbol? ChangedAfterSearch(IOperation operation, ILookup<Location, ISymbol> found) =>
        (operation is IInvocationOperation call ? StateWrites.IsMutator(call) : StateWrites.IsTarget(operation))
            ? found[operation.Syntax.GetLocation()].FirstOrDefault()
            : null;

    /// <summary>
    /// Whether a write always happens before a throw: it ends before the throw, in a block that contains the throw, and isn't a part of the
    /// condition that leads to it (if (!set.Add(x)) throw …).
    /// </summary>
    private static bool Precedes(IOperation write, IOperation thrown)
    {
        if (write.Syntax.Span.End > thrown.Syntax.SpanStart
            || (IsInCondition(write) && !IsPassedGuard(write, thrown))
            || IsDecidedByResult(write, thrown)
            || Ancestors(thrown).Any(outer => outer is ILocalFunctionOperation && !outer.Syntax.Span.Contains(write.Syntax.Span)))
            return false;
        for (IOperation? parent = write.Parent; parent is not null; parent = parent.Parent)
        {
            if (parent is IAnonymousFunctionOperation or ILocalFunctionOperation)
                return false;
            if (LaterBranches(parent).Any(branch => branch.Contains(thrown.Syntax.Span) && !branch.Contains(write.Syntax.Span)))
                return false;
            if (parent is IBlockOperation or ISwitchCaseOperation or IReturnOperation)
                return parent.Syntax.Span.Contains(thrown.Syntax.Span);
        }

        return false;
    }

    /// <summary>
    /// Whether a loop has written for an earlier element when it throws for a later one. A loop that ends with its first write hasn't.
    /// </summary>
    private static bool WroteInEarlierIteration(IOperation write, IOperation thrown)
    {
        for (IOperation? parent = write.Parent; parent is not null; parent = parent.Parent)
        {
            if (parent is IAnonymousFunctionOperation or ILocalFunctionOperation)
                return false;
            if (parent is IBlockOperation block
                && block.Operations.Any(next =>
                    next.Syntax.SpanStart >= write.Syntax.Span.End
                    && next is IReturnOperation or IBranchOperation { BranchKind: BranchKind.Break }))
                return false;
            if (parent is ILoopOperation loop
                && loop.Body.Syntax.Span.Contains(thrown.Syntax.Span)
                && loop.Body.Syntax.Span.Contains(write.Syntax.Span))
                return true;
        }

        return false;
    }

    /// <summary>Whether a call looks up what an earlier one has found, as after a loop that has checked all elements.</summary>
    private static bool RepeatsSearch(IInvocationOperation call, List<IOperation> earlier) =>
        call.Type is { IsReferenceType: true } && earlier.Exists(other => SyntaxFactory.AreEquivalent(other.Syntax, call.Syntax));

    /// <summary>Whether a method of the machine's project is a check that rejects the command.</summary>
    private static bool Rejects(IMethodSymbol method, CancellationToken cancellation) =>
        method.DeclaringSyntaxReferences.Any(reference => reference.GetSyntax(cancellation)
            .DescendantNodes(static node => node is not AnonymousFunctionExpressionSyntax).Any(static node => node switch
            {
                ThrowStatementSyntax { Expression: ObjectCreationExpressionSyntax thrown } => IsRejection(thrown),
                ThrowExpressionSyntax { Expression: ObjectCreationExpressionSyntax thrown } => IsRejection(thrown),
                _ => false,
            }));

    private static bool IsRejection(ObjectCreationExpressionSyntax thrown) =>
        thrown.Type.ToString().EndsWith("CommandRejectedException", StringComparison.Ordinal);

    private static IEnumerable<TextSpan> LaterBranches(IOperation choice) => choice switch
    {
        IConditionalOperation { WhenFalse: { } other } => [other.Syntax.Span],
        ISwitchExpressionOperation expression => expression.Arms.Skip(1).Select(static arm => arm.Syntax.Span),
        _ => [],
    };

    /// <summary>Whether a throw comes after <c>if (!set.Add(x)) …</c>, and so after the change.</summary>
    private static bool IsPassedGuard(IOperation write, IOperation thrown) =>
        write.Parent is IUnaryOperation { OperatorKind: UnaryOperatorKind.Not, Parent: IConditionalOperation { WhenFalse: null } guard }
        && guard.Syntax.Span.End <= thrown.Syntax.SpanStart;

    /// <summary>Whether a variable takes the result of a write that may change nothing, and the throw needs it to be false.</summary>
    private static bool IsDecidedByResult(IOperation write, IOperation thrown) =>
        write is IInvocationOperation { TargetMethod.Name: not ("Dequeue" or "Pop") }
        && write.Parent?.Parent is IVariableDeclaratorOperation { Symbol: { } result }
        && Ancestors(thrown).Any(outer =>
            outer is IConditionalOperation
            {
                Condition: IUnaryOperation { OperatorKind: UnaryOperatorKind.Not, Operand: ILocalReferenceOperation read },
            } guard
            && guard.WhenTrue.Syntax.Span.Contains(thrown.Syntax.Span)
            && SymbolEqualityComparer.Default.Equals(read.Local, result));

    private static IEnumerable<IOperation> Ancestors(IOperation operation)
    {
        for (IOperation? parent = operation.Parent; parent is not null; parent = parent.Parent)
            yield return parent;
    }

    private static bool IsInCondition(IOperation write)
    {
        for (IOperation step = write; step.Parent is { } parent; step = parent)
        {
            if (parent is IConditionalOperation conditional)
                return conditional.Condition == step;
            if (parent is IBlockOperation or ICoalesceOperation or ISwitchExpressionOperation or IIsPatternOperation)
                return parent is not IBlockOperation;
        }

        return false;
    }
}
