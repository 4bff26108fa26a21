using ReplicatedState.Generators.Model;
using static ReplicatedState.Generators.Emit.GeneratedNames;

namespace ReplicatedState.Generators.Emit;

/// <summary>
/// Emits the snapshot code for a collection that a command assigned in place of the initializer's. It writes or rejects the comparer, and
/// checks the type if the member is declared as an interface.
/// </summary>
internal static class ReplacedCollectionEmitter
{
    /// <summary>Whether the emitted code compares the member with that of a new machine.</summary>
    public static bool NeedsNewMachine(StateMemberModel member, CodecCalls codecs) =>
        MayBeShared(member, codecs) || member.HasInitializer && (ChecksType(member, codecs) || MayChangeComparer(member, codecs));

    /// <summary>Whether <see cref="EmitWrite"/> emits code, which needs the origin.</summary>
    public static bool IsChecked(StateMemberModel member, CodecCalls codecs) =>
        ChecksType(member, codecs) || MayChangeComparer(member, codecs);

    /// <summary>Emits the code that precedes the writing of the member's value. A migration at behaviour level 1 skips it.</summary>
    public static void EmitWrite(CodeWriter code, StateMemberModel member, CodecCalls codecs)
    {
        if (!IsChecked(member, codecs))
            return;
        using CodeWriter.Block condition = code.Open($"if (!{ValueFormat}.IsOfFirstLevel(origin))");
        TypeModel type = codecs[member.Type];
        string value = $"this.{Escaped(member.Member)}";
        string first = member.HasInitializer ? $"SnapshotCodecs.New.{Escaped(member.Member)}" : "null";
        if (ChecksType(member, codecs))
        {
            code.Line(CollectionCodecEmitter.IsListBehindInterface(type)
                ? $"{MemberFormat}.RequireKept({Quote(member.Name)}, {value}, {first}, isReadOnly: "
                    + $"{(type.Collection!.Refill == CollectionRefill.IfWritable ? "true" : "false")});"
                : $"{MemberFormat}.RequireType({Quote(member.Name)}, {value}, {first}, "
                    + $"typeof({type.Collection!.Concrete}{type.Collection.Arguments}));");
        }

        if (MayChangeComparer(member, codecs) && CollectionCodecEmitter.ComparesValues(type))
            code.Line($"{MemberFormat}.RequireValueComparer({Quote(member.Name)}, {value}?.ValueComparer, {first}?.ValueComparer);");
        if (MayChangeComparer(member, codecs))
            code.Line(
                $"{MemberFormat}.WriteChange(ref writer, {Quote(member.Name)}, {ComparerOf(type, value)}, {ComparerOf(type, first)}, "
                + $"isMap: {(type.Shape == TypeShape.Map ? "true" : "false")});");
    }

    /// <summary>
    /// Whether the member's initial collection may be one that all machines of the process share, and would all clear and refill.
    /// </summary>
    public static bool MayBeShared(StateMemberModel member, CodecCalls codecs) =>
        member.SharedField.Length > 0
        && codecs[member.Type] is { IsRefilled: true, Collection.Refill: CollectionRefill.InPlace or CollectionRefill.IfWritable };

    /// <summary>
    /// Emits code that gives a machine a collection of its own if its initial one is shared by all machines of the process. Refilling the
    /// shared one would change the state of the others.
    /// </summary>
    public static void EmitUnshared(CodeWriter code, StateMemberModel member, CodecCalls codecs)
    {
        if (!MayBeShared(member, codecs))
            return;
        TypeModel type = codecs[member.Type];
        string value = $"this.{Escaped(member.Member)}";
        string comparer = type.Collection!.Comparer == CollectionComparer.None ? "" : ComparerOf(type, value);
        string own = $"{type.Collection.Create}{type.Collection.Arguments}({comparer})";

        // Only with an initializer has the writer checked that the value is of this type.
        if (type.Collection.IsInterface && member.HasInitializer)
            own = $"({MemberFormat}.EmptyLike({value}) as {type.TypeName}) ?? {own}";
        code.Line(
            $"if ({value} is not null && ReferenceEquals({value}, SnapshotCodecs.New.{Escaped(member.Member)}))",
            $"SnapshotCodecs.BorrowedBy{member.Member}(this) = {own};");
    }

    private static bool ChecksType(StateMemberModel member, CodecCalls codecs) =>
        member.Restore != StateRestore.Refill
        && codecs[member.Type] is { IsRefilled: true, Collection.IsInterface: true } type
        && (member.HasInitializer || CollectionCodecEmitter.IsListBehindInterface(type));

    /// <summary>Whether the snapshot may hold a comparer that isn't the initializer's.</summary>
    private static bool MayChangeComparer(StateMemberModel member, CodecCalls codecs) =>
        member is { Restore: StateRestore.RefillOrAssign, HasInitializer: true }
        && codecs[member.Type].Collection is { Comparer: not CollectionComparer.None };

    private static string ComparerOf(TypeModel type, string value) =>
        type.Collection!.IsInterface
            ? $"({value} as {type.Collection.Concrete}{type.Collection.Arguments})?.{type.Collection.ComparerProperty}"
            : $"{value}?.{type.Collection.ComparerProperty}";
}
