using System.Collections.Generic;
using System.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Operations;

namespace ReplicatedState.Analyzers.Determinism;

/// <summary>Finds the methods that the compiler calls although the code doesn't name them.</summary>
internal static class ImplicitCalls
{
    public static void Inspect(IOperation operation, BodyFacts facts)
    {
        foreach (IMethodSymbol method in CalledBy(operation).OfType<IMethodSymbol>())
        {
            IMethodSymbol definition = (method.ReducedFrom ?? method).OriginalDefinition;
            facts.ImplicitCalls.Add(definition.PartialImplementationPart ?? definition);
        }
    }

    /// <summary>The base class's constructor with optional parameters, if a constructor calls it without naming arguments.</summary>
    public static IEnumerable<ISymbol> Of(ISymbol symbol) =>
        symbol is IMethodSymbol { MethodKind: MethodKind.Constructor, ContainingType.BaseType: { } parent } constructor
        && !IsCopyConstructor(constructor)
        && !parent.InstanceConstructors.Any(static other => other.Parameters.IsEmpty)
        && !symbol.DeclaringSyntaxReferences.Any(static reference => NamesBase(reference.GetSyntax()))
            ? parent.OriginalDefinition.InstanceConstructors
                .Where(static other => other.Parameters.All(static parameter => parameter.IsOptional || parameter.IsParams))
            : Enumerable.Empty<ISymbol>();

    /// <summary>Whether a constructor copies a record. Then no initializer runs.</summary>
    public static bool IsCopyConstructor(IMethodSymbol constructor) =>
        constructor is { MethodKind: MethodKind.Constructor, Parameters.Length: 1 }
        && constructor.ContainingType is { IsRecord: true, IsReferenceType: true } record
        && SymbolEqualityComparer.Default.Equals(constructor.Parameters[0].Type, record);

    private static bool NamesBase(SyntaxNode constructor) => constructor is ConstructorDeclarationSyntax { Initializer: not null }
        || (constructor as TypeDeclarationSyntax)?.BaseList?.Types.FirstOrDefault() is PrimaryConstructorBaseTypeSyntax;

    private static IEnumerable<IMethodSymbol?> CalledBy(IOperation operation) => operation switch
    {
        IUsingOperation { Resources: var resources } => Disposals(resources),
        IUsingDeclarationOperation { DeclarationGroup: var resources } => Disposals(resources),
        IForEachLoopOperation { Syntax: CommonForEachStatementSyntax loop }
            when operation.SemanticModel.GetForEachStatementInfo(loop) is var calls =>
            [calls.GetEnumeratorMethod, calls.MoveNextMethod, calls.CurrentProperty?.GetMethod, calls.DisposeMethod],
        ICollectionExpressionOperation collection => [collection.ConstructMethod],
        IWithOperation { Type: INamedTypeSymbol record } => record.InstanceConstructors.Where(IsCopyConstructor),
        IDeconstructionAssignmentOperation { Syntax: AssignmentExpressionSyntax assignment } =>
            [operation.SemanticModel.GetDeconstructionInfo(assignment).Method],
        _ => [],
    };

    private static IEnumerable<IMethodSymbol?> Disposals(IOperation resources) =>
        (resources is IVariableDeclarationGroupOperation group
            ? group.Declarations.SelectMany(static declaration => declaration.Declarators)
                .Select(static IOperation? (declarator) => declarator.GetVariableInitializer()?.Value)
            : [resources])
        .Select(static resource => Body.Unwrap(resource)?.Type)
        .OfType<ITypeSymbol>()
        .Select(static type => type.AllInterfaces
            .FirstOrDefault(static contract => contract.SpecialType == SpecialType.System_IDisposable) is { } disposable
            ? type.FindImplementationForInterfaceMember(disposable.GetMembers("Dispose")[0]) as IMethodSymbol
            : type.GetMembers("Dispose").OfType<IMethodSymbol>().FirstOrDefault(static method => method.Parameters.IsEmpty));
}
