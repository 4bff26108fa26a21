using System;
using System.Collections.Generic;
using System.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Operations;

namespace ReplicatedState.Analyzers.Determinism;

/// <summary>
/// Determines which existing objects a value contains: the value itself, the elements that it copies, or the members of a record that a
/// <c>with</c> expression keeps.
/// </summary>
internal static class SharedParts
{
    private const int DepthMax = 12;

    /// <summary>Methods of LINQ and of collections whose result contains all elements.</summary>
    private static readonly HashSet<string> AllElements = new(StringComparer.Ordinal)
    {
        "Append", "AsEnumerable", "AsReadOnly", "Cast", "Clone", "Concat", "DefaultIfEmpty", "Distinct", "GroupBy", "Order", "OrderBy",
        "OrderByDescending", "OrderDescending", "Prepend", "Reverse", "ThenBy", "ThenByDescending", "ToArray", "ToDictionary",
        "ToFrozenDictionary", "ToFrozenSet", "ToHashSet", "ToImmutableArray", "ToImmutableDictionary", "ToImmutableHashSet",
        "ToImmutableList", "ToImmutableSortedDictionary", "ToImmutableSortedSet", "ToList", "ToLookup", "Union", "CreateRange", "Create",
    };

    /// <summary>Methods whose result contains some elements.</summary>
    private static readonly HashSet<string> SomeElements = new(StringComparer.Ordinal)
    {
        "Chunk", "DistinctBy", "Except", "ExceptBy", "FindAll", "GetRange", "Intersect", "IntersectBy", "OfType", "Skip", "SkipLast",
        "SkipWhile", "Slice", "Take", "TakeLast", "TakeWhile", "UnionBy", "Where",
    };

    /// <summary>The existing objects that a stored value contains.</summary>
    public static IEnumerable<SharedPart> Of(IOperation? value, Body body, int depth = 0)
    {
        value = Body.Unwrap(value);
        if (value is null || depth > DepthMax || value.ConstantValue.HasValue || !CanShare(value.Type))
            return [];
        switch (value)
        {
            case IConditionalOperation or ICoalesceOperation or ISwitchExpressionOperation:
                return ReplacedComparer.Branches(value).SelectMany(branch => Of(branch, body, depth + 1));
            case ITupleOperation tuple:
                return tuple.Elements.SelectMany(element => Of(element, body, depth + 1));
            case IWithOperation copy:
                return OfCopy(copy, body, depth);
            case IObjectCreationOperation creation when !IsCollection(creation.Type):
                return creation.Arguments
                    .Where(argument => IsKept(argument, creation))
                    .SelectMany(argument => IsCopied(argument.Parameter!)
                        ? ElementsOf(argument.Value, body, depth + 1)
                        : Of(argument.Value, body, depth + 1))
                    .Concat(Assigned(creation.Initializer).SelectMany(assigned => Of(assigned, body, depth + 1)));
            case IObjectCreationOperation or IArrayCreationOperation or ICollectionExpressionOperation:
            case IArrayElementReferenceOperation or IImplicitIndexerReferenceOperation when StateWrites.IsSlice(value):
            case IPropertyReferenceOperation { Property: var read } when ObjectRoots.IsCopy(read) && IsCollection(read.Type):
                return ElementsOf(value, body, depth + 1);
            case IInvocationOperation { TargetMethod.Name: var name } call
                when ObjectRoots.IsOfFramework(call.TargetMethod) && (AllElements.Contains(name)
                    || SomeElements.Contains(name)
                    || name is "Select" or "SelectMany" or "Repeat"
                    || IsImmutable(call.Instance?.Type)):
                return ElementsOf(value, body, depth + 1);
            default:
                ObjectRoot root = ObjectRoots.Of(value, body);
                return root.IsKnown
                    ? [
                        new SharedPart(value.Type!, root, SharedExtent.One, value),
                        .. MadeOf(value, root, body) is { } made ? Of(made, body, depth + 1) : []
                    ]
                    : [];
        }
    }

    /// <summary>The existing objects that a sequence contains.</summary>
    public static IEnumerable<SharedPart> ElementsOf(IOperation? sequence, Body body, int depth = 0)
    {
        sequence = Body.Unwrap(sequence);
        if (sequence is null || depth > DepthMax)
            return [];
        switch (sequence)
        {
            case IConditionalOperation or ICoalesceOperation or ISwitchExpressionOperation:
                return ReplacedComparer.Branches(sequence).SelectMany(branch => ElementsOf(branch, body, depth + 1));
            case ICollectionExpressionOperation collection:
                return CollectionExpressions.Copied(collection).SelectMany(copied => ElementsOf(copied, body, depth + 1))
                    .Concat(collection.Elements.Where(static element => element is not ISpreadOperation)
                        .SelectMany(element => Of(element, body, depth + 1)));
            case IArrayCreationOperation array:
                return (array.Initializer?.ElementValues ?? []).SelectMany(element => Of(element, body, depth + 1));
            case IObjectCreationOperation creation:
                return creation.Arguments
                    .Where(static argument =>
                        IsCollection(argument.Value.Type) || argument.Parameter?.Type.Name is "IEnumerable" or "IDictionary")
                    .SelectMany(argument => ElementsOf(argument.Value, body, depth + 1))
                    .Concat(Assigned(creation.Initializer).SelectMany(assigned => Of(assigned, body, depth + 1)));
            case IInvocationOperation { TargetMethod: var method } call
                when ObjectRoots.IsOfFramework(method) && !ObjectRoots.ReturnsElement(method):
                return OfCall(call, body, depth);
            default:
                ObjectRoot root = ObjectRoots.Of(sequence, body);
                return root.IsKnown && ElementOf(sequence.Type) is { } element && CanShare(element)
                    ? [
                        new SharedPart(element, root, IsBoundedSlice(sequence) ? SharedExtent.Some : SharedExtent.All, sequence),
                        .. MadeOf(sequence, root, body) is { } made ? ElementsOf(made, body, depth + 1) : []
                    ]
                    : [];
        }
    }

