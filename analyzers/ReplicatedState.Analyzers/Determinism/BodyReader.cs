using System.Collections.Concurrent;
using System.Collections.Generic;
using System.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;
using ReplicatedState.Analyzers.Correctness;
using ReplicatedState.Generators.Parsing;

namespace ReplicatedState.Analyzers.Determinism;

/// <summary>Reads the facts of a body from the operations of the compiler. Safe for concurrent use.</summary>
internal sealed class BodyReader(HazardousSymbols project, SourceValues source)
{
    /// <summary>
    /// The entries of the symbols that were found so far. They are cached because a program uses the same few symbols over and over.
    /// </summary>
    private readonly ConcurrentDictionary<ISymbol, SymbolEntry> _entries = new(SymbolEqualityComparer.Default);

    /// <summary>Reads all blocks of one body: statements, expression, initializers of a constructor.</summary>
    public BodyFacts Read(ISymbol owner, IEnumerable<IOperation> blocks)
    {
        var facts = new BodyFacts();
        if (IsDeclaredSafe(owner))
            return facts;
        foreach (IOperation block in blocks)
        {
            var body = new Body(owner, block, source);
            foreach (IOperation operation in Executed(block))
                Visit(operation, body, facts);
            AliasedState.Inspect(body, facts);
            SharedState.Inspect(body, facts);
        }

        return facts;
    }

    public static bool IsDeclaredSafe(ISymbol owner)
    {
        for (ISymbol? symbol = owner; symbol is not null and not INamespaceSymbol; symbol = symbol.ContainingSymbol)
        {
            if (symbol.HasAttribute(KnownNames.DeterministicSafeAttribute)
                || (symbol as IMethodSymbol)?.AssociatedSymbol?.HasAttribute(KnownNames.DeterministicSafeAttribute) == true)
                return true;
        }

        return false;
    }

    /// <summary>All operations below a block that are executed. The argument of nameof isn't.</summary>
    private static IEnumerable<IOperation> Executed(IOperation block)
    {
        var open = new Stack<IOperation>();
        open.Push(block);
        while (open.Count > 0)
        {
            IOperation operation = open.Pop();
            if (operation is INameOfOperation)
                continue;
            yield return operation;
            foreach (IOperation child in operation.ChildOperations.Reverse())
                open.Push(child);
        }
    }

    private void Visit(IOperation operation, Body body, BodyFacts facts)
    {
        switch (operation)
        {
            case IInvocationOperation invocation:
                Use(invocation.TargetMethod, invocation, body, facts);
                HashCodes.Inspect(invocation, body, facts);
                TextHazards.Inspect(invocation, facts);
                DateTexts.Inspect(invocation, body, facts);
                HashedValues.InspectEvent(invocation, body, facts);
                HashedValues.InspectScheduled(invocation, body, facts);
                break;
            case IMethodReferenceOperation reference:
                Use(reference.Method, reference, body, facts);
                HashCodes.Inspect(reference, body, facts);
                break;
            case IObjectCreationOperation creation:
                if (creation.Constructor is { } constructor)
                    Use(constructor, creation, body, facts);
                break;
            case IPropertyReferenceOperation property:
                UseProperty(property, body, facts);
                StaticState.Inspect(property, body, facts);
                break;
            case IFieldReferenceOperation field:
                UseField(field, body, facts);
                StaticState.Inspect(field, body, facts);
                break;
            case IEventReferenceOperation @event:
                Check(@event.Event, @event, body, facts);
                break;
            case IBinaryOperation { OperatorMethod: { } binary }:
                Use(binary, operation, body, facts);
                break;
            case IUnaryOperation { OperatorMethod: { } unary }:
                Use(unary, operation, body, facts);
                break;
            case ICompoundAssignmentOperation { OperatorMethod: { } compound }:
                Use(compound, operation, body, facts);
                break;
            case IIncrementOrDecrementOperation { OperatorMethod: { } increment }:
                Use(increment, operation, body, facts);
                break;
            case IConversionOperation { OperatorMethod: { } conversion }:
                Use(conversion, operation, body, facts);
                break;
            case IInterpolationOperation interpolation:
                TextHazards.Inspect(interpolation, facts);
                break;
            case ILockOperation:
                facts.Add(
                    DeterminismRules.Threading,
                    ((Microsoft.CodeAnalysis.CSharp.Syntax.LockStatementSyntax)operation.Syntax).Expression,
                    "lock");
                break;
            case IAwaitOperation:
                facts.Add(DeterminismRules.Threading, operation.Syntax);
                break;
            case ICatchClauseOperation clause:
                BroadCatch.Inspect(clause, facts);
                break;
            case IReturnOperation { ReturnedValue: { } returned }:
                HashedValues.InspectResult(returned, body, facts);
                break;
        }

        UnorderedEnumeration.Inspect(operation, body, facts);
        SortOrders.Inspect(operation, facts);
        StateWrites.Inspect(operation, body, facts);
        ChangedTypes.Inspect(operation, body, facts);
        ImplicitCalls.Inspect(operation, facts);
        CacheWrites.Inspect(operation, body, facts);
        OutsideObjects.Inspect(operation, facts);
        ReplacedComparer.Inspect(operation, body, facts);
        HiddenCollection.Inspect(operation, body, facts);
        DerivedObject.Inspect(operation, body, facts);
        LateComparer.Inspect(operation, body, facts);
        ChangedElement.Inspect(operation, body, facts);
        StaticComparison.Inspect(operation, body, facts);
        HostFailureThrow.Inspect(operation, facts);
        facts.Uses.Inspect(operation, body);
        NestedCall.Inspect(operation, facts);
        Callbacks.Inspect(operation, body, facts);
        KeptContext.Inspect(operation, body, facts);
        WaitingQuery.Inspect(operation, facts);
    }

