using System;
using System.Collections.Generic;
using System.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Operations;
using ReplicatedState.Analyzers.Correctness;
using ReplicatedState.Generators.Parsing;

namespace ReplicatedState.Analyzers.Determinism;

/// <summary>Traces an expression back to the state member or variable that contains its object.</summary>
internal static class ObjectRoots
{
    private const int StepsMax = 32;

    /// <summary>Methods of collections and of LINQ that return one of the elements.</summary>
    private static readonly HashSet<string> ElementMethods = new(StringComparer.Ordinal)
    {
        "ElementAt", "ElementAtOrDefault", "Find", "FindLast", "First", "FirstOrDefault", "GetValueOrDefault", "Last", "LastOrDefault",
        "Max", "MaxBy", "Min", "MinBy", "Peek", "Single", "SingleOrDefault",
    };

    public static ObjectRoot Of(IOperation? operation, Body body, int depth = 0)
    {
        int levels = 0;
        for (int steps = 0; steps < StepsMax; steps++)
        {
            switch (Body.Unwrap(operation))
            {
                case IPropertyReferenceOperation { Property: var made } when IsCopy(made) && !MayKeepElements(made):
                    return default;
                case IMemberReferenceOperation { Member: IFieldSymbol or IPropertySymbol } member:
                    if (member.Member.HasAttribute(KnownNames.StateAttribute))
                        return new ObjectRoot(member.Member, null, levels);
                    if (StaticState.HoldsOneObject(member.Member))
                        return new ObjectRoot(null, null, levels) { Static = member.Member };
                    if (member is IPropertyReferenceOperation { Property.IsIndexer: true } || !IsView(member.Member))
                        levels++;
                    operation = member.Instance;
                    break;
                case IArrayElementReferenceOperation element:
                    levels++;
                    operation = element.ArrayReference;
                    break;
                case IImplicitIndexerReferenceOperation element:
                    levels++;
                    operation = element.Instance;
                    break;
                case IConditionalAccessInstanceOperation instance:
                    operation = MachineMembers.Accessed(instance);
                    break;
                case IConditionalAccessOperation access:
                    operation = access.WhenNotNull;
                    break;
                case ILocalReferenceOperation { Local: { } local } when Followed(body.ValueOf(local)) is { } value:
                    operation = value;
                    break;
                case ILocalReferenceOperation { Local: { } local }
                    when body.SourceOf(local) is { } source && Of(source, body, depth + 1) is { Member: not null } root && depth < StepsMax:
                    return root with { Levels = root.Levels + levels + 1 };
                case ILocalReferenceOperation { Local: { } local }:
                    return new ObjectRoot(null, local, levels);
                case IParameterReferenceOperation { Parameter: { } parameter }:
                    return new ObjectRoot(null, parameter, levels);
                case IInvocationOperation call when ReturnsElement(call.TargetMethod):
                    levels++;
                    operation = UnorderedSources.Source(call);
                    break;
                case IInvocationOperation call when depth < 4 && call.TargetMethod.Locations.Any(static location => location.IsInSource):
                    // A method of the project that finds an object in the state.
                    ObjectRoot found = (body.Source?.ReturnedBy(call.TargetMethod) ?? [])
                        .Select(returned => Of(returned.Value, returned.Body, depth + 1))
                        .FirstOrDefault(static root => root.Member is not null);
                    return found with { Levels = found.Levels + levels };
                default:
                    return default;
            }
        }

        return default;
    }

    /// <summary>Whether an extension property makes a new object.</summary>
    public static bool IsCopy(IPropertySymbol property) => ExtensionBlocks.Declare(property) && StateWrites.ReturnsCopy(property);

    public static bool ReturnsElement(IMethodSymbol method) => ElementMethods.Contains(method.Name) && IsOfFramework(method);

    public static bool IsOfFramework(ISymbol method) =>
        method.ContainingNamespace?.ToDisplayString() is { } space
        && (space == "System" || space.StartsWith("System.", StringComparison.Ordinal));

    /// <summary>
    /// The value of a variable if it refers to an object that is held elsewhere; null if the variable holds an object of its own.
    /// </summary>
    private static IOperation? Followed(IOperation? value) =>
        Body.Unwrap(value) is IMemberReferenceOperation or IArrayElementReferenceOperation or IImplicitIndexerReferenceOperation
            or ILocalReferenceOperation or IParameterReferenceOperation or IConditionalAccessOperation
        || Body.Unwrap(value) is IInvocationOperation call
            && (ElementMethods.Contains(call.TargetMethod.Name) || call.TargetMethod.Locations.Any(static location => location.IsInSource))
        ? value
        : null;

    /// <summary>A copy of a collection has existing objects as its elements, unless it selects new ones.</summary>
    public static bool MayKeepElements(IPropertySymbol copy) => SharedParts.IsCollection(copy.Type)
        && !copy.DeclaringSyntaxReferences.SelectMany(static reference => reference.GetSyntax().DescendantNodes()).Any(SelectsNew);

    private static bool SelectsNew(SyntaxNode node) => node switch
    {
        InvocationExpressionSyntax { Expression: MemberAccessExpressionSyntax { Name.Identifier.Text: "Select" or "ConvertAll" } } call =>
            !call.ArgumentList.Arguments.Any(static given => given.Expression is LambdaExpressionSyntax lambda && IsPlace(lambda.Body)),
        SelectClauseSyntax clause => !IsPlace(clause.Expression),
        _ => false,
    };

    /// <summary>Whether a selector can yield an existing object. A variable that a block returns counts as a new one.</summary>
    private static bool IsPlace(SyntaxNode? value) => value switch
    {
        ParenthesizedExpressionSyntax inner => IsPlace(inner.Expression),
        CastExpressionSyntax cast => IsPlace(cast.Expression),
        PostfixUnaryExpressionSyntax => true, // a call that may return null is mostly a search
        ConditionalAccessExpressionSyntax access => IsPlace(access.WhenNotNull),
        ConditionalExpressionSyntax choice => IsPlace(choice.WhenTrue) || IsPlace(choice.WhenFalse),
        BinaryExpressionSyntax { OperatorToken.Text: "??" } choice => IsPlace(choice.Left) || IsPlace(choice.Right),
        BinaryExpressionSyntax { OperatorToken.Text: "as" } cast => IsPlace(cast.Left),
        SwitchExpressionSyntax choice => choice.Arms.Any(static arm => IsPlace(arm.Expression)),
        BlockSyntax block => block
            .DescendantNodes(static node => node is not (AnonymousFunctionExpressionSyntax or LocalFunctionStatementSyntax))
            .Any(static node => node is ReturnStatementSyntax { Expression: not IdentifierNameSyntax } end && IsPlace(end.Expression)),
        _ => value is IdentifierNameSyntax or MemberAccessExpressionSyntax or ElementAccessExpressionSyntax
            or MemberBindingExpressionSyntax or ElementBindingExpressionSyntax,
    };

    private static bool IsView(ISymbol member) => member.Name is "Values" or "Keys" or "Value" or "Key" && IsOfFramework(member);
}

/// <summary>The place of an object.</summary>
/// <param name="Member">The state member, or null.</param>
/// <param name="Variable">The variable of the body, or null.</param>
/// <param name="Levels">
/// The number of elements and members between that and the object; 0 if the member or variable holds the object itself.
/// </param>
internal readonly record struct ObjectRoot(ISymbol? Member, ISymbol? Variable, int Levels)
{
    /// <summary>The read-only static field or property, or null.</summary>
    public ISymbol? Static { get; init; }

    public bool IsKnown => Member is not null || Variable is not null || Static is not null;
}