    private static bool IsBoundedSlice(IOperation sequence) => StateWrites.IsSlice(sequence)
        && sequence.ChildOperations.Last() is not IRangeOperation { LeftOperand: null, RightOperand: null };

    private static IEnumerable<SharedPart> OfCall(IInvocationOperation call, Body body, int depth)
    {
        string name = call.TargetMethod.Name;
        IOperation? source = UnorderedSources.Source(call);
        if (name == "Repeat")
            return CanShare(source?.Type) && call.Arguments[1].Value.ConstantValue is not { HasValue: true, Value: 0 or 1 }
                ? [new SharedPart(source!.Type!, default, SharedExtent.Repeated, source)]
                : [];

        // The result of an immutable collection's method contains that collection's elements and the arguments.
        if (IsImmutable(call.Instance?.Type) && !AllElements.Contains(name))
            return ElementsOf(source, body, depth + 1).Concat(call.Arguments.SelectMany(argument =>
                name.EndsWith("Range", StringComparison.Ordinal)
                    ? ElementsOf(argument.Value, body, depth + 1)
                    : Of(argument.Value, body, depth + 1)));
        bool isPart = SomeElements.Contains(name);
        if (!isPart && !AllElements.Contains(name) && name is not ("Select" or "SelectMany"))
            return [];
        IEnumerable<SharedPart> elements = ElementsOf(source, body, depth + 1);
        if (isPart)
            elements = elements.Select(static part => part.Extent == SharedExtent.All ? part with { Extent = SharedExtent.Some } : part);
        if (name is "Concat" or "Union")
            return elements.Concat(ElementsOf(call.Arguments[call.Arguments.Length - 1].Value, body, depth + 1));
        if (name is "Append" or "Prepend")
            return elements.Concat(Of(call.Arguments[call.Arguments.Length - 1].Value, body, depth + 1));

        // The last function determines what an element is replaced by: that of Select, and the second one of ToDictionary.
        IOperation[] functions = [.. call.Arguments.Select(static argument => Body.Unwrap(argument.Value))
            .OfType<IDelegateCreationOperation>().Select(static made => made.Target)];
        bool selects = name is "Select" or "SelectMany"
            || (name.StartsWith("To", StringComparison.Ordinal) || name == "GroupBy") && functions.Length > 1;
        return !selects || functions.Length == 0 ? elements
            : functions[functions.Length - 1] is IAnonymousFunctionOperation last
                ? Selected(last, [.. elements], name == "SelectMany", body, depth)
            : [];
    }

    /// <summary>The objects that a function returns for elements. Parts of its parameter count as parts of the elements.</summary>
    private static IEnumerable<SharedPart> Selected(
        IAnonymousFunctionOperation function, SharedPart[] elements, bool isFlat, Body body, int depth)
    {
        foreach (IOperation? result in function.Body.Operations.OfType<IReturnOperation>()
            .Select(static returned => returned.ReturnedValue))
        {
            bool givesElements = isFlat || StateWrites.IsSlice(result);
            foreach (SharedPart part in givesElements ? ElementsOf(result, body, depth + 1) : Of(result, body, depth + 1))
            {
                if (part.Root.Variable is not { } variable
                    || !function.Symbol.Parameters.Contains(variable, SymbolEqualityComparer.Default))
                {
                    yield return part;
                    continue;
                }

                foreach (SharedPart element in elements)
                    yield return element with { Type = part.Type };
            }
        }
    }

    /// <summary>A copy of a record shares the objects in its members with the record, except for members that it replaces.</summary>
    private static IEnumerable<SharedPart> OfCopy(IWithOperation copy, Body body, int depth)
    {
        HashSet<string> replaced = [.. copy.Initializer.Initializers.OfType<ISimpleAssignmentOperation>()
            .Select(static assignment => (assignment.Target as IMemberReferenceOperation)?.Member.Name ?? "")];
        ObjectRoot root = ObjectRoots.Of(copy.Operand, body);
        return SharedUses.MembersOf(copy.Type)
            .Where(member => root.IsKnown && !replaced.Contains(member.Symbol.Name) && CanShare(member.Type))
            .Select(member => new SharedPart(member.Type, root with { Levels = root.Levels + 1 }, SharedExtent.One, copy.Operand)
            {
                Holder = member.Symbol.OriginalDefinition
            })
            .Concat(Assigned(copy.Initializer).SelectMany(assigned => Of(assigned, body, depth + 1)));
    }

