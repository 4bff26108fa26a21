using ReplicatedState.Generators.Tests.Matrix;
using ReplicatedState.Generators.Tests.RandomMachines;

namespace ReplicatedState.Generators.Tests.Releases;

/// <summary>A machine for one type. Command 1 keeps and returns its argument; command 2 does so with a value that it makes.</summary>
/// <param name="Name">The last part of its namespace.</param>
/// <param name="Type">The type, in C#.</param>
/// <param name="Make">An expression of that type, which may use a <see cref="Draw"/> named <c>d</c>.</param>
/// <param name="Declarations">Types that only it needs.</param>
internal sealed record Subject(string Name, string Type, string Make, string Declarations = "")
{
    public const string Usings = TypeCase.Usings + "using ReplicatedState.Generators.Tests.RandomMachines;\n";

    /// <summary>What a report shows of the type.</summary>
    public string Shown { get; init; } = Type;

    /// <summary>Further members of the machine.</summary>
    public string Members { get; init; } = "";

    /// <summary>
    /// Whether a command changes the comparer of a member. The first release loses that change in a snapshot, and can't read how this
    /// build writes it.
    /// </summary>
    public bool ChangesComparer { get; init; }

    public string Source => Usings + $$"""
        namespace Types.Of{{Name}};

        {{Declarations}}

        [ReplicatedStateMachine("subject")]
        public sealed partial class Machine
        {
            [State(1)] public List<{{Type}}> Values { get; private set; } = [];
            {{Members}}

            [Command(Id = 1)]
            public {{Type}} Put({{Type}} value)
            {
                Values.Add(value);
                return value;
            }

            [Command(Id = 2)]
            public {{Type}} Make(int seed) => Put(Made(new Draw(seed)));

            private {{Type}} Made(Draw d) => {{Make}};
        }
        """;

    public static byte[] Put(byte[] value) => [0x92, 1, .. value];

    public static byte[] MakeFrom(sbyte seed) => [0x92, 2, 0xD0, (byte)seed];
}
