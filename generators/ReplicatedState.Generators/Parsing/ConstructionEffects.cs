using System;
using System.Collections.Generic;
using System.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Operations;

namespace ReplicatedState.Generators.Parsing;

/// <summary>
/// Finds what constructors and setters change, through all code of this project that they call. A restore must run them if they set
/// ignored members, such as the parent of their children, but mustn't if they change decoded values in place.
/// </summary>
internal sealed class ConstructionEffects
{
    /// <summary>How the names of a library's methods begin that change a collection.</summary>
    private static readonly string[] Changing =
    [
        "Add", "Append", "Clear", "Dequeue", "Enqueue", "ExceptWith", "Fill", "Insert", "IntersectWith", "Pop", "Push", "Remove",
        "Reverse", "Set", "Shuffle", "Sort", "SymmetricExceptWith", "TryAdd", "TryDequeue", "TryPop", "TryRemove", "UnionWith",
    ];

    private readonly Compilation _compilation;
    private readonly Dictionary<SyntaxTree, SemanticModel> _models = [];
    private readonly Dictionary<IMethodSymbol, HashSet<Owner>> _seen = new(SymbolEqualityComparer.Default);
    private readonly Stack<(IMethodSymbol Method, Owner Self)> _open = [];

    /// <summary>Examines methods that run on the object that is created.</summary>
    public ConstructionEffects(IEnumerable<IMethodSymbol> methods, Compilation compilation)
    {
        _compilation = compilation;
        foreach (IMethodSymbol method in methods)
            Follow(method, Owner.Created);
        while (_open.Count > 0)
        {
            (IMethodSymbol method, Owner self) = _open.Pop();
            foreach (IOperation operation in CodeOf(method).SelectMany(static code => code.DescendantsAndSelf()))
                Inspect(operation, self);
        }
    }

    private enum Owner
    {
        /// <summary>The object itself, whose fields a restore overwrites afterwards.</summary>
        Created,

        /// <summary>An object that the code has just made.</summary>
        New,

        /// <summary>An ignored member's value.</summary>
        Ignored,

        /// <summary>Anything else, which may be a decoded value.</summary>
        Other,
    }

    /// <summary>An ignored member that the code sets or fills; null if there is none.</summary>
    public string? Ignored { get; private set; }

    /// <summary>Whether the code may change a decoded collection or object.</summary>
    public bool ChangesValues { get; private set; }

    private void Inspect(IOperation operation, Owner self)
    {
        switch (operation)
        {
            case IDeconstructionAssignmentOperation { Target: ITupleOperation targets }:
                foreach (IOperation target in targets.Elements)
                    Write(target, self, isEmptied: false);
                break;
            case IAssignmentOperation assignment:
                Write(assignment.Target, self, assignment.Value.ConstantValue is { HasValue: true, Value: null });
                break;
            case IIncrementOrDecrementOperation step:
                Write(step.Target, self, isEmptied: false);
                break;
            case IArgumentOperation { Parameter.RefKind: RefKind.Ref or RefKind.Out } argument:
                Write(argument.Value, self, isEmptied: false);
                break;
            case IObjectCreationOperation { Constructor: { } constructor }:
                Follow(constructor, Owner.New);
                break;
            case IMethodReferenceOperation reference:
                Follow(reference.Method, OwnerOf(reference.Instance, self));
                break;
            case IInvocationOperation call:
                Follow(call.TargetMethod, OwnerOf(call.Instance, self));
                if (ChangesCollection(call.TargetMethod) && (call.Instance ?? call.Arguments.FirstOrDefault()?.Value) is { } collection)
                    Change(collection, self, isEmptied: call.TargetMethod.Name == "Clear");
                break;
        }
    }

