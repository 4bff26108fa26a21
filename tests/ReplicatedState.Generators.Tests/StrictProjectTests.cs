using ReplicatedState.Generators.Tests.Driver;

namespace ReplicatedState.Generators.Tests;

/// <summary>Projects with documentation files and warnings as errors.</summary>
public sealed class StrictProjectTests
{
    [Fact]
    public void Names_with_XML_characters_and_obsolete_members_cause_no_warnings()
    {
        const string Source = """
            using System;
            using System.Collections.Generic;
            using System.Diagnostics.CodeAnalysis;
            using ReplicatedState;

            /// <summary>How full a shelf is.</summary>
            public enum Level
            {
                /// <summary>Nobody knows.</summary>
                None = 0,

                /// <summary>Out of use.</summary>
                [Obsolete("Use None.", DiagnosticId = "SHOP002")]
                Gone = 1,
            }

            /// <summary>A shelf.</summary>
            /// <param name="Name">What it is called.</param>
            /// <param name="Level">How full it is.</param>
            public sealed record Shelf(string Name, Level Level)
            {
                /// <summary>What it was called before.</summary>
                [Obsolete("Use Name.", DiagnosticId = "SHOP003")]
                public string? OldName { get; init; }
            }

            /// <summary>Something new.</summary>
            [Experimental("SHOP004")]
            public sealed class Robot
            {
                /// <summary>Its number.</summary>
                public int Number { get; set; }
            }

            /// <summary>Food &amp; drinks.</summary>
            [ReplicatedStateMachine("food & drinks <cold>")]
            public sealed partial class Stock
            {
                [State] private readonly SortedDictionary<string, Shelf> _shelves = new(StringComparer.Ordinal);

                /// <summary>Adds a shelf.</summary>
                [Command(Name = "put & count <all>")]
                public int Put(Shelf shelf)
                {
                    _shelves[shelf.Name] = shelf;
                    return _shelves.Count;
                }

                /// <summary>Removes all.</summary>
                [Command]
                [Obsolete("Use Put.", DiagnosticId = "SHOP001")]
                public void Clear() => _shelves.Clear();

                /// <summary>Sends one.</summary>
                [Command]
                [Experimental("SHOP004")]
                public void Send(Robot robot) => _shelves.Remove($"{robot.Number}");

                /// <summary>One shelf.</summary>
                [Query(Name = "find & show")]
                public Shelf? Find(string name) => _shelves.GetValueOrDefault(name);
            }
            """;

        GeneratorRun.Documented(Source).CompilesSilently();
    }

    [Fact]
    public void An_event_can_be_a_tuple()
    {
        const string Source = """
            using ReplicatedState;

            [ReplicatedStateMachine("shop")]
            [Emits<(string, long)>(Name = "Sold"), Emits<(int, int)[]>(Name = "Moved")]
            public sealed partial class Shop
            {
                [Command] public void Sell(CommandContext context, string item, long price) => context.Emit((item, price));
            }
            """;

        GeneratorRun.Of(Source).CompilesSilently();
    }

    [Fact]
    public void Parameters_can_have_the_name_of_the_generated_envelope()
    {
        const string Source = """
            using ReplicatedState;

            public sealed record TransferCommand(string From, string To);
            public sealed record SearchQuery(string Text);

            [ReplicatedStateMachine("ledger")]
            public sealed partial class Ledger
            {
                [State] private string _last = "";
                [Command] public void Transfer(TransferCommand transferCommand, int transferCommand_) => _last = transferCommand.To + transferCommand_;
                [Query] public bool Search(SearchQuery searchQuery) => _last == searchQuery.Text;
            }
            """;

        GeneratorRun.Of(Source).CompilesSilently();
    }
}
