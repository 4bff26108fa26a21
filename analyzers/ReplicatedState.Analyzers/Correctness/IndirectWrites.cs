using System;
using System.Collections.Generic;
using System.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;
using ReplicatedState.Analyzers.Determinism;
using ReplicatedState.Generators.Parsing;

namespace ReplicatedState.Analyzers.Correctness;

/// <summary>
/// Finds changes of the state that <see cref="StateWrites"/> can't prove: by a method that gets an object of the state, of an object
/// that a search has returned, or through a reference or a span. For one thread.
/// </summary>
internal sealed class IndirectWrites(SourceValues source)
{
    private const int DepthMax = 32;

    /// <summary>LINQ methods whose result is a new sequence of the same elements.</summary>
    private static readonly HashSet<string> Filters = new(StringComparer.Ordinal)
    {
        "Cast", "Distinct", "OfType", "Order", "OrderBy", "OrderByDescending", "Reverse", "Skip", "Take", "ThenBy", "ThenByDescending",
        "ToArray", "ToList", "Where",
    };

    /// <summary>
    /// For each method: the parameters whose objects it changes, its type if it changes its own object or one that this holds, and a method
    /// if it changes the fields of its own struct.
    /// </summary>
    private readonly Dictionary<ISymbol, HashSet<ISymbol>> _changed = new(SymbolEqualityComparer.Default);

    /// <summary>The changes in one method.</summary>
    public IEnumerable<StateWrite> In(ISymbol method) => Changes(method)
        .Where(static change => IsState(change.Root) && StateWrites.MemberChangedBy(change.Operation, change.Body) is null)
        .Select(static change => new StateWrite(change.Root, change.Operation.Syntax.GetLocation()))
        .Distinct();

    /// <summary>Whether a method changes the object on which it is called.</summary>
    public bool ChangesItsObject(IMethodSymbol method) =>
        InputsChangedBy(method.OriginalDefinition).Any(static input => input is ITypeSymbol || ExtensionBlocks.Declare(input));

    private static bool IsState(ISymbol symbol) => symbol.HasAttribute(KnownNames.StateAttribute);

    /// <summary>A copy of a union or of a view holds the same object.</summary>
    private static bool IsShared(ITypeSymbol? type) => type is { IsReferenceType: true } or { IsUnion: true } || Views.Include(type);

    private static bool IsIgnored(ISymbol member) =>
        member.HasAttribute(KnownNames.IgnoreMember) || member.HasAttribute(KnownNames.IgnoreDataMember);

    private IEnumerable<(IOperation Operation, Body Body, ISymbol Root)> Changes(ISymbol method)
    {
        foreach (Body body in BodyReader.IsDeclaredSafe(method) ? [] : source.Bodies(method))
        {
            foreach (IOperation operation in body.Block.Descendants())
            {
                IEnumerable<ISymbol?> roots = IsAssignedReference(operation)
                    ? [RootOfVariable(operation, body, 0)]
                    : ObjectsChangedBy(operation).Select(changed => RootOfChanged(changed, body, 0));
                foreach (ISymbol root in roots.OfType<ISymbol>())
                    yield return (operation, body, root);
            }
        }
    }

    /// <summary>Whether a value is stored through <c>ref</c>, or into a struct's <c>this</c>. A callee may only read it.</summary>
    private static bool IsAssignedReference(IOperation operation) =>
        operation is ILocalReferenceOperation { Local.RefKind: RefKind.Ref } or IInvocationOperation { TargetMethod.ReturnsByRef: true }
            or IInstanceReferenceOperation { Type.IsValueType: true }
            or IParameterReferenceOperation { Parameter.RefKind: RefKind.Ref, Type.IsValueType: true }
        && StateWrites.IsTarget(operation)
        && operation.Parent is not (ISimpleAssignmentOperation { IsRef: true } or IArgumentOperation { Parameter.RefKind: RefKind.Ref });

    /// <summary>Where a <c>ref</c> variable points; null if that changes.</summary>
    private static IOperation? ReferentOf(ILocalSymbol local, Body body)
    {
        IOperation? referent = null;
        foreach (IOperation operation in body.Block.Descendants())
        {
            if (operation is ISimpleAssignmentOperation { IsRef: true, Target: ILocalReferenceOperation moved } && Is(moved.Local))
                return null;
            if (operation is IVariableDeclaratorOperation declarator && Is(declarator.Symbol))
                referent = declarator.GetVariableInitializer()?.Value;
        }

        return referent;

        bool Is(ILocalSymbol other) => SymbolEqualityComparer.Default.Equals(other, local);
    }

    /// <summary>A change of a struct is one of a copy, or of the place that stores the struct.</summary>
    private ISymbol? RootOfChanged(IOperation? changed, Body body, int depth) =>
        IsShared(changed?.Type) ? RootOf(changed, body, isElement: false, depth) : RootOfVariable(changed, body, depth);