    private void Write(IOperation target, Owner self, bool isEmptied)
    {
        if (target is IArrayElementReferenceOperation element)
            Change(element.ArrayReference, self, isEmptied);
        if (target is not IMemberReferenceOperation { Instance: { } instance, Member: var member })
            return;
        Owner owner = OwnerOf(instance, self);
        if (member is IPropertySymbol { SetMethod: { } setter })
            Follow(setter, owner);
        if (!IsIgnored(member))
            Change(instance, self, isEmptied);
        else if (owner != Owner.New && !isEmptied)
            Ignored ??= member.Name;
    }

    private void Change(IOperation changed, Owner self, bool isEmptied)
    {
        Owner owner = OwnerOf(changed, self);
        ChangesValues |= owner == Owner.Other;
        if (owner == Owner.Ignored && !isEmptied && changed is IMemberReferenceOperation reference)
            Ignored ??= reference.Member.Name;
    }

    private static Owner OwnerOf(IOperation? value, Owner self) => value switch
    {
        IInstanceReferenceOperation { ReferenceKind: InstanceReferenceKind.ContainingTypeInstance } => self,
        IInstanceReferenceOperation or IObjectCreationOperation => Owner.New, // the former within an object initializer
        IMemberReferenceOperation reference when IsIgnored(reference.Member) => Owner.Ignored,
        IMemberReferenceOperation { Instance: IInstanceReferenceOperation } when self == Owner.Ignored => Owner.Ignored,
        ILocalReferenceOperation local when IsNew(local.Local) => Owner.New,
        _ => Owner.Other,
    };

    private static bool IsNew(ILocalSymbol local) => local.DeclaringSyntaxReferences.FirstOrDefault()?.GetSyntax()
        is VariableDeclaratorSyntax { Initializer.Value: BaseObjectCreationExpressionSyntax or CollectionExpressionSyntax };

    private static bool IsIgnored(ISymbol member) => InstanceFields.IsIgnored(member)
        || (member is IFieldSymbol { AssociatedSymbol: { } property } && InstanceFields.IsIgnored(property));

    /// <summary>Methods of LINQ, of structs and of immutable types return a new value instead.</summary>
    private static bool ChangesCollection(IMethodSymbol method) =>
        method.DeclaringSyntaxReferences.IsEmpty
        && method.ContainingType is { IsValueType: false, SpecialType: not SpecialType.System_String } type
        && type.ContainingNamespace.Name is not ("Linq" or "Immutable")
        && Changing.Any(start => method.Name.StartsWith(start, StringComparison.Ordinal));

    private void Follow(IMethodSymbol method, Owner self)
    {
        IMethodSymbol definition = (method.ReducedFrom ?? method).OriginalDefinition;
        if (!_seen.TryGetValue(definition, out HashSet<Owner>? owners))
            _seen[definition] = owners = [];

        // A local function is part of the code that declares it.
        if (definition.MethodKind != MethodKind.LocalFunction && owners.Add(self))
            _open.Push((definition, self));
    }

    /// <summary>The code of a primary constructor is the call of its base class, and the initializers of its type.</summary>
    private IEnumerable<IOperation> CodeOf(IMethodSymbol method)
    {
        foreach (SyntaxNode code in method.CodeReferences().Select(static reference => reference.GetSyntax()))
        {
            if (!_compilation.ContainsSyntaxTree(code.SyntaxTree))
                continue;
            if (!_models.TryGetValue(code.SyntaxTree, out SemanticModel? model))
                _models[code.SyntaxTree] = model = _compilation.GetSemanticModel(code.SyntaxTree);
            IEnumerable<SyntaxNode> initializers = code is TypeDeclarationSyntax
                ? method.ContainingType.GetMembers().Where(static member => !member.IsStatic).Select(MemberInitializer.Of)
                    .OfType<SyntaxNode>().Where(value => value.SyntaxTree == code.SyntaxTree)
                : [];
            foreach (IOperation operation in initializers.Prepend(code).Select(node => model.GetOperation(node)).OfType<IOperation>())
                yield return operation;
        }
    }
}
