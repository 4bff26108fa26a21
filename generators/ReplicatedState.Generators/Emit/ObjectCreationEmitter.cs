using System.Collections.Generic;
using System.Linq;
using ReplicatedState.Generators.Model;
using static ReplicatedState.Generators.Emit.GeneratedNames;

namespace ReplicatedState.Generators.Emit;

/// <summary>
/// Emits the code that creates an object whose constructor or setters have code of their own. See <see cref="CreationModel"/>.
/// </summary>
/// <param name="type">The type.</param>
/// <param name="locals">The variables that hold the members' values, in the order of the members; "" for a hole.</param>
/// <param name="presence">For each member, an expression that is true if the encoding has it; null if the encoding always has it.</param>
internal sealed class ObjectCreationEmitter(TypeModel type, IReadOnlyList<string> locals, IReadOnlyList<string?> presence)
{
    private const string Services = "global::System.Runtime.CompilerServices";
    private readonly CreationModel _creation = type.Creation!;

    /// <summary>Emits the code that creates the object from the values and returns it.</summary>
    public void Emit(CodeWriter code)
    {
        bool mayLack = StoredMembers.Any(place => presence[place] is not null);
        if (_creation.DiffersAtFirstLevel)
        {
            code.Separate();
            using (code.Open($"if ({ValueFormat}.IsOfFirstLevel(origin))"))
                EmitFirstLevel(code);
        }

        string condition = string.Concat(StoredMembers
            .Select(place => presence[place])
            .Where(static present => present is not null)
            .Distinct()
            .Select(static present => $" && {present}"));
        string ifWhole = $"if ({ValueFormat}.IsFromMachine(origin){condition})";
        if (_creation.Rebuilding is { } rebuilding)
        {
            code.Separate();
            using (code.Open(ifWhole))
                EmitRebuilding(code, rebuilding);
        }

        if (_creation.IsComplete)
        {
            code.Separate();
            using (code.Open(ifWhole))
            {
                code.Line(
                    type.IsReference
                        ? $"var whole = ({type.TypeName}){Services}.RuntimeHelpers.GetUninitializedObject(typeof({type.TypeName}));"
                        : $"{type.TypeName} whole = default;");
                EmitFields(code, "whole", isConditional: false);
                code.Line("return whole;");
            }
        }

        code.Separate();
        EmitCreation(code, "value", _creation);
        if ((!_creation.IsComplete || mayLack) && StoredMembers.Any(HasField))
        {
            using (code.Open($"if ({ValueFormat}.IsFromMachine(origin))"))
                EmitFields(code, "value", isConditional: true);
        }

        code.Separate();
        code.Line("return value;");
    }

    /// <summary>Emits the classes that access the fields: one for each class that declares some of them.</summary>
    public static void EmitAccessors(CodeWriter code, TypeModel type)
    {
        foreach (IGrouping<string, int> owner in Enumerable.Range(0, type.Members.Count)
            .Where(place => HasField(type, place))
            .GroupBy(place => type.Creation!.Fields[place].Owner))
        {
            FieldModel first = type.Creation!.Fields[owner.First()];
            code.Separate();
            using (code.Open($"private static class {Holder(type, first)}{first.Parameters}{first.Constraints}"))
            {
                foreach (int place in owner)
                {
                    FieldModel field = type.Creation.Fields[place];
                    code.Separate();
                    code.Line($"[{Services}.UnsafeAccessor({Services}.UnsafeAccessorKind.Field, Name = {Quote(field.Name)})]");
                    code.Line(
                        "internal static extern ref "
                        + $"{field.Type} {Escaped(type.Members[place].Name)}({(field.IsOfStruct ? "ref " : "")}{field.Owner} target);");
                }
            }
        }
    }

    private IEnumerable<int> StoredMembers =>
        Enumerable.Range(0, type.Members.Count)
            .Where(place => type.Members[place].Role != MemberRole.Hole && !_creation.Computed.Contains(place));

    private static bool HasField(TypeModel type, int place) =>
        type.Creation is { } creation && creation.Fields[place].Name.Length > 0 && !creation.Computed.Contains(place);

    private static string Holder(TypeModel type, FieldModel field)
    {
        string[] owners =
            [.. type.Creation!.Fields.Where(static other => other.Name.Length > 0).Select(static other => other.Owner).Distinct()];
        int number = System.Array.IndexOf(owners, field.Owner);
        // The number precedes the identifier, because "identifier + number" could be the name for another type.
        return $"Fields{(number == 0 ? "" : $"{number + 1}")}Of{type.Identifier}";
    }

    private bool HasField(int place) => HasField(type, place);

    /// <summary>
    /// Creates the object as the generator of commit b74f02a did, because the state of every replica holds what constructor and setters did
    /// then.
    /// </summary>
    private void EmitFirstLevel(CodeWriter code)
    {
        IEnumerable<int> places = Enumerable.Range(0, type.Members.Count);
        IEnumerable<int> arguments = places
            .Where(place => type.Members[place].Role == MemberRole.Constructor)
            .OrderBy(place => type.Members[place].Position);
        code.Line(
            $"{type.TypeName} logged = "
            + $"{Create(arguments, places.Where(place => type.Members[place] is { Role: MemberRole.Initializer } or { IsRequired: true }))};");
        foreach (int place in places.Where(place => type.Members[place].Role == MemberRole.Assignment))
            Conditional(code, place, $"logged.{Escaped(type.Members[place].Name)} = {locals[place]};");
        code.Line("return logged;");
    }

    /// <summary>Runs constructor and setters for the ignored members, and then gives the encoded ones their exact values.</summary>
    private void EmitRebuilding(CodeWriter code, CreationModel rebuilding)
    {
        using (code.Open("try"))
        {
            EmitCreation(code, "rebuilt", rebuilding);
            EmitFields(code, "rebuilt", isConditional: false);
            code.Line("return rebuilt;");
        }

        using (code.Open($"catch (global::System.Exception refusal) when ({ValueFormat}.IsRefusal(refusal))"))
            code.Line("// That code rejects what a command has made of the object. The encoded members are restored without it.");
    }

    private void EmitCreation(CodeWriter code, string variable, CreationModel creation)
    {
        code.Line($"{type.TypeName} {variable} = {Create(creation.Arguments, creation.Initializers)};");
        foreach (int place in creation.Assignments)
            Conditional(code, place, $"{variable}.{Escaped(type.Members[place].Name)} = {locals[place]};");
    }

    private string Create(IEnumerable<int> arguments, IEnumerable<int> initializers) =>
        $"new {type.TypeName}({string.Join(", ", arguments.Select(place => locals[place] + type.Members[place].NullForgiving))})"
        + $"{ObjectCodecEmitter.Initialize(initializers.Select(place => (Escaped(type.Members[place].Name), locals[place])))}";

    private void EmitFields(CodeWriter code, string target, bool isConditional)
    {
        foreach (int place in StoredMembers.Where(HasField))
        {
            FieldModel field = _creation.Fields[place];
            string assignment = $"{Holder(type, field)}{field.Arguments}.{Escaped(type.Members[place].Name)}("
                + $"{(field.IsOfStruct ? "ref " : "")}{target}) = {locals[place]};";
            if (isConditional)
                Conditional(code, place, assignment);
            else
                code.Line(assignment);
        }
    }

    private void Conditional(CodeWriter code, int place, string statement)
    {
        if (presence[place] is { } present)
            code.Line($"if ({present})", statement);
        else
            code.Line(statement);
    }
}
