using System;
using System.Collections.Generic;
using System.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Operations;
using ReplicatedState.Generators.Parsing;

namespace ReplicatedState.Analyzers.Determinism;

/// <summary>Recognizes operations that change an object: assignments, and the methods that change .NET collections.</summary>
internal static class StateWrites
{
    private static readonly HashSet<string> Mutators = new(StringComparer.Ordinal)
    {
        "Add", "AddAfter", "AddBefore", "AddFirst", "AddLast", "AddRange", "Append", "Clear", "Dequeue", "DequeueEnqueue", "Enqueue",
        "EnqueueDequeue", "EnqueueRange", "EnsureCapacity", "ExceptWith", "GetOrAdd", "Insert", "InsertRange", "IntersectWith", "Pop",
        "Push", "Remove", "RemoveAll", "RemoveAt", "RemoveFirst", "RemoveLast", "RemoveRange", "RemoveWhere", "Reverse", "SetAt",
        "SetByIndex", "Sort", "SymmetricExceptWith", "TrimExcess", "TryAdd", "TryDequeue", "TryPop", "TryRemove", "TryUpdate", "UnionWith",
        "AddOrUpdate", "Set", "SetAll", "And", "Or", "Xor", "Not",
    };

    public static void Inspect(IOperation operation, Body body, BodyFacts facts)
    {
        if (MemberChangedBy(operation, body) is { } member)
            facts.Writes.Add(new StateWrite(member, operation.Syntax.GetLocation()));
    }

    /// <summary>The [State] member, or that with another attribute, that an operation changes, as a whole or in part.</summary>
    public static ISymbol? MemberChangedBy(IOperation operation, Body body, string attribute = KnownNames.StateAttribute)
    {
        IOperation? changed = operation switch
        {
            IFieldReferenceOperation or IPropertyReferenceOperation or IArrayElementReferenceOperation when IsTarget(operation) =>
                operation,
            IInvocationOperation invocation when IsMutator(invocation) => invocation.Instance,
            _ => null,
        };
        IOperation? holder = changed == operation
            ? (changed as IMemberReferenceOperation)?.Instance ?? (changed as IArrayElementReferenceOperation)?.ArrayReference
            : changed;
        return changed is null || (holder is ILocalReferenceOperation local && body.HoldsCopy(local))
            ? null
            : MemberOf(changed, body, attribute);
    }

    /// <summary>Whether a reference is assigned, incremented, or passed by ref or out.</summary>
    public static bool IsTarget(IOperation reference) => reference.Parent switch
    {
        IAssignmentOperation assignment => assignment.Target == reference,
        IIncrementOrDecrementOperation => true,
        IArgumentOperation { Parameter.RefKind: RefKind.Ref or RefKind.Out } => true,
        ITupleOperation { Parent: IDeconstructionAssignmentOperation deconstruction } tuple => deconstruction.Target == tuple,
        _ => false,
    };

    /// <summary>Whether an assigned reference is read as well.</summary>
    public static bool IsAlsoRead(IOperation target) =>
        target.Parent is ICompoundAssignmentOperation or ICoalesceAssignmentOperation or IIncrementOrDecrementOperation
            or IArgumentOperation;

    /// <summary>Whether a call changes the collection that it is made on.</summary>
    public static bool IsMutator(IInvocationOperation invocation) =>
        invocation.Instance is { Type: { IsValueType: false } type }
        && Mutators.Contains(invocation.TargetMethod.Name)
        && !MayOnlyRead(invocation.TargetMethod)
        && invocation.TargetMethod is not { Name: "Reverse", ReturnsVoid: false } // that of a sorted set only enumerates
        && type.ContainingNamespace?.ToDisplayString() is { } space
        && space.StartsWith("System.Collections", StringComparison.Ordinal)
        && space != "System.Collections.Immutable";

    /// <summary>The body of such a method decides, not its name.</summary>
    private static bool MayOnlyRead(IMethodSymbol method) =>
        ExtensionBlocks.Declare(method) && !method.ReturnsVoid && !method.OriginalDefinition.DeclaringSyntaxReferences.IsEmpty;

    private static bool HasObjects(IOperation array) => array.Type is IArrayTypeSymbol { ElementType.IsReferenceType: true };

    /// <summary>Whether a property's expression makes a new object.</summary>
    public static bool ReturnsCopy(ISymbol member) => member.DeclaringSyntaxReferences.Any(static reference =>
        IsNewValue((reference.GetSyntax() as PropertyDeclarationSyntax)?.ExpressionBody?.Expression));

    public static bool IsNewValue(ExpressionSyntax? value) => value is CollectionExpressionSyntax or BaseObjectCreationExpressionSyntax
        or InvocationExpressionSyntax { Expression: MemberAccessExpressionSyntax { Name.Identifier.Text: "ToArray" or "ToList" } };

    /// <summary>Whether an array or a list is indexed by a range, which copies it.</summary>
    public static bool IsSlice(IOperation? element) =>
        ((element as IArrayElementReferenceOperation)?.Indices[0] ?? (element as IImplicitIndexerReferenceOperation)?.Argument)
        is { Type.Name: "Range" };

    /// <summary>
    /// The [State] member that contains the changed object, found through members, elements and variables; null if there is none.
    /// </summary>
    public static ISymbol? MemberOf(IOperation? operation, Body body, string attribute = KnownNames.StateAttribute)
    {
        bool isInElement = false; // a slice is a copy, but shares its elements
        bool isPart = false; // so does the copy that a property returns
        for (int steps = 0; steps < 32; steps++)
        {
            switch (Body.Unwrap(operation))
            {
                case IMemberReferenceOperation { Member: IFieldSymbol or IPropertySymbol } member:
                    if (member.Member.HasAttribute(attribute))
                        return member.Member;
                    if (!isPart && ReturnsCopy(member.Member))
                        return null;
                    isPart |= !IsTarget(member);
                    (operation, isInElement) = (member.Instance, true);
                    break;
                case IArrayElementReferenceOperation element when !IsSlice(element) || (isInElement && HasObjects(element)):
                    isPart |= !IsTarget(element);
                    operation = element.ArrayReference;
                    break;
                case ILocalReferenceOperation { Local: { } local, Type.IsReferenceType: true } use when !body.HoldsNewObject(use):
                    isPart |= body.ValueOf(local) is null;
                    operation = body.ValueOf(local) ?? body.SourceOf(local);
                    break;
                case IInvocationOperation { Instance: { } instance } element
                    when element.TargetMethod.Name is "GetValueOrDefault" or "Peek" && element.Type is { IsReferenceType: true }:
                    (operation, isPart) = (instance, true);
                    break;
                default:
                    return null;
            }
        }

        return null;
    }

    /// <summary>
    /// Whether an operation below this one changes state, or calls a void method of the source, which can only have side effects.
    /// </summary>
    public static bool AnyBelow(IOperation root) => root.Descendants().Any(static operation => operation switch
    {
        IInvocationOperation { TargetMethod: { ReturnsVoid: true, MethodKind: MethodKind.Ordinary } method }
            when method.Locations.Any(static location => location.IsInSource) => true,
        IInvocationOperation invocation when IsMutator(invocation) => invocation.Instance is IMemberReferenceOperation,
        IMemberReferenceOperation member => IsTarget(member),
        _ => false,
    });
}
