using System.Collections.Generic;
using System.Collections.Immutable;
using System.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Diagnostics;
using ReplicatedState.Generators.Model;
using ReplicatedState.Generators.Parsing;

namespace ReplicatedState.Analyzers.Shape;

/// <summary>
/// Finds code in constructors, setters and getters that changes a value again each time it is passed on or read from a snapshot, such as
/// <c>balance + 5</c>.
/// </summary>
/// <remarks>Code that only limits or checks a value isn't reported, because running it again has no effect.</remarks>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
public sealed class RepeatedChangeAnalyzer : DiagnosticAnalyzer
{
    /// <inheritdoc/>
    public override ImmutableArray<DiagnosticDescriptor> SupportedDiagnostics { get; } = [ShapeRules.RepeatedChange];

    /// <inheritdoc/>
    public override void Initialize(AnalysisContext context)
    {
        context.ConfigureGeneratedCodeAnalysis(GeneratedCodeAnalysisFlags.None);
        context.EnableConcurrentExecution();
        context.RegisterCompilationAction(Analyze);
    }

    private static void Analyze(CompilationAnalysisContext context)
    {
        var reported = new HashSet<Location>();
        foreach (INamedTypeSymbol machine in Machines.In(context.Compilation, context.CancellationToken))
        {
            if (MachineParser.Parse(machine, context.Compilation, new DefectList(), context.CancellationToken) is not { } model)
                continue;
            SortedSet<int> sent = SentByCallers(model);
            foreach (PropertyDeclarationSyntax property in model.State
                .SelectMany(member => machine.GetMembers(member.Member))
                .SelectMany(static member => member.DeclaringSyntaxReferences)
                .Select(static reference => reference.GetSyntax())
                .OfType<PropertyDeclarationSyntax>())
            {
                foreach (AccessorDeclarationSyntax getter in (property.AccessorList?.Accessors ?? default)
                    .Where(static accessor => accessor.IsKind(SyntaxKind.GetAccessorDeclaration) && Reads(accessor, "field")))
                    context.ReportDiagnostic(Diagnostic.Create(
                        ShapeRules.RepeatedChange,
                        getter.GetLocation(),
                        $"The getter of '{machine.Name}.{property.Identifier.ValueText}' doesn't return its field unchanged, "
                        + $"so the value changes at every restart"));
            }

            foreach (int place in Enumerable.Range(0, model.Types.Count).Where(place => model.Types[place].Shape == TypeShape.Object))
            {
                if (TypeNames.Find(context.Compilation, model.Types[place].TypeName) is not { } type)
                    continue;
                foreach ((SyntaxNode at, string what) in Changes(type, model.Types[place], sent.Contains(place)))
                {
                    if (reported.Add(at.GetLocation()))
                        context.ReportDiagnostic(Diagnostic.Create(ShapeRules.RepeatedChange, at.GetLocation(), what));
                }
            }
        }
    }

    /// <summary>
    /// The types that callers send. Values that the machine itself wrote are restored without running the code of their types.
    /// </summary>
    private static SortedSet<int> SentByCallers(MachineModel machine) => TypeGraph.Reached(
        machine.Types,
        machine.Commands
            .Concat(machine.Queries)
            .SelectMany(static call => call.Parameters)
            .Where(static parameter => !parameter.IsContext)
            .Select(static parameter => parameter.Type!.Value));

    private static IEnumerable<(SyntaxNode At, string What)> Changes(INamedTypeSymbol type, TypeModel model, bool isSent)
    {
        foreach (MemberModel member in model.Members.Where(static member => member.Role != MemberRole.Hole))
        {
            if (type.GetMembers(member.Name).FirstOrDefault()?.DeclaringSyntaxReferences.FirstOrDefault()?.GetSyntax()
                is not PropertyDeclarationSyntax property)
                continue;
            foreach (AccessorDeclarationSyntax accessor in property.AccessorList?.Accessors ?? default)
            {
                bool isGetter = accessor.IsKind(SyntaxKind.GetAccessorDeclaration);
                if (isGetter && Reads(accessor, "field"))
                    yield return (accessor, $"The getter of '{type.Name}.{member.Name}' doesn't return its field unchanged, "
                        + "so the value changes at every call and restart");
                else if (!isGetter && isSent && Stored(accessor, property).Any(static value => IsComputed(value, "value")))
                    yield return (accessor, $"The setter of '{type.Name}.{member.Name}' changes its value, "
                        + "and does so again whenever a caller sends the object");
            }

            if (isSent
                && model.Creation is { } creation
                && creation.Arguments.Any(place => model.Members[place] == member)
                && !creation.Assignments.Any(place => model.Members[place] == member)
                && ParameterChanged(type, property, member.Name) is { } parameter)
                yield return (parameter, $"The constructor of '{type.Name}' changes '{parameter.Identifier.ValueText}' before it stores it "
                    + $"in '{member.Name}', and does so again whenever a caller sends the object");
        }
    }