    /// <summary>Like <see cref="RootOf"/> for a place that can be assigned. A property or a read-only field yields a copy.</summary>
    private ISymbol? RootOfVariable(IOperation? variable, Body body, int depth)
    {
        return depth > DepthMax ? null : variable switch
        {
            IFieldReferenceOperation { Field: var field } when field.IsReadOnly || IsIgnored(field) => null,
            IFieldReferenceOperation { Field: var field }
                when IsState(field) && field.ContainingType.HasAttribute(KnownNames.MachineAttribute) => field,
            IFieldReferenceOperation field => In(field.Instance),
            IArrayElementReferenceOperation element => In(element.ArrayReference),
            IPropertyReferenceOperation { Property.ReturnsByRef: true } element when Views.Include(element.Instance?.Type) =>
                In(element.Instance),
            IImplicitIndexerReferenceOperation { IndexerSymbol: IPropertySymbol { ReturnsByRef: true } } element => In(element.Instance),
            IInvocationOperation call when ReturnsValueRef(call.TargetMethod) => In(UnorderedSources.Source(call)),
            IInvocationOperation { TargetMethod.ReturnsByRef: true } call => source.ReturnedBy(call.TargetMethod)
                .Select(returned => RootOfVariable(returned.Value, returned.Body, depth + 10))
                .FirstOrDefault(static root => root is not null && IsState(root)),
            ILocalReferenceOperation { Local: { RefKind: RefKind.Ref, IsForEach: true } local } => In(Body.Unwrap(body.SourceOf(local))),
            ILocalReferenceOperation { Local: { RefKind: RefKind.Ref } local } => RootOfVariable(ReferentOf(local, body), body, depth + 1),
            IParameterReferenceOperation { Parameter: { RefKind: RefKind.Ref, Type.IsValueType: true } parameter } => parameter,
            IInstanceReferenceOperation { ReferenceKind: InstanceReferenceKind.ContainingTypeInstance } => body.Owner,
            _ => null,
        };

        ISymbol? In(IOperation? holder) => RootOfChanged(holder, body, depth + 1);
    }

    private static bool ReturnsValueRef(IMethodSymbol method) =>
        method is { ReturnsByRef: true, ContainingType.Name: "CollectionsMarshal" } && ObjectRoots.IsOfFramework(method);

    private IEnumerable<IOperation?> ObjectsChangedBy(IOperation operation) => operation switch
    {
        IMemberReferenceOperation member when StateWrites.IsTarget(member) && !IsIgnored(member.Member) => [member.Instance],
        IPropertyReferenceOperation { Property.GetMethod: { } getter } read when ExtensionBlocks.Declare(getter) =>
            InputsChangedBy(getter.OriginalDefinition).Any(ExtensionBlocks.Declare) ? [read.Instance] : [],
        IArrayElementReferenceOperation element when StateWrites.IsTarget(element) => [element.ArrayReference],
        IImplicitIndexerReferenceOperation element when StateWrites.IsTarget(element) => [element.Instance],
        IInvocationOperation call when StateWrites.IsMutator(call) => [call.Instance],
        IInvocationOperation
        {
            TargetMethod: { Name: "TryAdd" or "Remove", ContainingType.Name: "CollectionExtensions" }
                or { Name: "GetValueRefOrAddDefault" or "SetCount", ContainingType.Name: "CollectionsMarshal" }
                or { Name: "Shuffle", ContainingType.Name: "Random" },
            Arguments.IsEmpty: false
        } call when ObjectRoots.IsOfFramework(call.TargetMethod) => [call.Arguments[0].Value],
        IInvocationOperation
        {
            TargetMethod: { Name: "Clear" or "Fill" or "Reverse" or "Sort", ContainingType.SpecialType: SpecialType.System_Array }
        } call => [UnorderedSources.Source(call)],
        IInvocationOperation call when ObjectRoots.IsOfFramework(call.TargetMethod) && !IsInSource(call.TargetMethod) =>
            Views.ChangedBy(call),
        IInvocationOperation call => InputsChangedBy(ExtensionBlocks.Callee(call))
            .Select(input => Passed(call, input))
            .Where(passed => IsShared(Body.Unwrap(passed)?.Type) || IsStructByReference(passed, call)),
        _ => [],
    };

    private static bool IsInSource(IMethodSymbol method) => method.Locations.Any(static location => location.IsInSource);

    /// <summary>A member or an element that is passed with <c>ref</c> counts as assigned already.</summary>
    private static bool IsStructByReference(IOperation? passed, IInvocationOperation call) => passed == call.Instance
        ? call.TargetMethod.ContainingType.IsValueType
        : passed is (ILocalReferenceOperation or IParameterReferenceOperation or IInstanceReferenceOperation or IInvocationOperation)
            and { Parent: IArgumentOperation { Parameter.RefKind: RefKind.Ref } };

