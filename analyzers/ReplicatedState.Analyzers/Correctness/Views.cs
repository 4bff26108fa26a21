using System.Collections.Generic;
using System.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;
using ReplicatedState.Analyzers.Determinism;

namespace ReplicatedState.Analyzers.Correctness;

/// <summary>The structs of .NET that stand for a collection, such as spans. A change through one is a change of the collection.</summary>
internal static class Views
{
    public static bool Include(ITypeSymbol? type) =>
        type is { IsValueType: true, Name: "Span" or "Memory" or "ArraySegment" or "AlternateLookup" } && ObjectRoots.IsOfFramework(type);

    /// <summary>The collection or view of which an operation makes a view; null if it makes none.</summary>
    public static IOperation? SourceOf(IOperation? operation) => operation switch
    {
        IInvocationOperation { TargetMethod.Name: "AsSpan" or "AsMemory" or "Slice" or "GetAlternateLookup", Type.IsValueType: true } call
            when ObjectRoots.IsOfFramework(call.TargetMethod) => UnorderedSources.Source(call),
        IConversionOperation { OperatorMethod: { } method } conversion when Include(method.ContainingType) => conversion.Operand,
        IObjectCreationOperation { Arguments.IsEmpty: false } creation
            when Include(creation.Type) && creation.Arguments[0].Parameter is { RefKind: RefKind.None } => creation.Arguments[0].Value,
        IImplicitIndexerReferenceOperation slice when StateWrites.IsSlice(slice) && Include(slice.Type) => slice.Instance,
        _ => null,
    };

    /// <summary>The views and arrays that a call of .NET changes, or copies into.</summary>
    public static IEnumerable<IOperation?> ChangedBy(IInvocationOperation call) => call.TargetMethod switch
    {
        { Name: "Add" or "Clear" or "Fill" or "Remove" or "TryAdd" or "TryRemove" } when Include(call.Instance?.Type) => [call.Instance],
        { Name: "Reverse" or "Sort", ContainingType.Name: "MemoryExtensions" }
            or { Name: "Replace", ContainingType.Name: "MemoryExtensions", Parameters.Length: 3 } => [UnorderedSources.Source(call)],
        _ => call.Arguments
            .Where(argument => argument.Parameter?.Name is "destination" or "destinationArray"
                || (call.TargetMethod.Name == "CopyTo" && argument.Parameter?.Name == "array"))
            .Select(static IOperation? (argument) => argument.Value),
    };
}