    /// <summary>The value that a variable was declared with, if it holds an object of its own.</summary>
    private static IOperation? MadeOf(IOperation value, ObjectRoot root, Body body) =>
        value is ILocalReferenceOperation { Local: { } local } && SymbolEqualityComparer.Default.Equals(root.Variable, local)
            ? body.ValueOf(local)
            : null;

    /// <summary>The values that an initializer assigns to members and keys, and those that it adds.</summary>
    private static IEnumerable<IOperation> Assigned(IObjectOrCollectionInitializerOperation? initializer) =>
        (initializer?.Initializers ?? []).SelectMany(static item => item switch
        {
            ISimpleAssignmentOperation assignment => [assignment.Value],
            IInvocationOperation add => add.Arguments.Select(static argument => argument.Value),
            _ => Enumerable.Empty<IOperation>(),
        });

    /// <summary>
    /// Whether a constructor stores an argument in the object. That of a positional record does; any other one does if it assigns the
    /// argument to a member.
    /// </summary>
    private static bool IsKept(IArgumentOperation argument, IObjectCreationOperation creation)
    {
        if (argument.Parameter is not { } parameter
            || creation.Constructor?.DeclaringSyntaxReferences.FirstOrDefault()?.GetSyntax() is not { } constructor)
            return false;
        return constructor is RecordDeclarationSyntax || constructor.DescendantNodes().Any(node => node switch
        {
            AssignmentExpressionSyntax assignment => IsNamed(assignment.Right, parameter),
            EqualsValueClauseSyntax
            {
                Parent: PropertyDeclarationSyntax or VariableDeclaratorSyntax { Parent.Parent: FieldDeclarationSyntax }
            } initializer => IsNamed(initializer.Value, parameter),
            _ => false,
        });
    }

    /// <summary>Whether a positional record declares a parameter's property itself, as a copy of the collection.</summary>
    private static bool IsCopied(IParameterSymbol parameter) => IsCollection(parameter.Type)
        && parameter.DeclaringSyntaxReferences.FirstOrDefault()?.GetSyntax().Parent?.Parent is RecordDeclarationSyntax record
        && record.Members.OfType<PropertyDeclarationSyntax>()
            .Any(property => property.Identifier.ValueText == parameter.Name && StateWrites.IsNewValue(property.Initializer?.Value));

    private static bool IsNamed(ExpressionSyntax value, IParameterSymbol parameter) =>
        value is IdentifierNameSyntax name && name.Identifier.ValueText == parameter.Name;

    private static bool IsImmutable(ITypeSymbol? type) =>
        type is { TypeKind: not TypeKind.Interface } && type.ContainingNamespace?.ToDisplayString() == "System.Collections.Immutable";

    public static bool IsCollection(ITypeSymbol? type) =>
        type is IArrayTypeSymbol || type is { SpecialType: not SpecialType.System_String } && ElementOf(type) is not null;

    private static ITypeSymbol? ElementOf(ITypeSymbol? type) => type switch
    {
        IArrayTypeSymbol array => array.ElementType,
        INamedTypeSymbol named =>
            (named.OriginalDefinition.SpecialType == SpecialType.System_Collections_Generic_IEnumerable_T
                ? named
                : named.AllInterfaces.FirstOrDefault(static contract =>
                contract.OriginalDefinition.SpecialType == SpecialType.System_Collections_Generic_IEnumerable_T))?.TypeArguments[0],
        _ => null,
    };

    /// <summary>Whether it matters that two places share a value of a type. It doesn't for numbers, strings and similar types.</summary>
    private static bool CanShare(ITypeSymbol? type) =>
        type is
        {
            SpecialType: SpecialType.None or SpecialType.System_Array,
            TypeKind: TypeKind.Class or TypeKind.Struct or TypeKind.Interface or TypeKind.Array or TypeKind.TypeParameter
        }
        || type is INamedTypeSymbol { IsGenericType: true };
}

/// <summary>An existing object that a value contains, or the elements of a collection.</summary>
/// <param name="Type">The type of the object or element.</param>
/// <param name="Root">The place of the object.</param>
/// <param name="Extent">How much of the collection the value contains.</param>
/// <param name="Source">The code that denotes the object.</param>
internal readonly record struct SharedPart(ITypeSymbol Type, ObjectRoot Root, SharedExtent Extent, IOperation Source)
{
    /// <summary>The member of a record that holds the object, if the record shares it with a copy.</summary>
    public ISymbol? Holder { get; init; }
}

/// <summary>How much of a collection a value contains.</summary>
internal enum SharedExtent
{
    /// <summary>One object.</summary>
    One,

    /// <summary>All elements.</summary>
    All,

    /// <summary>Some elements, selected by a condition or a number.</summary>
    Some,

    /// <summary>One object, several times.</summary>
    Repeated,
}
