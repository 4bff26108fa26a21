using ReplicatedState.Generators.Tests.Driver;

namespace ReplicatedState.Generators.Tests.Restoring;

/// <summary>Constructors and setters with code have already run on a stored value. A restore must not run them again.</summary>
public sealed class ConstructorAndSetterTests
{
    [Fact]
    public void An_initializer_that_computes_from_the_parameters_does_not_run_at_a_restore()
    {
        const string Source = """
            public sealed record Stats(decimal Total, int Count) { public decimal Average { get; init; } = Total / Count; }

            [ReplicatedStateMachine("office")]
            public sealed partial class Office
            {
                [State] private Stats _stats = new(6, 2);
                [State] public List<int> Items { get; init => field = value ?? []; } = [];
                [Command] public void Close() { _stats = _stats with { Count = 0 }; Items.Add(7); }
                [Query] public string All() => $"{_stats.Average} {Items[0]}";
            }

            public static class Trial
            {
                public static string Run()
                {
                    var office = new Office();
                    office.Close();
                    return Restart.Of(office).All();
                }
            }
            """;
        Assert.Equal("3 7", Trial.Run(Source));
    }

    [Fact]
    public void A_base_class_can_be_in_another_file() => GeneratorRun.Of(
        "public class Entity { public long Id { get; set; } }",
        """
        public sealed class Order : Entity { public int Count { get; set; } }
        [ReplicatedState.ReplicatedStateMachine("m")]
        public sealed partial class M { [ReplicatedState.Command] public void Put(Order order) { } }
        """,
        "static class User { public static IMClient? Client { get; set; } }").CompilesSilently();

    [Fact]
    public void A_constructor_that_changes_its_argument_does_so_only_once()
    {
        const string Source = """
            public sealed class Account(decimal balance) { public decimal Balance { get; set; } = balance + 5; }
            public sealed class Card { public Card() { } public Card(int points) => Points = points + 100; public int Points { get; set; } }
            public sealed class Fixed(int value) { public int Value { get; } = value * 2; }

            [ReplicatedStateMachine("bank")]
            public sealed partial class Bank
            {
                [State] private readonly List<Account> _accounts = [];
                [State] private readonly List<Card> _cards = [];
                [State] private Fixed? _fixed;
                [Command] public void Open(decimal balance) { _accounts.Add(new Account(balance)); _cards.Add(new Card { Points = 1 }); _fixed = new Fixed(3); }
                [Command] public Card Keep(Card card) { _cards.Add(card); return card; }
                [Command] public Account Take(Account account) => account;
                [Query] public Fixed? Fixed() => _fixed;
                [Query] public string All() => $"{_accounts[0].Balance} {string.Join(",", _cards.Select(c => c.Points))} {_fixed!.Value}";
            }

            public static class Trial
            {
                public static string Run()
                {
                    var bank = new InMemoryBankClient();
                    bank.OpenAsync(10).AsTask().Wait();
                    int card = bank.KeepAsync(new Card { Points = 7 }).AsTask().Result.Points;
                    decimal account = bank.TakeAsync(new Account(1)).AsTask().Result.Balance;
                    Bank again = Restart.Of(Restart.Of(bank.Machine));
                    return $"{bank.Machine.All()}; {again.All()}; {card}; {account}; {bank.FixedAsync().AsTask().Result!.Value}";
                }
            }
            """;
        Assert.Equal("15 1,7 6; 15 1,7 6; 7; 6; 6", Trial.Run(Source));
    }

    [Fact]
    public void A_partial_constructor_sets_ignored_members_at_a_restore()
    {
        const string Source = """
            using ReplicatedState;

            public sealed partial class Box
            {
                public partial Box(int size);
                public partial Box(int size) { Size = size; Label = "set"; }
                public int Size { get; }
                [MessagePack.IgnoreMember] public string Label { get; }
            }

            [ReplicatedStateMachine("boxes")]
            public sealed partial class Boxes
            {
                [State] private Box _box = new(1);
                [Command] public string Grow() => (_box = new(_box.Size + 1)).Label;
                [Query] public string Label() => _box.Label;
            }

            public static class Trial
            {
                public static string Run() => Restart.Of(new InMemoryBoxesClient().Machine).Label();
            }
            """;
        Assert.Equal("set", Trial.Run(Source));
    }

