using System.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace ReplicatedState.Analyzers.Determinism;

/// <summary>The blocks <c>extension(T receiver) { … }</c>.</summary>
internal static class ExtensionBlocks
{
    /// <summary>Whether a symbol is a member of such a block, or its receiver. Calls pass the receiver as their instance.</summary>
    public static bool Declare(ISymbol symbol) => symbol.ContainingSymbol is INamedTypeSymbol { IsExtension: true };

    /// <summary>The member that <c>Extensions.Name(receiver)</c> runs. The compiler adds that static method at the same location.</summary>
    public static IMethodSymbol? MemberBehind(ISymbol symbol) =>
        symbol is IMethodSymbol { IsStatic: true, IsImplicitlyDeclared: true, ContainingType.IsStatic: true }
            && symbol.Locations.FirstOrDefault() is { IsInSource: true } location
            ? symbol.ContainingType.GetTypeMembers().Where(static type => type.IsExtension)
                .SelectMany(static block => block.GetMembers().OfType<IMethodSymbol>())
                .FirstOrDefault(member => member.Locations.Contains(location))
            : null;

    /// <summary>The definition of the method whose body a call runs, in either form.</summary>
    public static IMethodSymbol Callee(IInvocationOperation call) =>
        MemberBehind(call.TargetMethod) ?? call.TargetMethod.OriginalDefinition;

    /// <summary>What a call passes as the instance of its <see cref="Callee"/>.</summary>
    public static IOperation? Receiver(IInvocationOperation call) => MemberBehind(call.TargetMethod) is { IsStatic: false }
        ? call.Arguments.FirstOrDefault(static argument => argument.Parameter?.Ordinal == 0)?.Value
        : call.Instance;

    /// <summary>The parameter of the <see cref="Callee"/> that gets an argument; null for the receiver.</summary>
    public static IParameterSymbol? ParameterOf(IArgumentOperation argument) =>
        argument.Parameter is { } parameter && MemberBehind(parameter.ContainingSymbol) is { } member
            ? member.Parameters.ElementAtOrDefault(parameter.Ordinal - (member.IsStatic ? 0 : 1))
            : argument.Parameter?.OriginalDefinition;
}
