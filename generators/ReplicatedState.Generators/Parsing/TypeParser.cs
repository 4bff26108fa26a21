using System.Collections.Generic;
using System.Linq;
using System.Threading;
using Microsoft.CodeAnalysis;
using ReplicatedState.Generators.Model;

namespace ReplicatedState.Generators.Parsing;

/// <summary>Collects the types of one machine in a table, each once, and determines why a type can't be encoded.</summary>
/// <remarks>
/// The types of calls and events come first. After <see cref="BeginState"/> follow those of the state, which may be private to the machine.
/// </remarks>
internal sealed class TypeParser(INamedTypeSymbol machine, Compilation compilation, CancellationToken cancellation)
{
    /// <summary>The reason to refuse a type for which <see cref="IsFileLocal"/> holds.</summary>
    public const string FileLocal = "is visible only in its own file; declare it 'internal' instead of 'file'";

    private readonly Dictionary<string, int> _indexes = [];
    private readonly List<TypeModel> _table = [];
    private readonly List<string> _names = [];
    private readonly HashSet<string> _identifiers = [];
    private readonly List<(string Type, string Why)> _warnings = [];
    private int _onWire;
    private bool _inState;

    /// <summary>The symbol from which the members of encoded types must be accessible.</summary>
    public ISymbol Scope => _inState ? machine : compilation.Assembly;

    public Compilation Compilation => compilation;

    /// <summary>Whether the types that are added belong only to the state.</summary>
    public bool IsInState => _inState;

    /// <summary>False after a reference type without a nullable annotation was found.</summary>
    public bool IsNullableAware { get; private set; } = true;

    /// <summary>Begins the state: types that are added from here on belong to it.</summary>
    /// <remarks>
    /// A snapshot contains comparers, and a call doesn't. So a type that contains a collection with a comparer has one entry in the table
    /// for calls and another one for the state.
    /// </remarks>
    public void BeginState()
    {
        _inState = true;
        _onWire = _table.Count;
        bool[] differs = TypeGraph.Closure(_table, static type => type?.Collection is { Comparer: not CollectionComparer.None }
            or { IsInterface: true, Refill: not (CollectionRefill.Never or CollectionRefill.IfWritable) });
        foreach (KeyValuePair<string, int> entry in _indexes.Where(entry => differs[entry.Value]).ToList())
        {
            _indexes.Remove(entry.Key);
            _identifiers.Remove(_names[entry.Value]);
        }
    }

    /// <summary>
    /// Adds a type and all types that it contains. If one of them can't be encoded, it adds a defect with the reason instead.
    /// </summary>
    public TypeUse? Use(ITypeSymbol type, Location? location, string what, DefectList defects)
    {
        cancellation.ThrowIfCancellationRequested();
        if (type.TypeKind == TypeKind.Error)
        {
            // The compiler reports unknown names itself.
            defects.Add(DefectKind.UnserializableType, Location.None, what, type.Name, "is unknown");
            return null;
        }

        if (!_inState && !IsAccessibleToClients(type))
        {
            defects.Add(DefectKind.InaccessibleType, location, what, type.ToShortName());
            return null;
        }

        TypeUse? use = Find(type, out string? reason);
        if (use is null)
            defects.Add(DefectKind.UnserializableType, location, what, type.ToShortName(), reason!);
        foreach ((string affected, string why) in _warnings)
            defects.Warn(DefectKind.LostData, location, affected, why);
        _warnings.Clear();
        return use;
    }

    /// <summary>Records what may be lost of a type that is encoded.</summary>
    public void Warn(INamedTypeSymbol type, string why) => _warnings.Add((type.ToShortName(), why));

    /// <summary>
    /// Marks a state member's collection as one that is refilled in place, or whose comparers are kept, if its type allows that.
    /// </summary>
    public bool TryRefill(TypeUse use, bool isAssignable)
    {
        TypeModel type = _table[use.Type];
        CollectionRefill refill = type.Collection?.Refill ?? CollectionRefill.Never;
        if (refill == CollectionRefill.Never || (refill is CollectionRefill.Comparers or CollectionRefill.IfWritable && !isAssignable))
            return false;
        _table[use.Type] = type with { IsRefilled = true };
        return true;
    }

    /// <summary>Whether a type is a collection with a comparer.</summary>
    public bool HasComparer(TypeUse use) => _table[use.Type].Collection is { Comparer: not CollectionComparer.None };

