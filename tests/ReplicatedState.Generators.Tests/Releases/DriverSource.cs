namespace ReplicatedState.Generators.Tests.Releases;

/// <summary>The source of <c>Driven&lt;T&gt;</c>, an <see cref="IDrivenMachine"/> that is compiled with the machines.</summary>
internal static class DriverSource
{
    public static string OfFirstRelease { get; } =
        With("StateMachineDefinition.Of<T>().ValidateCommand(new ReadOnlySequence<byte>(command))", origin: "");

    public static string OfThisBuild { get; } = With(
        "CurrentLeader.CheckAtFirstLevel(StateMachineDefinition.Of<T>(), command)",
        origin: ", ReplicatedState.Serialization.DecodeOrigin.FirstLevelSnapshot");

    private static string With(string admission, string origin) => $$"""
        using System; using System.Buffers; using MessagePack; using ReplicatedState; using ReplicatedState.Generators.Tests.Releases;

        public sealed class Driven<T> : IDrivenMachine where T : class, IReplicatedStateMachine<T>
        {
            public bool Admits(byte[] command) => Try(() => {{admission}}) is null;

            public Execution Execute(byte[] command) => Execute(T.Create(), command);

            public Execution? ExecuteAroundMigration(byte[] command)
            {
                (T machine, T copy) = (T.Create(), T.Create());
                Execute(machine, command);
                string? failure = Try(() =>
                {
                    var bytes = new ArrayBufferWriter<byte>();
                    var writer = new MessagePackWriter(bytes);
                    machine.WriteSnapshot(ref writer, 1{{origin}});
                    writer.Flush();
                    var reader = new MessagePackReader(bytes.WrittenMemory);
                    copy.ReadSnapshot(ref reader, 1{{origin}});
                });
                return failure is null ? Execute(copy, command) : null;
            }

            private static Execution Execute(T machine, byte[] command)
            {
                var context = new CommandContext();
                typeof(CommandContext).GetProperty("BehaviorLevel")?.SetValue(context, 1);
                var reply = new ArrayBufferWriter<byte>();
                var snapshot = new ArrayBufferWriter<byte>();
                string? failure = Try(() =>
                {
                    var reader = new MessagePackReader(command);
                    var writer = new MessagePackWriter(reply);
                    machine.Apply(ref reader, context, ref writer);
                    writer.Flush();
                });
                string? refusal = Try(() =>
                {
                    var writer = new MessagePackWriter(snapshot);
                    machine.WriteSnapshot(ref writer, 1);
                    writer.Flush();
                });
                return new(failure, reply.WrittenSpan.ToArray(), HashOf(machine), refusal is null ? snapshot.WrittenSpan.ToArray() : null);
            }

            public string Restore(byte[] snapshot)
            {
                T machine = T.Create();
                return Try(() =>
                {
                    var reader = new MessagePackReader(snapshot);
                    machine.ReadSnapshot(ref reader, 1);
                }) ?? HashOf(machine);
            }

            private static string HashOf(T machine)
            {
                string hash = "";
                return Try(() => hash = $"{machine.ComputeStateHash(1):X32}") ?? hash;
            }

            private static string? Try(Action action)
            {
                try { action(); return null; }
                catch (Exception error) { return error.GetType().Name; }
            }
        }
        """;
}
