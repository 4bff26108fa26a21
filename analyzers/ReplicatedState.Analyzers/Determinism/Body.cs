using System.Collections.Generic;
using System.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace ReplicatedState.Analyzers.Determinism;

/// <summary>One block of a member, with the values of its local variables.</summary>
internal sealed class Body
{
    private readonly Dictionary<ILocalSymbol, IOperation> _values = new(SymbolEqualityComparer.Default);
    private readonly Dictionary<ILocalSymbol, IOperation> _sources = new(SymbolEqualityComparer.Default);
    private readonly Dictionary<ILocalSymbol, IOperation> _copied = new(SymbolEqualityComparer.Default);
    private readonly Dictionary<ILocalSymbol, Matched> _matched = new(SymbolEqualityComparer.Default);
    private readonly HashSet<ISymbol> _sorted = new(SymbolEqualityComparer.Default);
    private readonly List<(ILocalSymbol Local, IOperation Assignment)> _copies = [];
    private readonly List<(ILocalSymbol Local, IOperation Assignment)> _created = [];
    private readonly HashSet<ISymbol> _assigned = new(SymbolEqualityComparer.Default);

    public Body(ISymbol owner, IOperation block, SourceValues? source = null)
    {
        Source = source;
        Owner = owner;
        Block = block;
        var replaced = new HashSet<ISymbol>(SymbolEqualityComparer.Default);
        foreach (IOperation operation in block.DescendantsAndSelf())
        {
            switch (operation)
            {
                case IVariableDeclaratorOperation { Symbol: { } local } declarator
                    when declarator.GetVariableInitializer()?.Value is { } value:
                    _values[local] = value;
                    break;
                case IIsPatternOperation { Value: { } value, Pattern: { } pattern } when VariableOf(pattern) is ILocalSymbol matched:
                    _values[matched] = value;
                    break;
                case IPatternOperation pattern and not INegatedPatternOperation
                    when VariableOf(pattern) is ILocalSymbol declared && Patterns.SourceOf(pattern) is { } tested:
                    _matched[declared] = tested;
                    break;
                case ISimpleAssignmentOperation { Target: ILocalReferenceOperation target } assignment:
                    _assigned.Add(target.Local);
                    if (!UnorderedSources.KeepsOrderOf(target.Local, assignment.Value))
                        replaced.Add(target.Local);
                    if (IsCopyOf(target.Local, assignment.Value))
                        _copies.Add((target.Local, assignment));
                    else if (Unwrap(assignment.Value) is IObjectCreationOperation or ICollectionExpressionOperation)
                        _created.Add((target.Local, assignment));
                    break;
                case ISimpleAssignmentOperation { Target: IParameterReferenceOperation target }:
                    _assigned.Add(target.Parameter);
                    break;
                case IArgumentOperation { Parameter.RefKind: RefKind.Ref or RefKind.Out, Value: ILocalReferenceOperation passed }
                    when passed.Type is { IsValueType: true }:
                    _values.Remove(passed.Local);
                    break;
                case IForEachLoopOperation loop:
                    foreach (ILocalSymbol element in loop.Locals)
                        _sources[element] = loop.Collection;
                    break;
                case IInvocationOperation { Instance: { } asked } call:
                    foreach (IArgumentOperation argument in call.Arguments)
                    {
                        if (argument.Value is IDeclarationExpressionOperation { Expression: ILocalReferenceOperation given })
                            _sources[given.Local] = asked;
                        else if (call.TargetMethod.Name == "CopyTo" && Unwrap(argument.Value) is ILocalReferenceOperation filled)
                            _copied[filled.Local] = asked;
                    }

                    NoteSort(call);
                    break;
                case IInvocationOperation call:
                    NoteSort(call);
                    break;
            }
        }

        // Of a variable that is assigned later, only the order is traced.
        foreach (ILocalSymbol local in _assigned.OfType<ILocalSymbol>())
        {
            if (!replaced.Contains(local) && ValueOf(local) is { } first)
                _copied[local] = first;
            _values.Remove(local);
            _matched.Remove(local);
        }
    }

    /// <summary>The method, accessor or initialized member that the block belongs to.</summary>
    public ISymbol Owner { get; }

    public IOperation Block { get; }

    /// <summary>Gives values outside of the body; null if they aren't needed.</summary>
    public SourceValues? Source { get; }

    /// <summary>The parameter for which a caller passes a hash table of the state, if the body is read for that caller.</summary>
    public IParameterSymbol? UnorderedParameter { get; private set; }

    /// <summary>Through how many calls that table has come.</summary>
    public int CallDepth { get; private set; }

