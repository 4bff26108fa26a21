using System;
using System.Collections.Generic;
using System.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;
using ReplicatedState.Analyzers.Correctness;

namespace ReplicatedState.Analyzers.Determinism;

/// <summary>The values that a loop changes from element to element: counters, running totals, and the sizes of collections.</summary>
internal sealed class RunningValues
{
    private const string AnyIndex = "[]";
    private readonly Dictionary<string, BinaryOperatorKind> _operators = [];
    private readonly Body _body;
    private readonly Func<IOperation?, bool> _isOwn;

    /// <param name="loop">The loop.</param>
    /// <param name="body">The body that it is in.</param>
    /// <param name="isOwn">Whether a value belongs to the current element.</param>
    public RunningValues(ILoopOperation loop, Body body, Func<IOperation?, bool> isOwn)
    {
        _body = body;
        _isOwn = isOwn;
        foreach (IOperation operation in loop.Body.Descendants())
        {
            if (operation is IIncrementOrDecrementOperation increment)
                Note(increment.Target, "", BinaryOperatorKind.Add);
            else if (operation is ICompoundAssignmentOperation compound)
                Note(compound.Target, "", compound.OperatorKind);
            else if (operation is ISimpleAssignmentOperation sum && Commutative.IsWrittenOut(sum))
                Note(sum.Target, "", ((IBinaryOperation)Body.Unwrap(sum.Value)!).OperatorKind);
            else if (operation is IInvocationOperation call && StateWrites.IsMutator(call))
                Note(call.Instance!, ".Count", BinaryOperatorKind.Add);
        }
    }

    /// <summary>A variable that gets different operators, as a checksum does. Each alone would work in every order.</summary>
    public IOperation? Mixed { get; private set; }

    /// <summary>Whether an expression reads such a value.</summary>
    /// <param name="expression">The expression.</param>
    /// <param name="alsoIndexed">Whether to include those behind an index, which may be another place for each element.</param>
    public bool AreIn(IOperation expression, bool alsoIndexed = false) => expression.DescendantsAndSelf().Any(part =>
        PathOf(part) is { } path && _operators.ContainsKey(path) && (alsoIndexed || !path.Contains(AnyIndex)) && !_isOwn(part));

    private void Note(IOperation target, string suffix, BinaryOperatorKind kind)
    {
        if (_isOwn(target) || PathOf(target) is not { } path)
            return;
        kind = kind == BinaryOperatorKind.Subtract ? BinaryOperatorKind.Add : kind;
        if (_operators.TryGetValue(path + suffix, out BinaryOperatorKind before) && before != kind && !path.Contains(AnyIndex))
            Mixed = target;
        _operators[path + suffix] = kind;
    }

    private string? PathOf(IOperation? reference) => reference switch
    {
        ILocalReferenceOperation { Type.IsReferenceType: true } alias when PathOf(_body.EarlierValueOf(alias)) is { } path => path,
        IConditionalAccessInstanceOperation accessed => PathOf(MachineMembers.Accessed(accessed)),
        ILocalReferenceOperation local => local.Local.Name,
        IParameterReferenceOperation given => given.Parameter.Name,
        IInstanceReferenceOperation => "this",
        IArrayElementReferenceOperation element => PathOf(element.ArrayReference) + AnyIndex,
        IPropertyReferenceOperation { Property.IsIndexer: true } element => PathOf(element.Instance) + AnyIndex,
        IMemberReferenceOperation { Instance: null } member => $"{member.Member.ContainingType?.Name}.{member.Member.Name}",
        IMemberReferenceOperation member => $"{PathOf(member.Instance) ?? AnyIndex}.{member.Member.Name}",
        _ => null,
    };
}