    private ISymbol[] InputsChangedBy(IMethodSymbol method)
    {
        if (!_changed.TryGetValue(method, out HashSet<ISymbol> inputs))
        {
            // Known before it is filled, which ends a recursion.
            _changed[method] = inputs = new HashSet<ISymbol>(SymbolEqualityComparer.Default);
            inputs.UnionWith([.. Changes(method).Select(static change => change.Root).Where(static root => !IsState(root))]);
        }

        return [.. inputs];
    }

    private static IOperation? Passed(IInvocationOperation call, ISymbol input) =>
        input is IParameterSymbol && !ExtensionBlocks.Declare(input)
            ? call.Arguments
                .FirstOrDefault(argument => SymbolEqualityComparer.Default.Equals(ExtensionBlocks.ParameterOf(argument), input))?.Value
            : ExtensionBlocks.Receiver(call);

    /// <summary>The state member or parameter that holds an object, or the type for <c>this</c>; null if unknown.</summary>
    private ISymbol? RootOf(IOperation? operation, Body body, bool isElement, int depth)
    {
        return depth > DepthMax ? null : Body.Unwrap(operation) switch
        {
            var view when Views.SourceOf(view) is { } viewed => Next(viewed, isElement),
            IMemberReferenceOperation member when IsState(member.Member) => member.Member,
            IMemberReferenceOperation member when IsIgnored(member.Member) => null,
            IPropertyReferenceOperation { Property: { Name: "Value", ContainingType.IsUnion: true } } held =>
                Next(held.Instance, isElement),
            IPropertyReferenceOperation { Property.GetMethod: { } getter }
                when !ObjectRoots.IsOfFramework(getter) && !Accessors.ReturnsItsField(getter) => // it may return a copy
                source.ReturnedBy(getter)
                    .Select(returned => RootOf(returned.Value, returned.Body, isElement, depth + 10))
                    .FirstOrDefault(static root => root is not null && IsState(root)),
            IMemberReferenceOperation member => Next(member.Instance, member is IPropertyReferenceOperation { Property.IsIndexer: true }),
            IArrayElementReferenceOperation slice when StateWrites.IsSlice(slice) => isElement ? Next(slice.ArrayReference, true) : null,
            IArrayElementReferenceOperation element => Next(element.ArrayReference, true),
            IImplicitIndexerReferenceOperation { Argument.Type.Name: "Index" } element => Next(element.Instance, true),
            ICoalesceOperation choice => Either(choice.Value, choice.WhenNull),
            IConditionalOperation choice => Either(choice.WhenTrue, choice.WhenFalse),
            IConditionalAccessInstanceOperation instance => Next(MachineMembers.Accessed(instance), isElement),
            ILocalReferenceOperation { Local: { } local } when !body.IsAssigned(local) =>
                body.ValueOf(local) is { } value ? Next(value, isElement)
                : body.MatchOf(local) is { } tested ? Next(tested.Value, isElement || tested.IsPart)
                : body.SourceOf(local) is IInstanceReferenceOperation ? null // a method of its own may hand out a new object
                : Next(body.SourceOf(local), true),
            IParameterReferenceOperation { Parameter: { } parameter } when !body.IsAssigned(parameter) => parameter,
            IInstanceReferenceOperation { ReferenceKind: InstanceReferenceKind.ContainingTypeInstance } => body.Owner.ContainingType,
            IInvocationOperation call when ObjectRoots.ReturnsElement(call.TargetMethod) || ReturnsValueRef(call.TargetMethod) =>
                Next(UnorderedSources.Source(call), true),
            IInvocationOperation call when UnorderedSources.IsLinq(call.TargetMethod) =>
                isElement && Filters.Contains(call.TargetMethod.Name) ? Next(UnorderedSources.Source(call), true) : null,
            // Recursive methods would multiply the paths, so a call counts for many steps.
            IInvocationOperation call => source.ReturnedBy(call.TargetMethod)
                .Select(returned => RootOf(returned.Value, returned.Body, isElement, depth + 10))
                .OfType<ISymbol>()
                .Distinct(SymbolEqualityComparer.Default)
                .Select(root => IsState(root) ? root : Next(Passed(call, root), false))
                .FirstOrDefault(static root => root is not null),
            _ => null,
        };

        ISymbol? Next(IOperation? holder, bool isOfElement) => RootOf(holder, body, isOfElement, depth + 1);

        // A choice doubles the paths, so it counts for several steps.
        ISymbol? Either(IOperation one, IOperation? other) =>
            RootOf(one, body, isElement, depth + 4) ?? RootOf(other, body, isElement, depth + 4);
    }
}
