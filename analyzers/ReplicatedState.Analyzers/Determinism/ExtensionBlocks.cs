using Microsoft.CodeAnalysis;

namespace ReplicatedState.Analyzers.Determinism;

/// <summary>The blocks <c>extension(T receiver) { … }</c> of C# 14. The oldest supported compiler has no API for them.</summary>
internal static class ExtensionBlocks
{
    private const TypeKind Extension = (TypeKind)14;

    /// <summary>Whether a symbol is a member of such a block, or its receiver. Calls pass the receiver as their instance.</summary>
    public static bool Declare(ISymbol symbol) => symbol.ContainingSymbol is ITypeSymbol { TypeKind: Extension };
}