    /// <summary>This body, as it is when a caller passes a hash table of the state, or passes none.</summary>
    public Body WithUnordered(IParameterSymbol? parameter, int callDepth) =>
        new(Owner, Block, Source) { UnorderedParameter = parameter, CallDepth = callDepth };

    /// <summary>The value of a variable that is assigned only in its declaration.</summary>
    public IOperation? ValueOf(ILocalSymbol local) => _values.TryGetValue(local, out IOperation? value) ? value : null;

    /// <summary><see cref="ValueOf"/>, if it stands before the use. So a search ends in code that declares a variable by itself.</summary>
    public IOperation? EarlierValueOf(ILocalReferenceOperation use) =>
        ValueOf(use.Local) is { } value && value.Syntax.Span.End <= use.Syntax.SpanStart ? value : null;

    /// <summary>What a pattern's variable is taken from. Only warnings may follow from it, so that released programs compile.</summary>
    public Matched? MatchOf(ILocalSymbol local) => _matched.TryGetValue(local, out Matched tested) ? tested : null;

    /// <summary>Whether a variable or parameter gets another value after its first.</summary>
    public bool IsAssigned(ISymbol variable) => _assigned.Contains(variable);

    /// <summary>Whether a variable has got a copy of its own value before this use, in the same or an enclosing block.</summary>
    public bool HoldsCopy(ILocalReferenceOperation use) => _copies.Exists(copy => Precedes(copy.Local, copy.Assignment, use));

    /// <summary>Like <see cref="HoldsCopy"/>, for a new object that shares nothing with the variable's earlier value.</summary>
    public bool HoldsNewObject(ILocalReferenceOperation use) => _created.Exists(made => Precedes(made.Local, made.Assignment, use));

    /// <summary>The object from which a loop variable was taken, or a variable that a call such as TryGetValue sets.</summary>
    public IOperation? SourceOf(ILocalSymbol local) => _sources.TryGetValue(local, out IOperation? source) ? source : null;

    /// <summary>The collection that CopyTo copied into an array, or the first value of a query that is built in steps.</summary>
    public IOperation? CopiedInto(ILocalSymbol local) => _copied.TryGetValue(local, out IOperation? source) ? source : null;

    /// <summary>Whether the body sorts the collection in a variable.</summary>
    public bool IsSorted(ISymbol variable) => _sorted.Contains(variable);

    /// <summary>An operation without the conversions and parentheses around it.</summary>
    public static IOperation? Unwrap(IOperation? operation)
    {
        while (true)
        {
            switch (operation)
            {
                case IConversionOperation conversion when conversion.OperatorMethod is null || conversion.Conversion.IsUnion:
                    operation = conversion.Operand;
                    break;
                case IObjectCreationOperation { Type.IsUnion: true, Arguments.Length: 1 } union:
                    operation = union.Arguments[0].Value;
                    break;
                case IParenthesizedOperation parenthesized:
                    operation = parenthesized.Operand;
                    break;
                case ITranslatedQueryOperation query:
                    operation = query.Operation;
                    break;
                default:
                    return operation;
            }
        }
    }

    private static ISymbol? VariableOf(IPatternOperation pattern) => pattern switch
    {
        INegatedPatternOperation negated => VariableOf(negated.Pattern),
        IDeclarationPatternOperation declaration => declaration.DeclaredSymbol,
        _ => (pattern as IRecursivePatternOperation)?.DeclaredSymbol,
    };

    private static bool Precedes(ILocalSymbol assigned, IOperation assignment, ILocalReferenceOperation use) =>
        SymbolEqualityComparer.Default.Equals(assigned, use.Local)
        && assignment.Syntax.Span.End <= use.Syntax.SpanStart
        && assignment.Parent?.Parent is IBlockOperation block
        && block.Syntax.Span.Contains(use.Syntax.Span);

    private static bool IsCopyOf(ILocalSymbol local, IOperation value) =>
        Unwrap(value) is ICollectionExpressionOperation or IObjectCreationOperation or IWithOperation
            or IInvocationOperation { TargetMethod.Name: "ToArray" or "ToList" or "ToHashSet" or "ToDictionary" or "Clone" or "Copy" }
        && value.Descendants().OfType<ILocalReferenceOperation>().Any(used => SymbolEqualityComparer.Default.Equals(used.Local, local));

    private void NoteSort(IInvocationOperation call)
    {
        IOperation? sorted = call.TargetMethod.Name == "Sort" ? Unwrap(call.Instance ?? call.Arguments.FirstOrDefault()?.Value) : null;
        if (sorted is ILocalReferenceOperation local)
            _sorted.Add(local.Local);
        else if (sorted is IParameterReferenceOperation given)
            _sorted.Add(given.Parameter);
    }
}
