using System.Collections.Generic;
using System.Linq;
using Microsoft.CodeAnalysis;
using ReplicatedState.Generators.Model;

namespace ReplicatedState.Generators.Parsing;

/// <summary>Decides how to create an object whose constructor or setters have code of their own. See <see cref="CreationModel"/>.</summary>
internal static class ObjectCreation
{
    /// <summary>The model; null if constructor and setters only store their values, so that it doesn't matter how often they run.</summary>
    /// <param name="type">The type.</param>
    /// <param name="slots">The members in the order of their encoding; null for a hole.</param>
    /// <param name="members">Their models, with the roles that they have at behaviour level 1.</param>
    /// <param name="constructor">The constructor for these roles.</param>
    /// <param name="types">The parser.</param>
    public static CreationModel? Parse(
        INamedTypeSymbol type,
        IReadOnlyList<ISymbol?> slots,
        IReadOnlyList<MemberModel> members,
        IMethodSymbol constructor,
        TypeParser types)
    {
        if (ObjectMembers.IsKeyValuePair(type))
            return null;
        bool isPlain = PlainConstructor.Is(constructor, slots.OfType<ISymbol>());
        int[] computed = [.. Places(slots, slot => IsComputed(slot, types.Compilation))];
        if (isPlain
            && computed.Length == 0
            && !slots.OfType<ISymbol>().Any(slot => Accessors.HasLogicInSetter(slot) || PlainConstructor.Computes(constructor, slot)))
            return null;

        int[] carried = [.. Places(slots, static _ => true).Except(computed)];

        // A record that only reorders its base's arguments keeps its constructor, so that logged commands decode as they always did.
        bool needsNoArguments = !PlainConstructor.Is(constructor, slots.OfType<ISymbol>(), inAnyOrder: true)
            && !constructor.HasAttribute(KnownNames.SerializationConstructor)
            && type.InstanceConstructors
                .Any(candidate => candidate.Parameters.IsEmpty && types.Compilation.IsSymbolAccessibleWithin(candidate, types.Scope))
            && carried.All(place => MemberParser.RoleOf(slots[place]!, types) is not null);
        CreationModel withArguments = DistributeMembers(slots, carried, ArgumentsOf(members), types) with
        {
            Arguments = ArgumentsOf(members).ToEquatableArray(),
        };
        CreationModel creation = needsNoArguments ? DistributeMembers(slots, carried, [], types) : withArguments;
        EquatableArray<FieldModel> fields = slots
            .Select(slot => slot is null ? FieldModel.None : FieldOf(slot, types.Compilation))
            .ToEquatableArray();
        bool hasFields = carried.All(place => fields[place].Name.Length > 0);
        bool isComplete = hasFields && FieldCount(type, types.Compilation) == carried.Length;
        var skipped = new SkippedCode(constructor, slots, skipsConstructor: needsNoArguments, isComplete, types);
        skipped.WarnOfArguments();
        return creation with
        {
            Rebuilding = skipped.RunsAtRestore(hasFields) ? withArguments : null,
            Fields = fields,
            Computed = computed.ToEquatableArray(),
            IsComplete = isComplete,
            DiffersAtFirstLevel = !MatchesRoles(creation, members),
            OwnOrder = computed.Length == 0 || type.HasAttribute(KnownNames.MessagePackObject)
                ? default
                : OwnOrder(type, slots, computed, types.Compilation).ToEquatableArray(),
        };
    }

    /// <summary>
    /// Whether a property of another assembly has no field. Such a property returns other members in another form, and isn't data. In
    /// source it isn't encoded at all.
    /// </summary>
    public static bool IsComputed(ISymbol slot, Compilation compilation) =>
        slot is IPropertySymbol { GetMethod: { } getter } property && UnencodedFields.IsForeign(property.ContainingType, compilation)
        && !Accessors.IsAutomatic(getter)
        && InstanceFields.Of(property.ContainingType, compilation) is { } held && !held.Any(field => field.Property == property.Name)
        && !HiddenFields.MayReturnHiddenField(property, held);

    private static FieldModel FieldOf(ISymbol slot, Compilation compilation) => slot.OriginalDefinition switch
    {
        IFieldSymbol field => FieldAccess.Of(field.Name, field.Type, slot.ContainingType),
        IPropertySymbol property when HasFieldOfItsName(property, compilation)
            && ((property.GetMethod is { } getter && Accessors.IsAutomatic(getter)) || !Accessors.HasLogicInSetter(property)) =>
            FieldAccess.Of($"<{property.Name}>k__BackingField", property.Type, slot.ContainingType),
        _ => FieldModel.None,
    };