    [Fact]
    public void A_constructor_gets_its_default_of_null_for_a_last_member_that_JSON_omits()
    {
        const string Source = """
            using ReplicatedState;

            public sealed class Basket(int id, int[]? items = null)
            {
                public int Id { get; } = id;
                public int[] Items { get; } = items ?? [7];
            }

            [ReplicatedStateMachine("baskets")]
            public sealed partial class Baskets
            {
                [State] private int _sum;
                [Command] public void Add(Basket basket) => _sum += basket.Id + basket.Items[0];
                [Query] public int Sum() => _sum;
            }

            public static class Trial
            {
                public static string Run()
                {
                    var request = RequestBuffer.Rent();
                    StateMachineDefinition.Of<Baskets>().Json.Command("Add")
                        .Write(System.Text.Json.JsonDocument.Parse("{\"basket\":{\"id\":1}}").RootElement, request);
                    var machine = new Baskets();
                    var reader = new MessagePack.MessagePackReader(request.Written);
                    var writer = new MessagePack.MessagePackWriter(RequestBuffer.Rent());
                    ((IStateMachine)machine).Apply(ref reader, null!, ref writer);
                    return $"{machine.Sum()}";
                }
            }
            """;
        Assert.Equal("8", Trial.Run(Source));
    }

    [Fact]
    public void A_setter_that_reads_another_member_finds_it_already_restored()
    {
        const string Source = """
            public sealed class Tank { public int Level { get; set => field = Math.Min(value, Capacity); } public int Capacity { get; set; } }

            [ReplicatedStateMachine("tanks")]
            public sealed partial class Tanks
            {
                [State] private readonly List<Tank> _tanks = [];
                [State] private int Level { get; set => field = Math.Min(value, Limit); }
                [State] private int Limit { get; set; }
                [Command] public Tank Add(Tank tank) { _tanks.Add(tank); return tank; }
                [Command] public void Fill() { _tanks.Add(new Tank { Capacity = 10, Level = 7 }); Limit = 10; Level = 5; }
                [Query] public string All() => $"{string.Join(",", _tanks.Select(t => t.Level))} {Level}";
            }

            public static class Trial
            {
                public static string Run()
                {
                    var tanks = new InMemoryTanksClient();
                    int back = tanks.AddAsync(new Tank { Capacity = 10, Level = 7 }).AsTask().Result.Level;
                    tanks.FillAsync().AsTask().Wait();
                    return $"{back}; {tanks.Machine.All()}; {Restart.Of(tanks.Machine).All()}";
                }
            }
            """;
        Assert.Equal("7; 7,7 5; 7,7 5", Trial.Run(Source));
    }

    [Fact]
    public void A_setter_that_checks_against_another_member_accepts_a_valid_argument_also_in_a_timer()
    {
        const string Source = """
            public sealed class Tank { public int Level { get; set => field = value <= Capacity ? value : throw new ArgumentException(); } public int Capacity { get; set; } }

            [ReplicatedStateMachine("tanks")]
            public sealed partial class Tanks
            {
                [State] private int _sum;
                [Command] public int Add(Tank tank) => _sum += tank.Level;
                [Command] public void Later(Tank tank, CommandContext context) => context.Schedule(TimeSpan.Zero, TanksCommands.Add(tank));
                [Command] public void Spoil(CommandContext context) => context.Schedule(TimeSpan.Zero, TanksCommands.Add(null!));
            }

            public static class Trial
            {
                public static string Run()
                {
                    var tanks = new InMemoryTanksClient();
                    var tank = new Tank { Capacity = 10, Level = 7 };
                    tanks.LaterAsync(tank).AsTask().Wait();
                    string refused = "";
                    try { tanks.SpoilAsync().AsTask().GetAwaiter().GetResult(); }
                    catch (CommandFailedException failure) { refused = failure.ExceptionType; }
                    return $"{tanks.AddAsync(tank).AsTask().Result}; {refused}";
                }
            }
            """;
        Assert.Equal("14; System.ArgumentException", Trial.Run(Source));
    }

    [Fact]
    public void A_value_that_the_constructor_would_refuse_is_restored_from_a_snapshot()
    {
        const string Source = """
            public sealed class Account { public Account(int balance) { ArgumentOutOfRangeException.ThrowIfNegative(balance); Balance = balance; } public int Balance { get; private set; } public void Charge(int fee) => Balance -= fee; }

            [ReplicatedStateMachine("accounts")]
            public sealed partial class Accounts
            {
                [State] private readonly List<Account> _all = [];
                [Command] public void Open() { var account = new Account(1); account.Charge(2); _all.Add(account); }
                [Command] public void Keep(Account account) => _all.Add(account);
                [Query] public Account First() => _all[0];
                [Query] public string All() => string.Join(",", _all.Select(a => a.Balance));
            }

            public static class Trial
            {
                public static string Run()
                {
                    var accounts = new InMemoryAccountsClient();
                    accounts.OpenAsync().AsTask().Wait();
                    Account first = accounts.FirstAsync().AsTask().Result;
                    string refused = "";
                    try { accounts.KeepAsync(first).AsTask().GetAwaiter().GetResult(); }
                    catch (InvalidCommandException) { refused = "refused"; }
                    return $"{first.Balance}; {Restart.Of(accounts.Machine).All()}; {refused}";
                }
            }
            """;
        Assert.Equal("-1; -1; refused", Trial.Run(Source));
    }

