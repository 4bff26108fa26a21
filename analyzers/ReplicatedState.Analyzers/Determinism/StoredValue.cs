using System.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;
using ReplicatedState.Generators.Parsing;

namespace ReplicatedState.Analyzers.Determinism;

/// <summary>Recognizes operations that store a value in a field or property.</summary>
internal static class StoredValue
{
    /// <summary>The member and its value; both null for other operations.</summary>
    public static (ISymbol? Member, IOperation? Value) Of(IOperation operation) => operation switch
    {
        IFieldInitializerOperation initializer => (initializer.InitializedFields.FirstOrDefault(), initializer.Value),
        IPropertyInitializerOperation initializer => (initializer.InitializedProperties.FirstOrDefault(), initializer.Value),
        ISimpleAssignmentOperation { Target: IMemberReferenceOperation target } assignment => (target.Member, assignment.Value),
        IArgumentOperation { Parameter: { Type: { IsReferenceType: true, IsSealed: false } } parameter } argument =>
            (StoredIn(parameter), argument.Value),
        _ => (null, null),
    };

    /// <summary>The member in which a constructor stores a parameter unchanged; null if the source doesn't show one.</summary>
    private static ISymbol? StoredIn(IParameterSymbol parameter)
    {
        if (parameter.ContainingSymbol is not IMethodSymbol { MethodKind: MethodKind.Constructor } constructor)
            return null;
        ISymbol[] members = [.. constructor.ContainingType.GetMembers().Where(static member => member is IFieldSymbol or IPropertySymbol)];
        return PlainConstructor.Is(constructor, members) ? members.First(member => ObjectParser.Matches(parameter, member)) : null;
    }
}
