namespace ReplicatedState.Generators.Model;

/// <summary>A use of a type: its index in <see cref="MachineModel.Types"/>, and whether the value may be null.</summary>
internal readonly record struct TypeUse(int Type, bool IsNullable);

/// <summary>One type that is encoded.</summary>
internal sealed record TypeModel
{
    public required TypeShape Shape { get; init; }

    /// <summary>The type in C#, fully qualified, without the question mark of a nullable reference type.</summary>
    public required string TypeName { get; init; }

    /// <summary>The name from which those of its codec methods are made, unique within the machine.</summary>
    public required string Identifier { get; init; }

    public required bool IsReference { get; init; }

    /// <summary>Scalars: the method that reads one. Enums: the keyword of the underlying type.</summary>
    public string Scalar { get; init; } = "";

    /// <summary>Scalars: whether MessagePack itself defines the encoding.</summary>
    public bool IsNative { get; init; }

    /// <summary>Scalars and enums: whether a caller could send many values with the same hash code.</summary>
    public bool HasWeakHash { get; init; }

    /// <summary>Collections: how one is created, filled and counted.</summary>
    public CollectionModel? Collection { get; init; }

    /// <summary>The types of elements, of key and value, or of tuple elements; the underlying type; the cases of a union.</summary>
    public EquatableArray<TypeUse> Arguments { get; init; }

    /// <summary>Objects: the members in the order of their encoding.</summary>
    public EquatableArray<MemberModel> Members { get; init; }

    /// <summary>Objects: whether the encoding is a map by member names instead of an array.</summary>
    public bool IsNamed { get; init; }

    /// <summary>Objects: whether one can be created without arguments, so that the values of its initializers can be read.</summary>
    public bool IsCreatable { get; init; }

    /// <summary>
    /// Objects: how one is created if its constructor or setters have code of their own; null if <see cref="Members"/> is sufficient.
    /// </summary>
    public CreationModel? Creation { get; init; }

    /// <summary>Unions: the number of each case in <see cref="Arguments"/>.</summary>
    public EquatableArray<int> CaseNumbers { get; init; }

    /// <summary>Unions that are declared with <c>union</c>: the name of each case, which may be of any type.</summary>
    public EquatableArray<string> CaseNames { get; init; }

    /// <summary>Whether it is declared with <c>union</c>: a struct that holds a value of one of its cases, or none by default.</summary>
    public bool IsDeclaredUnion => Shape == TypeShape.Union && !IsReference;

    /// <summary>Objects, enums and cases of unions: the name in source.</summary>
    public string ShortName { get; init; } = "";

    /// <summary>Enums: the members as declared.</summary>
    public EquatableArray<EnumMemberModel> EnumMembers { get; init; }

    /// <summary>Enums: whether members can be combined.</summary>
    public bool IsFlags { get; init; }

    /// <summary>Custom: the expression that creates the user's formatter.</summary>
    public string Formatter { get; init; } = "";

    /// <summary>Custom: the formatter's type in C#.</summary>
    public string FormatterName { get; init; } = "";

    /// <summary>Custom: whether a member names the formatter, instead of the type.</summary>
    public bool IsFormattedByMember { get; init; }

    /// <summary>Objects: whether it is a class that other classes may derive from.</summary>
    public bool IsOpen { get; init; }

    /// <summary>Whether a parameter or result uses it, so that clients encode it too.</summary>
    public bool IsOnWire { get; init; }

    /// <summary>Whether it is the type of a state member that is refilled.</summary>
    public bool IsRefilled { get; init; }

    /// <summary>Whether it can contain itself.</summary>
    public bool IsRecursive { get; init; }

    /// <summary>Whether it is recursive or contains a recursive type, so that the code that writes it counts nesting levels.</summary>
    public bool CountsDepth { get; init; }

    /// <summary>Nullables: whether the underlying type converts implicitly from null. Decoders do that below behaviour level 6.</summary>
    public bool ConvertsNull { get; init; }

    /// <summary>Whether it <see cref="ConvertsNull"/>, or contains a type that does.</summary>
    public bool HoldsConvertedNull { get; init; }

    /// <summary>Whether behaviour levels differ in how they decode a command's value of this type, or of one that it contains.</summary>
    public bool DiffersByLevel { get; init; }

    /// <summary>Whether its decoder accepts different things depending on the origin of the bytes.</summary>
    public bool DependsOnOrigin { get; init; }

    /// <summary>Unions: the name of the case at a place in <see cref="Arguments"/>.</summary>
    public string CaseName(int place, EquatableArray<TypeModel> table) =>
        IsDeclaredUnion ? CaseNames[place] : table[Arguments[place].Type].ShortName;
}

/// <summary>One member of an enum.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Value">Its number as a literal.</param>
internal sealed record EnumMemberModel(string Name, string Value);

/// <summary>The groups of types that are encoded in the same way.</summary>
internal enum TypeShape
{
    Scalar,
    String,
    Bytes,
    Enum,
    Nullable,
    Tuple,
    Array,
    ImmutableArray,
    Sequence,
    Set,
    Map,
    Heap,
    Object,
    Union,
    Custom,
}

/// <summary>One member of an object.</summary>
/// <param name="Name">Its name; "" for a number of [Key] that no member has.</param>
/// <param name="Type">Its type.</param>
/// <param name="TypeName">Its type as declared.</param>
/// <param name="Role">How a new object gets its value.</param>
/// <param name="Position">Its index among the constructor's parameters, or −1.</param>
/// <param name="DefaultValue">The expression of its constructor parameter's default, or null.</param>
/// <param name="Key">Its key if the object is encoded as a map; otherwise "".</param>
/// <param name="IsRequired">Whether the compiler requires it in the object initializer although the constructor sets it.</param>
internal sealed record MemberModel(
    string Name,
    TypeUse Type,
    string TypeName,
    MemberRole Role,
    int Position,
    string? DefaultValue,
    string Key = "",
    bool IsRequired = false)
{
    /// <summary>Whether it is an init-only member that an encoding may lack. The first release requires it.</summary>
    public bool IsOptionalInit => Role == MemberRole.Initializer && DefaultValue is not null;

    /// <summary>Whether its declaration gives it a value in every new object, so that JSON may omit it.</summary>
    public bool HasInitializer { get; init; }

    /// <summary>Whether a constructor gives this init-only member its value, so that JSON must not assume zero.</summary>
    public bool IsSetByConstructor { get; init; }

    /// <summary>Whether each replica may compute that value for a command that lacks it. Set only where JSON has no other way.</summary>
    public bool IsRepeatable { get; init; }

    /// <summary>An initializer that is no literal, as generated code can repeat it; otherwise null. Only JSON uses it.</summary>
    public string? PortableInitializer { get; init; }

    /// <summary>
    /// The suffix of its value as an argument: "!" if the member may be null and the constructor's parameter is declared as not null.
    /// </summary>
    public string NullForgiving { get; init; } = "";

    /// <summary>
    /// The initializer if it has the same meaning in any context, such as a literal or an empty collection; otherwise null. The default of
    /// a base record's parameter that isn't passed counts too.
    /// </summary>
    public string? Initializer { get; init; }
}

/// <summary>How a new object gets the value of a member.</summary>
internal enum MemberRole
{
    /// <summary>Through the constructor.</summary>
    Constructor,

    /// <summary>Through the object initializer.</summary>
    Initializer,

    /// <summary>By assignment afterwards, so that an older encoding may omit it.</summary>
    Assignment,

    /// <summary>Not at all: no member has this number.</summary>
    Hole,
}