    [Fact]
    public void Inherited_generic_and_value_types_are_restored()
    {
        const string Source = """
            public class Named<T>(T id) where T : notnull { public T Id { get; } = id; public string Name { get; set => field = value + "!"; } = "x"; }
            public sealed class Item(int id, int count) : Named<int>(id) { public int Count { get; private set; } = count + 1; }
            public readonly struct Span(int from, int to) { public int From { get; } = Math.Min(from, to); public int To { get; } = Math.Max(from, to) + 1; }
            public sealed class Box<T> { public Box(T value) { Made++; Value = value; } public T Value { get; } public static int Made { get; private set; } }

            [ReplicatedStateMachine("items")]
            public sealed partial class Items
            {
                [State] private readonly List<Item> _items = [];
                [State] private Span _span;
                [State] private Box<string>? _box;
                [State] private Box<int>? _number;
                [Command] public void Fill() { _items.Add(new Item(1, 2) { Name = "a" }); _span = new Span(5, 3); _box = new("b"); _number = new(4); }
                [Query] public string All() => $"{_items[0].Id} {_items[0].Name} {_items[0].Count} {_span.From}-{_span.To} {_box!.Value} {_number!.Value}";
            }

            public static class Trial
            {
                public static string Run()
                {
                    var items = new InMemoryItemsClient();
                    items.FillAsync().AsTask().Wait();
                    return $"{items.Machine.All()}; {Restart.Of(Restart.Of(items.Machine)).All()}; {Box<int>.Made}";
                }
            }
            """;
        Assert.Equal("1 a! 3 3-6 b 4; 1 a! 3 3-6 b 4; 1", Trial.Run(Source));
    }

    [Fact]
    public void Entries_of_behaviour_level_1_are_replayed_unchanged()
    {
        const string Source = """
            using ReplicatedState.Serialization;
            public sealed class Account { public Account() { } public Account(decimal balance) => Balance = balance + 5; public decimal Balance { get; set; } }

            [ReplicatedStateMachine("bank")]
            public sealed partial class Bank
            {
                [State] private readonly List<Account> _accounts = [];
                [Command] public void Put(Account account) => _accounts.Add(account);
                [Query] public string All() => string.Join(",", _accounts.Select(a => a.Balance));
            }

            public static class Trial
            {
                public static string Run()
                {
                    var bank = new Bank();
                    var call = new System.Buffers.ArrayBufferWriter<byte>(); var writer = new MessagePack.MessagePackWriter(call);
                    BankWire.PutCommand.Write(ref writer, new Account { Balance = 10 }); writer.Flush();
                    var reader = new MessagePack.MessagePackReader(call.WrittenMemory); var reply = new MessagePack.MessagePackWriter(new System.Buffers.ArrayBufferWriter<byte>());
                    var context = new CommandContext(); typeof(CommandContext).GetProperty("BehaviorLevel")!.SetValue(context, 1);
                    ((IStateMachine)bank).Apply(ref reader, context, ref reply);
                    return $"{bank.All()}; {Migrated(bank, DecodeOrigin.FirstLevelSnapshot)}; {Migrated(bank, DecodeOrigin.Snapshot)}";
                }

                private static string Migrated(Bank bank, DecodeOrigin origin)
                {
                    var bytes = new System.Buffers.ArrayBufferWriter<byte>(); var writer = new MessagePack.MessagePackWriter(bytes);
                    ((IStateMachine)bank).WriteSnapshot(ref writer, 1); writer.Flush();
                    var copy = new Bank(); var reader = new MessagePack.MessagePackReader(bytes.WrittenMemory);
                    ((IStateMachine)copy).ReadSnapshot(ref reader, 1, origin);
                    return copy.All();
                }
            }
            """;
        Assert.Equal("15; 20; 15", Trial.Run(Source));
    }

    [Fact]
    public void A_setter_that_changes_another_member_does_not_change_a_decoded_argument()
    {
        const string Source = """
            public sealed class Booking { public bool Confirmed { get; set; } public string Room { get; set { field = value; Confirmed = false; } } = ""; public int Nights { get; set; } }

            [ReplicatedStateMachine("hotel")]
            public sealed partial class Hotel
            {
                [State] private Booking? _last;
                [Command] public Booking Keep(Booking booking) => _last = booking;
            }

            public static class Trial
            {
                public static string Run()
                {
                    var hotel = new InMemoryHotelClient();
                    Booking kept = hotel.KeepAsync(new Booking { Room = "12", Confirmed = true, Nights = 2 }).AsTask().Result;
                    return $"{kept.Room} {kept.Confirmed} {kept.Nights}";
                }
            }
            """;
        Assert.Equal("12 True 2", Trial.Run(Source));
    }