    /// <summary>The finished table.</summary>
    public EquatableArray<TypeModel> ToTable()
    {
        for (int i = 0; i < _onWire; i++)
            _table[i] = _table[i] with { IsOnWire = true };
        return TypeGraph.Complete(_table);
    }

    /// <summary>Adds a type as a part of another one.</summary>
    /// <param name="type">The type.</param>
    /// <param name="reason">Why it can't be encoded, if the result is null.</param>
    /// <param name="formatter">
    /// The [MessagePackFormatter] of the member that holds it; null to use that of the type, if there is one.
    /// </param>
    internal TypeUse? Find(ITypeSymbol type, out string? reason, AttributeData? formatter = null)
    {
        reason = null;
        bool isNullable = type.IsReferenceType && type.NullableAnnotation != NullableAnnotation.NotAnnotated;
        IsNullableAware &= !type.IsReferenceType || type.NullableAnnotation != NullableAnnotation.None;
        ITypeSymbol plain = type.IsReferenceType ? type.WithNullableAnnotation(NullableAnnotation.NotAnnotated) : type;
        string name = plain.ToDeclaredName();
        string key = formatter is null ? name : $"{name} by {formatter.ConstructorArguments.FirstOrDefault().Value}";
        if (!_indexes.TryGetValue(key, out int index))
        {
            // The index is reserved before the parts are parsed, so that a recursive type finds itself.
            index = _table.Count;
            _indexes.Add(key, index);
            _table.Add(null!);
            _names.Add("");
            if (Parse(plain, name, index, formatter, out reason) is not { } model)
            {
                _indexes.Remove(key);
                return null;
            }

            _table[index] = model;
            _names[index] = model.Identifier;
        }

        return new TypeUse(index, isNullable);
    }

