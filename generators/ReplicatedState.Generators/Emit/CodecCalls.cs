using System.Linq;
using ReplicatedState.Generators.Model;
using static ReplicatedState.Generators.Emit.GeneratedNames;

namespace ReplicatedState.Generators.Emit;

/// <summary>
/// Makes the code that writes, reads and hashes a value of a type: inline for scalars, a call of a codec method for other types.
/// </summary>
internal sealed class CodecCalls(MachineModel machine, string within = "", bool countsDepth = false)
{
    private const string Hashing = "StateHashing";

    public TypeModel this[TypeUse use] => machine.Types[use.Type];

    /// <summary>The same for code inside an emitted class, which calls that class's own methods without qualification.</summary>
    public CodecCalls Within(string emittedClass) => new(machine, emittedClass);

    /// <summary>
    /// The same for code inside the method that writes a type. If that method counts nesting levels, it passes its depth on.
    /// </summary>
    public CodecCalls Writing(TypeModel type) => new(machine, within, type.CountsDepth);

    /// <summary>Whether the code that reads such a value needs the origin of the bytes.</summary>
    public bool NeedsOrigin(TypeUse use) => this[use].DependsOnOrigin || (this[use].IsReference && !use.IsNullable);

    /// <summary>Whether a command's arguments are decoded differently at some behaviour levels.</summary>
    public bool NeedsLevel(CallModel call) =>
        call.IsCommand() && call.Parameters.Any(parameter => parameter.Type is { } use && this[use].DiffersByLevel);

    /// <summary>Whether a command has arguments that can be checked without a copy.</summary>
    public bool HasCheck(CallModel call) =>
        call.IsCommand() && call.Parameters.Any(parameter => parameter.Type is { } use && Check(use) is not null);

    /// <summary>
    /// An expression that checks an argument without copying it. Null for other types than text and bytes: their constructors and comparers
    /// may reject values, so they must see them.
    /// </summary>
    public string? Check(TypeUse use) => this[use].Shape is TypeShape.String or TypeShape.Bytes
        ? Required(use, $"{ScalarFormat}.Check{this[use].Shape}(ref reader)", "origin")
        : null;

    /// <summary>The type of a local variable that holds such a value.</summary>
    public string TypeName(TypeUse use) => this[use].TypeName + (use.IsNullable ? "?" : "");

    /// <summary>A statement that writes <paramref name="value"/> with the MessagePackWriter of the given name.</summary>
    /// <param name="use">The type.</param>
    /// <param name="value">An expression for the value.</param>
    /// <param name="writer">The writer.</param>
    /// <param name="isMember">Whether it is a state member whose comparer doesn't come from the snapshot.</param>
    public string Write(TypeUse use, string value, string writer = "writer", bool isMember = false)
    {
        TypeModel type = this[use];
        return type.Shape switch
        {
            TypeShape.Scalar when type.IsNative => $"{writer}.Write({value});",
            TypeShape.Scalar or TypeShape.String => $"{ScalarFormat}.Write(ref {writer}, {value});",
            TypeShape.Bytes => $"{writer}.Write({value});",
            TypeShape.Enum => $"{writer}.Write((global::System.{type.Scalar}){value});",
            _ =>
                $"{CodecClassOf(type)}Write{type.Identifier}(ref {writer}, {value}{(countsDepth && type.CountsDepth ? ", depth" : "")}"
                + $"{(isMember && ComparesInState(type) ? ", isMember: true" : "")});",
        };
    }

    /// <summary>
    /// An expression that reads a value. If the type isn't nullable, nil from a caller is rejected; state and results are read as the
    /// machine wrote them.
    /// </summary>
    /// <param name="use">The type.</param>
    /// <param name="origin">An expression for the origin of the bytes.</param>
    /// <param name="into">An expression for the collection to refill, or null to create a new one.</param>
    /// <param name="reader">The reader.</param>
    public string Read(TypeUse use, string origin, string? into = null, string reader = "reader")
    {
        TypeModel type = this[use];
        string read = type.Shape switch
        {
            TypeShape.Scalar when type.IsNative => $"{reader}.{type.Scalar}()",
            TypeShape.Scalar => $"{ScalarFormat}.{type.Scalar}(ref {reader})",
            TypeShape.String => $"{ScalarFormat}.ReadString(ref {reader})",
            TypeShape.Bytes => $"{ScalarFormat}.ReadBytes(ref {reader})",
            TypeShape.Enum => $"({type.TypeName}){reader}.Read{type.Scalar}()",
            _ =>
                $"{CodecClassOf(type)}Read{type.Identifier}(ref "
                + $"{reader}{(type.DependsOnOrigin ? ", " + origin : "")}{(into is null ? "" : ", " + into)})",
        };
        return Required(use, read, origin);
    }

    /// <summary>A statement that adds a value to the hasher.</summary>
    public string Hash(TypeUse use, string value)
    {
        TypeModel type = this[use];
        return type.Shape switch
        {
            TypeShape.Scalar or TypeShape.String or TypeShape.Bytes => $"hasher.Add({value});",
            TypeShape.Enum => $"hasher.Add((global::System.{type.Scalar}){value});",
            _ => $"{Qualifier(Hashing)}Add{type.Identifier}(hasher, {value});",
        };
    }

    /// <summary>Whether the method that writes a refilled collection of this type has the parameter <c>isMember</c>.</summary>
    public static bool ComparesInState(TypeModel type) =>
        type is { IsOnWire: false, IsRefilled: true, Collection: { Comparer: not CollectionComparer.None } or { IsInterface: true } };

    /// <summary>
    /// The class that holds a type's codec: the one beside the envelopes for types that clients use, a private one in the machine for types
    /// that only the state uses.
    /// </summary>
    public string CodecClassOf(TypeModel type) => Qualifier(type.IsOnWire ? machine.Codecs() : "SnapshotCodecs");

    private string Required(TypeUse use, string read, string origin) =>
        this[use].IsReference && !use.IsNullable ? $"{ValueFormat}.Required({read}, {origin})" : read;

    private string Qualifier(string home) => home == within ? "" : home + ".";
}
