using System.Collections.Generic;
using System.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Operations;
using ReplicatedState.Analyzers.Correctness;
using ReplicatedState.Generators.Parsing;

namespace ReplicatedState.Analyzers.Determinism;

/// <summary>Determines whether the effects of a loop depend on the order of its elements.</summary>
internal sealed class LoopOrder
{
    private readonly HashSet<ISymbol> _own = new(SymbolEqualityComparer.Default);
    private readonly RunningValues _running;
    private readonly Body _body;
    private readonly ILocalSymbol? _element;
    private bool _accumulates;
    private bool _stopsEarly;
    private string? _reason;

    private LoopOrder(ILoopOperation loop, Body body, ISymbol? enumerator)
    {
        _body = body;
        _element = loop.Locals.FirstOrDefault();
        if (enumerator is not null)
            _own.Add(enumerator);
        foreach (IOperation operation in loop.Descendants())
        {
            if (operation is IVariableDeclaratorOperation declarator)
                _own.Add(declarator.Symbol);
            else if (operation is IDeclarationExpressionOperation { Expression: ILocalReferenceOperation declared })
                _own.Add(declared.Local);
            else if (operation is IDeclarationPatternOperation { DeclaredSymbol: { } matched })
                _own.Add(matched);
        }

        foreach (ILocalSymbol local in loop.Locals)
            _own.Add(local);
        _running = new RunningValues(loop, body, IsOwn);
        foreach (IOperation operation in loop.Body.DescendantsAndSelf())
        {
            Visit(operation, loop);
            _accumulates |= ChangesElement(operation) && !new KeySearch(loop, body, IsKeyOfElement).Guards(operation);
            if (_reason is not null)
                return;
        }

        if (_stopsEarly && _accumulates)
            _reason = "the loop can end early, and the order decides which elements it reaches";
        else if (_running.Mixed is { } mixed)
            _reason = $"'{mixed.Syntax}' depends on the order";
    }

    /// <summary>Why the order matters; null if it doesn't, as far as the code shows.</summary>
    /// <param name="loop">The loop.</param>
    /// <param name="body">The body that it is in.</param>
    /// <param name="enumerator">The variable that provides the elements, if it isn't one of the loop.</param>
    public static string? Dependence(ILoopOperation loop, Body body, ISymbol? enumerator = null) =>
        new LoopOrder(loop, body, enumerator)._reason;

    private void Visit(IOperation operation, ILoopOperation loop)
    {
        switch (operation)
        {
            case IAssignmentOperation numbered
                when (MentionsOwn(numbered.Target) || IsOwnMember(numbered.Target))
                    && _running.AreIn(numbered.Value, alsoIndexed: IsOwnMember(numbered.Target) && MentionsOwn(numbered.Target)):
                _reason = $"'{numbered.Target.Syntax}' gets a value that depends on the position of the element";
                break;
            case ICompoundAssignmentOperation compound when !IsOwn(compound.Target):
                _accumulates = true;
                if (!Commutative.Is(compound))
                    _reason = $"'{compound.Syntax}' depends on the order";
                break;
            case ICoalesceAssignmentOperation first when !MentionsOwn(first.Target) && !IsOwn(first.Target) && MentionsOwn(first.Value):
                _reason = $"'{first.Target.Syntax}' keeps the value of the first element";
                break;
            case IIncrementOrDecrementOperation increment when !IsOwn(increment.Target):
                _accumulates = true;
                break;
            case ISimpleAssignmentOperation assignment when !IsOwn(assignment.Target):
                Assign(assignment, loop);
                break;
            case IVariableDeclaratorOperation { Initializer: { } share } variable when _running.AreIn(share):
                _reason = $"'{variable.Symbol.Name}' gets a value that depends on the position of the element";
                break;
            case IConditionalOperation { Syntax: IfStatementSyntax } choice when _running.AreIn(choice.Condition) && Chooses(choice):
                _reason = $"'{choice.Condition.Syntax}' depends on the position of the element";
                break;
            case IInvocationOperation call:
                Call(call, loop);
                break;
            case IPropertyReferenceOperation { Property: { Name: "Random", ContainingType.Name: "CommandContext" } } random:
                _reason = $"'{random.Syntax}' returns another value for each element";
                break;
            case IReturnOperation { Kind: OperationKind.YieldReturn } yielded:
                _reason = $"'{yielded.Syntax}' returns the elements in this order";
                break;
            case IReturnOperation { ReturnedValue: { } value } when IsOf(operation, loop):
                _stopsEarly = true;
                if (MentionsOwn(value))
                    _reason = "the loop returns the first element that fits";
                break;
            case IReturnOperation when IsOf(operation, loop):
            case IBranchOperation jump when Jumps.Leaves(jump, loop):
                _stopsEarly = true;
                break;
            case IThrowOperation { Exception: { } thrown } when IsOf(operation, loop):
                _stopsEarly = true;
                if (MentionsOwn(thrown))
                    _reason = "the loop throws for the first element that fits";
                break;
        }
    }

