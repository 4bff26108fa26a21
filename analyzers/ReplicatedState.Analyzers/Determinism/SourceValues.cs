using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Operations;
using ReplicatedState.Analyzers.Correctness;
using ReplicatedState.Generators.Parsing;

namespace ReplicatedState.Analyzers.Determinism;

/// <summary>Finds the initial value of a member, and the values that a method returns, in the source. Safe for concurrent use.</summary>
internal sealed class SourceValues(Compilation compilation)
{
    private readonly ConcurrentDictionary<ISymbol, IReadOnlyList<SourceValue>> _initial = new(SymbolEqualityComparer.Default);
    private readonly ConcurrentDictionary<ISymbol, IReadOnlyList<SourceValue>> _returned = new(SymbolEqualityComparer.Default);
    private readonly ConcurrentDictionary<IMethodSymbol, bool> _changers = new(SymbolEqualityComparer.Default);
    private readonly ConcurrentDictionary<SyntaxTree, SemanticModel> _models = new();
    private readonly Lazy<HashSet<ISymbol>> _nested = new(() => NestedStateMembers.Of(compilation));

    /// <summary>For a parameter and a depth of calls, why its method depends on the order of the argument; null if it doesn't.</summary>
    public ConcurrentDictionary<(IParameterSymbol Parameter, int Depth), string?> OrderUses { get; } = new();

    /// <summary>Whether a method changes the object on which it is called.</summary>
    public bool ChangesItsObject(IMethodSymbol method) =>
        _changers.GetOrAdd(method, method => new IndirectWrites(this).ChangesItsObject(method));

    /// <summary>Whether a type of objects, or a member of one, is part of a state. The first call parses all machines.</summary>
    public bool IsNestedState(ISymbol symbol) => _nested.Value.Contains(symbol.OriginalDefinition);

    /// <summary>
    /// The values of a field or property in a new object: what constructors assign, or else its initializer. Empty if the value is null.
    /// </summary>
    public IReadOnlyList<SourceValue> InitialOf(ISymbol member) => _initial.GetOrAdd(member, member =>
    {
        SourceValue[] assigned =
            [.. member.ContainingType.InstanceConstructors.SelectMany(Bodies).SelectMany(body => body.Block.Descendants()
                .OfType<ISimpleAssignmentOperation>()
                .Where(assignment =>
                    assignment.Target is IMemberReferenceOperation target && SymbolEqualityComparer.Default.Equals(target.Member, member))
                .Select(assignment => new SourceValue(assignment.Value, body)))];
        return [.. (assigned.Length > 0
            ? assigned
            : Bodies(member).SelectMany(static body =>
                body.Block is ISymbolInitializerOperation initializer
                    ? [new SourceValue(initializer.Value, body)]
                    : Enumerable.Empty<SourceValue>()))
            .Where(static value => Body.Unwrap(value.Value) is { ConstantValue.HasValue: false } and not IDefaultValueOperation)];
    });

    /// <summary>The values that a method or property returns; empty if it has no body in the source.</summary>
    public IReadOnlyList<SourceValue> ReturnedBy(IMethodSymbol method) => _returned.GetOrAdd(method.OriginalDefinition, method =>
        [.. Bodies(method).SelectMany(static body => body.Block.Descendants()
            .OfType<IReturnOperation>()
            .Where(static returned => returned is { Kind: OperationKind.Return, ReturnedValue: not null } && !IsInFunction(returned))
            .Select(returned => new SourceValue(returned.ReturnedValue!, body)))]);

    /// <summary>The bodies that a symbol has in the source.</summary>
    public IEnumerable<Body> Bodies(ISymbol symbol)
    {
        foreach (SyntaxReference reference in (symbol as IMethodSymbol)?.CodeReferences() ?? symbol.DeclaringSyntaxReferences)
        {
            SyntaxNode? syntax = reference.GetSyntax() switch
            {
                VariableDeclaratorSyntax field => field.Initializer,
                PropertyDeclarationSyntax property => property.Initializer,
                TypeDeclarationSyntax => null,
                SyntaxNode other => other,
            };
            if (syntax is null || !compilation.ContainsSyntaxTree(syntax.SyntaxTree))
                continue;

            // This is called for a part of what commands and queries reach, so few files need a semantic model.
#pragma warning disable RS1030
            IOperation? operation = _models.GetOrAdd(syntax.SyntaxTree, tree => compilation.GetSemanticModel(tree)).GetOperation(syntax);
#pragma warning restore RS1030
            if (operation is not null)
                yield return new Body(symbol, operation, this);
        }
    }

    /// <summary>Whether an operation belongs to a lambda or a local function.</summary>
    public static bool IsInFunction(IOperation operation)
    {
        for (IOperation? parent = operation.Parent; parent is not null; parent = parent.Parent)
        {
            if (parent is IAnonymousFunctionOperation or ILocalFunctionOperation)
                return true;
        }

        return false;
    }
}

/// <summary>A value, and the body to which its variables belong.</summary>
internal readonly record struct SourceValue(IOperation Value, Body Body);
