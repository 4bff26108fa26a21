using System.Collections.Generic;
using System.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace ReplicatedState.Generators.Parsing;

/// <summary>Finds what a constructor gives a member that is neither one of its parameters nor has an initializer.</summary>
internal static class ConstructedValue
{
    /// <summary>Whether the constructor may give the member another value than zero.</summary>
    /// <param name="member">A member that is declared in source.</param>
    /// <param name="constructor">The constructor that decoding calls.</param>
    /// <param name="text">The value, if it is the default of a base record's parameter; otherwise null.</param>
    public static bool IsSet(ISymbol member, IMethodSymbol constructor, out string? text)
    {
        text = null;
        IParameterSymbol? parameter = PositionalParameterOf(member);
        List<Call> calls = CallsFrom(constructor);
        ExpressionSyntax[] arguments = [.. calls.SelectMany(call => call.ArgumentsFor(parameter))];
        ExpressionSyntax[] values = [.. calls.SelectMany(call => AssignedBy(call.Target, member)).Concat(arguments)];
        if (parameter is not null && values.Length == 0)
        {
            text = DefaultValue.Of(parameter);
            return true;
        }

        bool isNullable = (member as IPropertySymbol)?.Type.OriginalDefinition.SpecialType == SpecialType.System_Nullable_T;

        // An assignment may be conditional, so it doesn't rule out the parameter's default.
        return !values.All(value => IsNull(value) || (!isNullable && IsZero(value)))
            || (arguments.Length == 0 && parameter is { HasExplicitDefaultValue: true, ExplicitDefaultValue: not (null or 0 or false) });
    }

    public static bool IsNull(ExpressionSyntax value) =>
        value.Kind() is SyntaxKind.DefaultLiteralExpression or SyntaxKind.NullLiteralExpression;

    private static bool IsZero(ExpressionSyntax value) =>
        value is DefaultExpressionSyntax or LiteralExpressionSyntax { Token.Value: 0 or false };

    /// <summary>Assignments in an initializer concern another object.</summary>
    private static IEnumerable<ExpressionSyntax> AssignedBy(IMethodSymbol constructor, ISymbol member) => constructor
        .DeclaringSyntaxReferences
        .Select(static reference => reference.GetSyntax())
        .OfType<ConstructorDeclarationSyntax>()
        .SelectMany(static body => body.DescendantNodes().OfType<AssignmentExpressionSyntax>())
        .Where(assignment => assignment.Parent is not InitializerExpressionSyntax && Names(assignment.Left, member))
        .Select(static assignment => assignment.Right);

    private static bool Names(ExpressionSyntax target, ISymbol member) => target switch
    {
        TupleExpressionSyntax tuple => tuple.Arguments.Any(argument => Names(argument.Expression, member)),
        MemberAccessExpressionSyntax { Expression: ThisExpressionSyntax or BaseExpressionSyntax } access => Names(access.Name, member),
        _ => target is IdentifierNameSyntax name && name.Identifier.ValueText == member.Name,
    };

    private static IParameterSymbol? PositionalParameterOf(ISymbol member) =>
        member.DeclaringSyntaxReferences[0].GetSyntax() is ParameterSyntax syntax
            ? member.ContainingType.InstanceConstructors
                .SelectMany(static constructor => constructor.Parameters)
                .FirstOrDefault(parameter => parameter.DeclaringSyntaxReferences.Any(reference => reference.GetSyntax() == syntax))
            : null;

    /// <summary>A constructor and those that it may call. Overloads are told apart only by their number of parameters.</summary>
    private static List<Call> CallsFrom(IMethodSymbol constructor)
    {
        List<Call> calls = [new(constructor, default)];
        var followed = new HashSet<IMethodSymbol>(SymbolEqualityComparer.Default);
        for (int i = 0; i < calls.Count; i++)
        {
            if (followed.Add(calls[i].Target))
                calls.AddRange(CallsOf(calls[i].Target).Where(static call => call.Fits));
        }

        return calls;
    }

    private static IEnumerable<Call> CallsOf(IMethodSymbol constructor)
    {
        SyntaxNode? syntax = constructor.DeclaringSyntaxReferences.FirstOrDefault()?.GetSyntax();
        ConstructorInitializerSyntax? initializer = (syntax as ConstructorDeclarationSyntax)?.Initializer;
        ArgumentListSyntax? list = initializer?.ArgumentList
            ?? ((syntax as TypeDeclarationSyntax)?.BaseList?.Types.FirstOrDefault() as PrimaryConstructorBaseTypeSyntax)?.ArgumentList;
        INamedTypeSymbol? called =
            initializer.IsKind(SyntaxKind.ThisConstructorInitializer) ? constructor.ContainingType : constructor.ContainingType.BaseType;
        return called?.InstanceConstructors.Select(target => new Call(target, list?.Arguments ?? default)) ?? [];
    }

    private sealed record Call(IMethodSymbol Target, SeparatedSyntaxList<ArgumentSyntax> Arguments)
    {
        public bool Fits => Arguments.Count >= Target.Parameters.Count(static parameter => !parameter.IsOptional && !parameter.IsParams)
            && (Arguments.Count <= Target.Parameters.Length || Target.Parameters.Any(static parameter => parameter.IsParams));

        public IEnumerable<ExpressionSyntax> ArgumentsFor(IParameterSymbol? parameter) =>
            parameter is not null && SymbolEqualityComparer.Default.Equals(Target, parameter.ContainingSymbol)
                ? Arguments
                    .Where((argument, at) => argument.NameColon is { Name.Identifier.ValueText: var name }
                        ? name == parameter.Name
                        : at == parameter.Ordinal)
                    .Select(static argument => argument.Expression)
                : [];
    }
}
