namespace ReplicatedState.Generators.Model;

/// <summary>
/// How to create objects whose constructors or setters do more than store their values. Numbers are indexes into
/// <see cref="TypeModel.Members"/>.
/// </summary>
/// <remarks>
/// State and results are restored field by field, because the machine wrote them after that code had run; but see
/// <see cref="Rebuilding"/>. Values from a caller go through the constructor and the setters, which may reject them.
/// </remarks>
internal sealed record CreationModel
{
    /// <summary>The constructor's arguments.</summary>
    public EquatableArray<int> Arguments { get; init; }

    /// <summary>The members that the object initializer sets.</summary>
    public EquatableArray<int> Initializers { get; init; }

    /// <summary>
    /// The members that are assigned afterwards. Members whose setters have code come last, because that code may read the others.
    /// </summary>
    public EquatableArray<int> Assignments { get; init; }

    /// <summary>
    /// The field behind each member, in the order of the members; one with the name "" if no field holds the member's value.
    /// </summary>
    public EquatableArray<FieldModel> Fields { get; init; }

    /// <summary>Members that only return other members in another form. Their encoded values are ignored.</summary>
    public EquatableArray<int> Computed { get; init; }

    /// <summary>Whether these are all fields of the type, so that no constructor has to run.</summary>
    public bool IsComplete { get; init; }

    /// <summary>
    /// How a restore first tries to create the object, if it would otherwise skip code that sets ignored members; else null. Only its
    /// arguments, initializers and assignments count.
    /// </summary>
    public CreationModel? Rebuilding { get; init; }

    /// <summary>Whether the same bytes were decoded to another object in commands that were logged at behaviour level 1.</summary>
    public bool DiffersAtFirstLevel { get; init; }

    /// <summary>
    /// The members in the order in which the machine's own project would encode the type, if members are left out there; otherwise empty.
    /// </summary>
    public EquatableArray<int> OwnOrder { get; init; }
}

/// <summary>A field that generated code accesses although it is private or read-only.</summary>
/// <param name="Name">Its name in metadata; "" for none.</param>
/// <param name="Type">Its type, written with the type parameters of the declaring type.</param>
/// <param name="Owner">The declaring type, written in the same way.</param>
/// <param name="Parameters">These type parameters in angle brackets, or "".</param>
/// <param name="Constraints">Their constraints, or "".</param>
/// <param name="Arguments">The type arguments for them, in angle brackets, or "".</param>
/// <param name="IsOfStruct">Whether the declaring type is a struct.</param>
internal sealed record FieldModel(
    string Name, string Type, string Owner, string Parameters, string Constraints, string Arguments, bool IsOfStruct)
{
    public static FieldModel None { get; } = new("", "", "", "", "", "", false);
}