    [Fact]
    public void An_ignored_member_that_a_setter_assigns_is_restored()
    {
        const string Source = """
            using MessagePack;
            public record Doc { public required string Text { get; init { field = value; Words = value.Split(' '); } } [IgnoreMember] public string[]? Words { get; private init; } }
            public sealed class Note { public string Text { get; set { field = value; Measure(); } } = ""; [IgnoreMember] public int Length { get; private set; } private void Measure() => Length = Text.Length; }

            [ReplicatedStateMachine("docs")]
            public sealed partial class Docs
            {
                [State] private Doc? _doc;
                [State] private Note? _note;
                [Command] public void Set(Doc doc, Note note) { _doc = doc; _note = note; }
                [Query] public Doc? Get() => _doc;
                [Query] public string All() => $"{_doc!.Words!.Length} {_note!.Length}";
            }

            public static class Trial
            {
                public static string Run()
                {
                    var docs = new InMemoryDocsClient();
                    docs.SetAsync(new Doc { Text = "a b c" }, new Note { Text = "four" }).AsTask().Wait();
                    return $"{docs.Machine.All()}; {Restart.Of(Restart.Of(docs.Machine)).All()}; {docs.GetAsync().AsTask().Result!.Words!.Length}";
                }
            }
            """;
        Assert.Equal("3 4; 3 4; 3", Trial.Run(Source));
    }

    [Fact]
    public void An_ignored_member_with_an_initializer_gets_its_value_from_the_constructor_of_a_derived_class()
    {
        const string Source = """
            public abstract class Item { [MessagePack.IgnoreMember] public int Volume { get; protected set; } = 0; }
            public sealed class Cube : Item { public Cube(int side) { Side = side; Volume = side * side; } public int Side { get; } }

            [ReplicatedStateMachine("cubes")]
            public sealed partial class Cubes { [State] private Cube _cube = new(3); [Command] public int Volume() => _cube.Volume; }

            public static class Trial { public static string Run() => $"{Restart.Of(new Cubes()).Volume()}"; }
            """;
        Assert.Equal("9", Trial.Run(Source));
    }

    [Fact]
    public void Overriding_properties_and_non_null_parameters_are_restored()
    {
        const string Source = """
            public abstract class Shape { public virtual string Name { get; set; } = "shape"; public int Size { get; set; } }
            public sealed class Circle : Shape { public override string Name { get; set; } = "circle"; public Circle(string id) => Id = id; public string? Id { get; } }

            [ReplicatedStateMachine("shapes")]
            public sealed partial class Shapes { [State] private Circle? _circle; [Command] public Circle Put(Circle circle) => _circle = circle; [Query] public string Show() => $"{_circle!.Name} {_circle.Size} {_circle.Id}"; }

            public static class Trial
            {
                public static string Run()
                {
                    var shapes = new InMemoryShapesClient();
                    shapes.PutAsync(new Circle("a") { Name = "ring", Size = 2 }).AsTask().Wait();
                    return Restart.Of(shapes.Machine).Show();
                }
            }
            """;
        Assert.Equal("ring 2 a", Trial.Run(Source));
    }

    [Fact]
    public void A_class_with_private_setters_is_restored_completely()
    {
        const string Source = """
            public sealed record Payment(decimal Amount);
            public sealed class Account(string owner, decimal balance, List<Payment> payments)
            {
                public string Owner { get; } = owner;
                public decimal Balance { get; private set; } = balance;
                public List<Payment> Payments { get; } = payments;
                public void Pay(Payment payment) { Payments.Add(payment); Balance -= payment.Amount; }
            }

            [ReplicatedStateMachine("bank")]
            public sealed partial class Bank
            {
                [State] private readonly SortedDictionary<string, Account> _accounts = new(StringComparer.Ordinal);
                [Command] public Account Pay(string owner, Payment payment) { if (!_accounts.TryGetValue(owner, out var account)) _accounts.Add(owner, account = new(owner, 10, [])); account.Pay(payment); return account; }
                [Query] public string Show(string owner) => $"{_accounts[owner].Balance} {_accounts[owner].Payments.Count}";
            }

            public static class Trial
            {
                public static string Run()
                {
                    var bank = new InMemoryBankClient();
                    bank.PayAsync("ada", new Payment(3)).AsTask().Wait();
                    Account seen = bank.PayAsync("ada", new Payment(4)).AsTask().Result;
                    return $"{Restart.Of(bank.Machine).Show("ada")}; {seen.Balance} {seen.Payments.Count}";
                }
            }
            """;
        Assert.Equal("3 2; 3 2", Trial.Run(Source));
    }
}