    private void UseProperty(IPropertyReferenceOperation property, Body body, BodyFacts facts)
    {
        Check(property.Property, property, body, facts);
        bool written = StateWrites.IsTarget(property);
        if (property.Property.GetMethod is { } getter && (!written || StateWrites.IsAlsoRead(property)))
            AddCall(getter, facts);
        if (property.Property.SetMethod is { } setter && written)
            AddCall(setter, facts);
        if (property.Property.IsStatic)
            facts.AddCall(property.Property.OriginalDefinition);
    }

    private void UseField(IFieldReferenceOperation field, Body body, BodyFacts facts)
    {
        Check(field.Field, field, body, facts);
        if (field.Field is { IsStatic: true, IsConst: false })
        {
            facts.AddCall(field.Field.OriginalDefinition);
            AddStaticConstructor(field.Field, facts);
        }
    }

    private void Use(IMethodSymbol method, IOperation operation, Body body, BodyFacts facts)
    {
        Check(method, operation, body, facts);
        AddCall(method, facts);
    }

    private static void AddCall(IMethodSymbol method, BodyFacts facts)
    {
        if (method.MethodKind is MethodKind.LocalFunction or MethodKind.AnonymousFunction or MethodKind.DelegateInvoke)
            return;
        IMethodSymbol definition = (method.ReducedFrom ?? method).OriginalDefinition;
        facts.AddCall(definition.PartialImplementationPart ?? definition);
        if (method.IsStatic || method.MethodKind == MethodKind.Constructor)
            AddStaticConstructor(method, facts);
    }

    private static void AddStaticConstructor(ISymbol member, BodyFacts facts)
    {
        foreach (IMethodSymbol constructor in member.ContainingType?.OriginalDefinition.StaticConstructors ?? [])
            facts.AddCall(constructor);
    }

    private void Check(ISymbol symbol, IOperation operation, Body body, BodyFacts facts)
    {
        SymbolEntry entry = _entries.GetOrAdd(symbol.OriginalDefinition, FindEntry);
        if (entry.Rule is { } rule && !(rule == DeterminismRules.TimeZone && UtcDates.NeedNoZone(symbol, operation, body)))
            facts.Add(rule, Place(operation), Name(symbol), entry.Reason.Length == 0 ? "" : ": " + entry.Reason, entry.IsCertain);
    }

    private SymbolEntry FindEntry(ISymbol symbol) =>
        project.Find(symbol)
        ?? (symbol.Locations.Any(static location => location.IsInSource)
            ? default
            // A constant, such as HttpStatusCode.OK, does nothing of what its namespace does.
            : HazardousSymbols.BuiltIn.Find(symbol, onlyByName: symbol is IFieldSymbol { IsConst: true }) ?? default);

    /// <summary>The name of a listed symbol in messages.</summary>
    private static string Name(ISymbol symbol) =>
        symbol is IMethodSymbol { MethodKind: MethodKind.Constructor } ? "new " + symbol.ContainingType.ToShortName()
        : symbol.ContainingType is { } type ? $"{type.ToShortName()}.{symbol.Name}"
        : symbol.Name;

    private static SyntaxNode Place(IOperation operation) => operation.Syntax;
}