    /// <summary>Whether a branch does something with the element, or skips it.</summary>
    private bool Chooses(IConditionalOperation choice) => choice.ChildOperations.Skip(1).Any(branch => MentionsOwn(branch)
        || branch.DescendantsAndSelf().Any(static step => step is IBranchOperation { BranchKind: BranchKind.Continue }));

    private bool IsOwnMember(IOperation target) => target is IMemberReferenceOperation && IsOwn(target);

    private void Assign(ISimpleAssignmentOperation assignment, ILoopOperation loop)
    {
        IOperation value = Body.Unwrap(assignment.Value)!;
        bool keyed = assignment.Target is IPropertyReferenceOperation { Property.IsIndexer: true } indexer
            && UnorderedSources.IsKeyed(indexer.Instance?.Type);
        if (keyed && _running.AreIn(value))
            _reason = $"'{assignment.Target.Syntax}' gets a value that depends on the position of the element";
        else if (keyed && value is IWithOperation or IObjectCreationOperation && MentionsOwn(value) && !MentionsOwn(assignment.Target))
            _reason = $"'{assignment.Target.Syntax}' keeps the value of the last element";
        else if (keyed || Commutative.IsExtremum(assignment, loop) || Commutative.IsWrittenOut(assignment))
            _accumulates = true;
        else if (assignment.Target is IPropertyReferenceOperation { Instance.Type.Name: "OrderedDictionary" } ordered
            && !Mentions(value, ordered))
            _reason = $"'{ordered.Instance!.Syntax}' keeps this order";
        else if (assignment.Target is IArrayElementReferenceOperation or IPropertyReferenceOperation { Property.IsIndexer: true }
            && MentionsOwn(assignment.Target))
            _accumulates = true;
        else if (value.ConstantValue.HasValue
            || value is IDefaultValueOperation
            || !MentionsOwn(value) && !Mentions(value, assignment.Target))
            return;
        else
            _reason = $"'{assignment.Target.Syntax}' keeps the value of the last element";
    }

    private void Call(IInvocationOperation call, ILoopOperation loop)
    {
        IMethodSymbol method = call.TargetMethod;
        if (method.ContainingType?.ToMetadataName() == KnownNames.CommandContext)
        {
            _reason = method.ReturnsVoid
                ? $"'{method.Name}' is called in this order"
                : $"'{call.Syntax}' returns another value for each element";
            return;
        }

        if (call.Instance is { } instance
            && ((IsOwn(instance) && !AddsToLookedUp(call))
                || UnorderedSources.IsKeyed(instance.Type)
                || IsSortedLater(instance)
                || (method.Name == "Add" && StateWrites.IsMutator(call) && CollectedList.HidesOrder(instance, loop, _body))))
        {
            _accumulates |= StateWrites.IsMutator(call) || method.ReturnsVoid;
            return;
        }

        bool inOrder = StateWrites.IsMutator(call) && method.Name is not "Remove" and not "RemoveAll" and not "Clear"
            || method.ContainingType?.ToMetadataName() == "System.Text.StringBuilder";
        if (inOrder)
            _reason = $"'{method.Name}' keeps this order";
        else if (method.MethodKind is MethodKind.Ordinary or MethodKind.LocalFunction && (method.ReturnsVoid || IsCalledForEffect(call)))
            _reason = $"'{method.Name}' is called in this order";
        else if (StateWrites.IsMutator(call))
            _accumulates = true;
    }