    private TypeModel? Parse(ITypeSymbol type, string name, int index, AttributeData? formatter, out string? reason)
    {
        reason = null;
        if (IsFileLocal(type))
        {
            reason = FileLocal;
            return null;
        }

        if ((formatter ?? type.FindAttribute(KnownNames.MessagePackFormatter)) is { } custom)
            return FormatterParser.Parse(
                type, name, Unique(type.Name + (formatter is null ? "" : "ByFormatter")), custom, this, out reason);
        if (ScalarTypes.Find(type) is { } scalar)
            return scalar;
        switch (type)
        {
            case { TypeKind: TypeKind.Error }:
                reason = "is unknown";
                return null;
            case IArrayTypeSymbol { Rank: 1 } array:
                return Generic(TypeShape.Array, "ArrayOf", null, out reason, array.ElementType);
            case IArrayTypeSymbol:
                reason = "is an array of more than one dimension; use an array of arrays";
                return null;
            case INamedTypeSymbol { TypeKind: TypeKind.Enum, EnumUnderlyingType: { } underlying } enumeration:
                return new TypeModel
                {
                    Shape = TypeShape.Enum,
                    TypeName = name,
                    Identifier = Unique(enumeration.Name),
                    IsReference = false,
                    Scalar = underlying.Name,
                    HasWeakHash = ScalarTypes.HasWeakHash(underlying.Name),
                    ShortName = enumeration.Name,
                    EnumMembers = EnumMembers.Of(enumeration),
                    IsFlags = enumeration.HasAttribute("System.FlagsAttribute"),
                };
            case INamedTypeSymbol { OriginalDefinition.SpecialType: SpecialType.System_Nullable_T } nullable:
                return Generic(TypeShape.Nullable, "Nullable", null, out reason, nullable.TypeArguments[0]) is { } model
                    ? model with { ConvertsNull = NullConversion.Exists(nullable.TypeArguments[0], compilation) }
                    : null;
            case INamedTypeSymbol { IsTupleType: true } tuple:
                return Generic(
                    TypeShape.Tuple, "TupleOf", null, out reason, [.. tuple.TupleElements.Select(static element => element.Type)]);
            case INamedTypeSymbol { IsGenericType: true, Name: "Tuple", TypeKind: TypeKind.Class } tuple
                when tuple.OriginalDefinition.ToMetadataName().StartsWith("System.Tuple`", System.StringComparison.Ordinal):
                return Generic(TypeShape.Tuple, "ClassTupleOf", null, out reason, [.. tuple.TypeArguments]);
            case INamedTypeSymbol { IsGenericType: true } generic
                when generic.OriginalDefinition.ToMetadataName() == "System.Collections.Immutable.ImmutableArray`1":
                return Generic(TypeShape.ImmutableArray, "ImmutableArrayOf", null, out reason, generic.TypeArguments[0]);
            case INamedTypeSymbol { IsGenericType: true } generic when CollectionTypes.TryFind(
                generic.OriginalDefinition.ToMetadataName(), out TypeShape shape, out CollectionModel collection):
                if (_inState && CollectionTypes.HidesComparer(generic.Name))
                {
                    reason = "hides its comparer, which a snapshot would lose; use a frozen or an immutable collection";
                    return null;
                }

                collection = collection with
                {
                    Arguments = $"<{string.Join(", ", generic.TypeArguments.Select(static argument => argument.ToDeclaredName()))}>"
                };
                return Generic(shape, generic.Name + "Of", collection, out reason, [.. generic.TypeArguments]);
            case INamedTypeSymbol { TypeKind: TypeKind.Interface or TypeKind.Class } union
                when (union.TypeKind == TypeKind.Interface || union.IsAbstract) && union.HasAttribute(KnownNames.Union):
                _names[index] = Unique(union.Name);
                return UnionParser.Parse(union, name, _names[index], this, out reason);
            case INamedTypeSymbol { IsUnion: true } union:
                _names[index] = Unique(union.Name + string.Concat(union.TypeArguments.Select(static argument => argument.Name)));
                return DeclaredUnionParser.Parse(union, name, _names[index], this, out reason);
            case INamedTypeSymbol named
                when (CollectionTypes.Refusal(named.OriginalDefinition.ToMetadataName()) ?? ObjectParser.Refusal(named)) is { } refusal:
                reason = refusal;
                return null;
            case INamedTypeSymbol named:
                _names[index] = Unique(named.Name + string.Concat(named.TypeArguments.Select(static argument => argument.Name)));
                return ObjectParser.Parse(named, name, _names[index], this, out reason);
            default:
                reason = "is not a type that the generator can encode";
                return null;
        }

        TypeModel? Generic(TypeShape shape, string prefix, CollectionModel? collection, out string? refusal, params ITypeSymbol[] parts)
        {
            refusal = null;
            var uses = new List<TypeUse>();
            foreach (ITypeSymbol part in parts)
            {
                if (Find(part, out refusal) is not { } use)
                {
                    refusal = $"holds {part.ToShortName()}, which {refusal}";
                    return null;
                }

                uses.Add(use);
            }

            string separator = shape == TypeShape.Map ? "To" : "And";
            return new TypeModel
            {
                Shape = shape,
                TypeName = name,
                Identifier = Unique(prefix + string.Join(separator, uses.Select(IdentifierOf))),
                IsReference = type.IsReferenceType,
                Collection = collection,
                Arguments = uses.ToEquatableArray(),
            };
        }
    }

    private string IdentifierOf(TypeUse use) => (use.IsNullable ? "Optional" : "") + _names[use.Type];

    private string Unique(string identifier)
    {
        string candidate = identifier;
        for (int i = 2; !_identifiers.Add(candidate); i++)
            candidate = identifier + i;
        return candidate;
    }

    /// <summary>
    /// Whether a type is at least as accessible as the machine. Clients have the machine's accessibility, and use these types in their
    /// methods.
    /// </summary>
    private bool IsAccessibleToClients(ITypeSymbol type) => type switch
    {
        IArrayTypeSymbol array => IsAccessibleToClients(array.ElementType),
        INamedTypeSymbol named => Containers(named).All(IsVisible) && named.TypeArguments.All(IsAccessibleToClients),
        _ => true,
    };

    /// <summary>Whether only the file that declares a type can name it.</summary>
    public static bool IsFileLocal(ITypeSymbol type) => Containers(type as INamedTypeSymbol).Any(static named => named.IsFileLocal);

    private static IEnumerable<INamedTypeSymbol> Containers(INamedTypeSymbol? type)
    {
        for (; type is not null; type = type.ContainingType)
            yield return type;
    }

    private bool IsVisible(INamedTypeSymbol type) =>
        type.DeclaredAccessibility == Accessibility.Public
        || (machine.DeclaredAccessibility != Accessibility.Public
            && type.DeclaredAccessibility is Accessibility.Internal or Accessibility.ProtectedOrInternal or Accessibility.NotApplicable);
}
