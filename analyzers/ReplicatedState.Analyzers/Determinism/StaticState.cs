using System.Collections.Generic;
using System.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Operations;
using ReplicatedState.Generators.Parsing;

namespace ReplicatedState.Analyzers.Determinism;

/// <summary>
/// Finds static variables that can be assigned, and read-only ones whose object is changed. Constant tables that are only read aren't
/// reported.
/// </summary>
internal static class StaticState
{
    public static void Inspect(IFieldReferenceOperation reference, Body body, BodyFacts facts)
    {
        IFieldSymbol field = reference.Field;
        if (!field.IsStatic || field.IsConst || !IsInSource(field) || field.HasAttribute(KnownNames.DeterministicSafeAttribute))
            return;
        if (field.GetAttributes().Any(static attribute => attribute.AttributeClass?.ToMetadataName() == "System.ThreadStaticAttribute"))
            facts.Add(DeterminismRules.AmbientContext, reference.Syntax);
        else if (!field.IsReadOnly)
            facts.Add(DeterminismRules.MutableStatic, reference.Syntax);
        else
            InspectChange(reference, body, facts);
    }

    public static void Inspect(IPropertyReferenceOperation reference, Body body, BodyFacts facts)
    {
        // For a property with code of its own, the facts of its accessors are used.
        IPropertySymbol property = reference.Property;
        if (!property.IsStatic
            || !IsInSource(property)
            || !IsAutomatic(property)
            || property.HasAttribute(KnownNames.DeterministicSafeAttribute))
            return;
        if (property.SetMethod is not null)
            facts.Add(DeterminismRules.MutableStatic, reference.Syntax);
        else
            InspectChange(reference, body, facts);
    }

    /// <summary>Whether a member is a static variable of the project that can't be assigned, and isn't declared as safe.</summary>
    public static bool HoldsOneObject(ISymbol member) =>
        member.IsStatic
        && IsInSource(member)
        && !member.HasAttribute(KnownNames.DeterministicSafeAttribute)
        && (member is IFieldSymbol { IsReadOnly: true } || (member is IPropertySymbol { SetMethod: null } value && IsAutomatic(value)));

    /// <summary>A static object that is stored in the state is a hazard if a command changes it there.</summary>
    public static void InspectStored(SharedPart part, ISymbol holder, Body body, BodyFacts facts)
    {
        if (part.Root.Static is null)
            return;
        if (part.Extent == SharedExtent.One && IsCopy(part.Source, body))
        {
            // The copy in a variable is a new collection, but shares its elements.
            if (part.Source is ILocalReferenceOperation variable
                && (Body.Unwrap(body.EarlierValueOf(variable)) is not IPropertyReferenceOperation copy
                    || ObjectRoots.MayKeepElements(copy.Property)))
            {
                foreach (SharedPart element in SharedParts.ElementsOf(part.Source, body).Where(static e => e.Extent != SharedExtent.One))
                    InspectStored(element, holder, body, facts);
            }

            return;
        }

        SyntaxNode place = part.Source.Syntax;
        var hazard = new Hazard(DeterminismRules.MutableStatic, place.GetLocation(), BodyFacts.Shorten(place), "", IsCertain: false);
        facts.StoredStatics.Add((hazard, new HeldType(holder, part.Type)));
    }

    private static bool IsAutomatic(IPropertySymbol property) =>
        property.ContainingType.GetMembers()
            .OfType<IFieldSymbol>()
            .Any(field => SymbolEqualityComparer.Default.Equals(field.AssociatedSymbol, property));

    /// <summary>A type's static constructor may fill its tables.</summary>
    private static void InspectChange(IMemberReferenceOperation reference, Body body, BodyFacts facts)
    {
        if (body.Owner is IMethodSymbol { MethodKind: MethodKind.StaticConstructor } constructor
            && SymbolEqualityComparer.Default.Equals(constructor.ContainingType, reference.Member.ContainingType.OriginalDefinition)
            && !SourceValues.IsInFunction(reference))
            return;
        bool isCertain = IsChanged(reference);
        if (isCertain || MayBeChanged(reference, body, new(SymbolEqualityComparer.Default)))
        {
            facts.Hazards.Add(new Hazard(
                DeterminismRules.MutableStatic, reference.Syntax.GetLocation(), BodyFacts.Shorten(reference.Syntax), "", isCertain));
        }
    }

    /// <summary>A part may be a copy, and a method may only fill a cache.</summary>
    private static bool MayBeChanged(IOperation part, Body body, HashSet<ISymbol> followed) => part.Parent switch
    {
        IInvocationOperation call when call.Instance == part => StateWrites.IsMutator(call)
            || (part.Type?.IsReferenceType == true && body.Source?.ChangesItsObject(call.TargetMethod) == true),
        IMemberReferenceOperation member when member.Instance == part =>
            StateWrites.IsTarget(member) || MayBeChanged(member, body, followed),
        IArrayElementReferenceOperation element when element.ArrayReference == part && !StateWrites.IsSlice(element) =>
            StateWrites.IsTarget(element) || MayBeChanged(element, body, followed),
        IConversionOperation { OperatorMethod: null } or ICoalesceOperation or IConditionalOperation when IsObject(part, body) =>
            MayBeChanged(part.Parent, body, followed),
        IVariableInitializerOperation { Parent: IVariableDeclaratorOperation { Symbol: var local } }
            when IsObject(part, body) && !body.IsAssigned(local) && followed.Add(local) =>
            UsesOfFirstValue(local, body).Any(use => MayBeChanged(use, body, followed)),
        _ => false,
    };

    /// <summary>An <c>out</c> argument replaces the value for the rest of its block, which may not run.</summary>
    private static IEnumerable<IOperation> UsesOfFirstValue(ILocalSymbol local, Body body)
    {
        int replacedUntil = 0;
        foreach (ILocalReferenceOperation use in body.Block.Descendants().OfType<ILocalReferenceOperation>()
            .Where(use => SymbolEqualityComparer.Default.Equals(use.Local, local) && use.Syntax.SpanStart >= replacedUntil))
        {
            if (use.Parent is not IArgumentOperation { Parameter.RefKind: RefKind.Out })
                yield return use;
            else if (use.Syntax.FirstAncestorOrSelf<StatementSyntax>() is { } statement)
                replacedUntil = (statement.Parent is BlockSyntax or SwitchSectionSyntax ? statement.Parent : statement).Span.End;
        }
    }

    private static bool IsObject(IOperation part, Body body) => part.Type?.IsReferenceType == true && !IsCopy(part, body);

    private static bool IsCopy(IOperation? value, Body body) => Body.Unwrap(value) switch
    {
        IMemberReferenceOperation read => StateWrites.ReturnsCopy(read.Member),
        ILocalReferenceOperation variable => IsCopy(body.EarlierValueOf(variable), body),
        var other => StateWrites.IsSlice(other),
    };

    private static bool IsChanged(IOperation reference) => reference.Parent switch
    {
        IInvocationOperation invocation => invocation.Instance == reference && StateWrites.IsMutator(invocation),
        IPropertyReferenceOperation indexer => StateWrites.IsTarget(indexer),
        IFieldReferenceOperation field => StateWrites.IsTarget(field),
        IArrayElementReferenceOperation element => element.ArrayReference == reference && StateWrites.IsTarget(element),
        _ => StateWrites.IsTarget(reference),
    };

    private static bool IsInSource(ISymbol symbol) => symbol.Locations.Any(static location => location.IsInSource);
}