    private bool IsCalledForEffect(IInvocationOperation call) =>
        !call.TargetMethod.OriginalDefinition.DeclaringSyntaxReferences.IsEmpty
        && (call.Parent is IExpressionStatementOperation
            || (call.Instance?.Type?.IsReferenceType == true && _body.Source?.ChangesItsObject(call.TargetMethod) == true));

    /// <summary>Whether an operation assigns a member of an object that the loop enumerates.</summary>
    private bool ChangesElement(IOperation operation) =>
        operation is IMemberReferenceOperation { Instance: { } holder }
        && StateWrites.IsTarget(operation)
        && IsOfElement(holder);

    private bool IsOfElement(IOperation holder) => holder.DescendantsAndSelf().Any(part => part switch
    {
        ILocalReferenceOperation used => _own.Contains(used.Local) && !IsNew(used.Local),
        IConditionalAccessInstanceOperation instance => MachineMembers.Accessed(instance) is { } accessed && IsOfElement(accessed),
        _ => false,
    });

    private bool IsNew(ILocalSymbol local) => Body.Unwrap(_body.ValueOf(local)) is IObjectCreationOperation;

    private bool IsKeyOfElement(IOperation value) => IsOwn(value) && !MayRepeat(value);

    /// <summary>Whether the element is added to a list that a variable of the loop has looked up, as in grouping.</summary>
    private bool AddsToLookedUp(IInvocationOperation call) =>
        StateWrites.IsMutator(call)
        && call.Arguments.Any(MentionsOwn)
        && Body.Unwrap(call.Instance is IConditionalAccessInstanceOperation maybe ? MachineMembers.Accessed(maybe) : call.Instance)
            is ILocalReferenceOperation { Local: { } list }
        && (Body.Unwrap(_body.ValueOf(list)) is IPropertyReferenceOperation { Property.IsIndexer: true } indexer
            ? !IsOwn(indexer) && MayRepeat(indexer.Arguments[0].Value)
            : _body.SourceOf(list) is { Parent: IInvocationOperation lookup } table
                && !IsOwn(table)
                && MayRepeat(lookup.Arguments[0].Value));

    /// <summary>Whether a key may be the same for two elements, unlike the loop's first variable and its Key, Id or Name.</summary>
    private bool MayRepeat(IOperation key) => Body.Unwrap(key) switch
    {
        ILocalReferenceOperation local => !SymbolEqualityComparer.Default.Equals(local.Local, _element),
        var other => !UnorderedEnumeration.IsUniqueProperty(other),
    };

    private bool IsSortedLater(IOperation instance) =>
        Body.Unwrap(instance) is ILocalReferenceOperation local && _body.IsSorted(local.Local);

    /// <summary>
    /// Whether the changed object belongs to the current element: a variable of the loop, or something that is reached through one.
    /// </summary>
    private bool IsOwn(IOperation? operation)
    {
        while (true)
        {
            switch (Body.Unwrap(operation))
            {
                case ILocalReferenceOperation local:
                    return _own.Contains(local.Local);
                case IMemberReferenceOperation { Instance: { } instance }:
                    operation = instance;
                    break;
                case IArrayElementReferenceOperation element:
                    operation = element.ArrayReference;
                    break;
                case IConditionalAccessInstanceOperation accessed:
                    operation = MachineMembers.Accessed(accessed);
                    break;
                case IDeclarationExpressionOperation or IDiscardOperation:
                case IInstanceReferenceOperation { ReferenceKind: InstanceReferenceKind.ImplicitReceiver }: // a new object's initializer
                    return true;
                case ITupleOperation tuple:
                    return tuple.Elements.All(IsOwn);
                default:
                    return false;
            }
        }
    }

    private bool MentionsOwn(IOperation operation) =>
        operation.DescendantsAndSelf().Any(inner => inner is ILocalReferenceOperation local && _own.Contains(local.Local));

    private static bool Mentions(IOperation value, IOperation target) =>
        value.DescendantsAndSelf().Any(inner => inner.Syntax.IsEquivalentTo(target.Syntax));

    /// <summary>Whether a statement belongs to the loop's own method, and not to a lambda within the loop.</summary>
    private static bool IsOf(IOperation operation, ILoopOperation loop)
    {
        for (IOperation? parent = operation.Parent; parent is not null && parent != loop; parent = parent.Parent)
        {
            if (parent is IAnonymousFunctionOperation or ILocalFunctionOperation)
                return false;
        }

        return true;
    }
}