    /// <summary>Whether the field has the name that the C# compiler gives it. Compilers of other languages use other names.</summary>
    private static bool HasFieldOfItsName(IPropertySymbol property, Compilation compilation) =>
        InstanceFields.Of(property.ContainingType, compilation) is { } held && held.Any(field => field.Property == property.Name);

    /// <summary>
    /// The number of instance fields that must be set in a new object, including those of base classes; −1 if it can't be determined.
    /// </summary>
    private static int FieldCount(INamedTypeSymbol type, Compilation compilation)
    {
        int count = 0;
        for (INamedTypeSymbol? declaring = type; declaring is { SpecialType: SpecialType.None }; declaring = declaring.BaseType)
        {
            if (InstanceFields.Of(declaring, compilation) is not { } held)
                return -1;
            count += held.Count(static field => !field.IsIgnored || field.IsSetByConstructor);
        }

        return count;
    }

    /// <summary>
    /// Distributes the members that aren't constructor arguments. Setters with code run last, because they may read the other members. If
    /// there are several of them, they run twice, because each may read what another one sets. The other members are then assigned again,
    /// because these setters may have changed them.
    /// </summary>
    private static CreationModel DistributeMembers(IReadOnlyList<ISymbol?> slots, int[] carried, int[] arguments, TypeParser types)
    {
        var initializers = new List<int>();
        var assignments = new List<int>();
        foreach (int place in carried.OrderBy(place => Accessors.HasLogicInSetter(slots[place]!)))
        {
            bool isArgument = arguments.Contains(place);
            MemberRole? role = MemberParser.RoleOf(slots[place]!, types);
            if (role == MemberRole.Initializer
                && (!isArgument || slots[place] is IFieldSymbol { IsRequired: true } or IPropertySymbol { IsRequired: true }))
                initializers.Add(place);
            else if (role == MemberRole.Assignment && (!isArgument || !Accessors.HasLogicInSetter(slots[place]!)))
                assignments.Add(place);
        }

        int[] withCode = [.. assignments.Where(place => Accessors.HasLogicInSetter(slots[place]!))];
        int[] plain = [.. assignments.Except(withCode)];
        return new CreationModel
        {
            Initializers = initializers.ToEquatableArray(),
            Assignments = withCode.Length == 0
                ? assignments.ToEquatableArray()
                : plain.Concat(withCode).Concat(withCode.Length > 1 ? withCode : []).Concat(plain).ToEquatableArray(),
        };
    }

    private static int[] ArgumentsOf(IReadOnlyList<MemberModel> members) =>
        [.. Enumerable.Range(0, members.Count)
            .Where(place => members[place].Role == MemberRole.Constructor)
            .OrderBy(place => members[place].Position)];

    private static bool MatchesRoles(CreationModel creation, IReadOnlyList<MemberModel> members) =>
        creation.Arguments.SequenceEqual(ArgumentsOf(members))
        && creation.Initializers.SequenceEqual(
            Enumerable.Range(0, members.Count).Where(place => members[place] is { Role: MemberRole.Initializer } or { IsRequired: true }))
        && creation.Assignments.SequenceEqual(
            Enumerable.Range(0, members.Count).Where(place => members[place].Role == MemberRole.Assignment));

    /// <summary>
    /// The order in which the machine's own project would encode the type: as declared, without members that have no field. The decoder
    /// recognizes such data because it is shorter. The order is empty for types that the machine's own project rejects, because no such
    /// data exists for them.
    /// </summary>
    public static IEnumerable<int> OwnOrder(INamedTypeSymbol type, IReadOnlyList<ISymbol?> slots, int[] computed, Compilation compilation)
    {
        var declared = new List<string>();
        for (INamedTypeSymbol? declaring = type; declaring is { SpecialType: SpecialType.None }; declaring = declaring.BaseType)
            declared.InsertRange(
                0, (InstanceFields.Of(declaring, compilation) ?? []).Select(field => $"{declaring.Name}.{field.Property ?? field.Name}"));
        (int Place, int Position)[] places = [.. Places(slots, static _ => true)
            .Except(computed)
            .Select(place => (place, declared.IndexOf($"{slots[place]!.ContainingType.Name}.{slots[place]!.Name}")))];
        return places.Any(static item => item.Position < 0)
            ? []
            : places
                .OrderBy(item => ObjectMembers.PositionInPrimaryConstructor(type, slots[item.Place]!))
                .ThenBy(static item => item.Position)
                .Select(static item => item.Place);
    }

    private static IEnumerable<int> Places(IReadOnlyList<ISymbol?> slots, System.Func<ISymbol, bool> which) =>
        Enumerable.Range(0, slots.Count).Where(place => slots[place] is { } slot && which(slot));
}