    private static ParameterSyntax? ParameterChanged(INamedTypeSymbol type, PropertyDeclarationSyntax property, string member)
    {
        foreach (ParameterSyntax parameter in type.InstanceConstructors.SelectMany(static constructor => constructor.Parameters)
            .Where(parameter => string.Equals(parameter.Name, member, System.StringComparison.OrdinalIgnoreCase))
            .Select(static parameter => parameter.DeclaringSyntaxReferences.FirstOrDefault()?.GetSyntax())
            .OfType<ParameterSyntax>())
        {
            string name = parameter.Identifier.ValueText;
            IEnumerable<ExpressionSyntax> values = parameter.Parent?.Parent is ConstructorDeclarationSyntax constructor
                ? constructor.DescendantNodes()
                    .OfType<AssignmentExpressionSyntax>()
                    .Where(assignment => assignment.Left.ToString() is var left && (left == member || left == $"this.{member}"))
                    .Select(static assignment => assignment.Right)
                : property.Initializer is { } initializer ? [initializer.Value] : [];
            if (values.Any(value => IsComputed(value, name)))
                return parameter;
        }

        return null;
    }

    /// <summary>A setter's code, without its assignments to members that the property's getter doesn't read.</summary>
    private static IEnumerable<SyntaxNode?> Stored(AccessorDeclarationSyntax setter, PropertyDeclarationSyntax property)
    {
        HashSet<string> own = ["field", "value", .. property.AccessorList!.Accessors
            .Where(static accessor => accessor.IsKind(SyntaxKind.GetAccessorDeclaration))
            .SelectMany(static getter => getter.DescendantTokens())
            .Select(static token => token.ValueText)];
        return setter.Body is not { } body ? [setter.ExpressionBody] : body.Statements.Where(statement =>
            statement is not (IfStatementSyntax or ThrowStatementSyntax)
            && (statement is not ExpressionStatementSyntax { Expression: AssignmentExpressionSyntax assignment }
                || own.Contains(assignment.Left.GetLastToken().ValueText)));
    }

    private static bool Reads(AccessorDeclarationSyntax accessor, string name) =>
        IsComputed((SyntaxNode?)accessor.Body ?? accessor.ExpressionBody, name);

    /// <summary>
    /// Whether code adds something to a value, or inserts it into other text. Doing that twice has another result than doing it once.
    /// </summary>
    private static bool IsComputed(SyntaxNode? code, string name) => code is not null && code.DescendantNodesAndSelf().Any(node =>
        (node is InterpolatedStringExpressionSyntax or CollectionExpressionSyntax { Elements.Count: > 1 }
            || node is InvocationExpressionSyntax
            {
                Expression: MemberAccessExpressionSyntax { Name.Identifier.ValueText: "Append" or "Prepend" or "Concat" }
            }
            || node.Kind() is SyntaxKind.AddExpression or SyntaxKind.SubtractExpression or SyntaxKind.MultiplyExpression
                or SyntaxKind.DivideExpression)
        && !node.Ancestors()
            .TakeWhile(ancestor => ancestor != code)
            .Any(static ancestor => ancestor is ThrowExpressionSyntax or ThrowStatementSyntax or IfStatementSyntax or ArgumentListSyntax
            {
                Parent: InvocationExpressionSyntax
                {
                    Expression: MemberAccessExpressionSyntax
                    {
                        Expression: IdentifierNameSyntax { Identifier.ValueText: "Console" or "Debug" or "Trace" }
                    }
                }
            })
        && node.DescendantNodes().Any(part =>
            (part is IdentifierNameSyntax identifier && identifier.Identifier.ValueText == name)
            || (name == "field" && part.ToString() == "field")));
}
