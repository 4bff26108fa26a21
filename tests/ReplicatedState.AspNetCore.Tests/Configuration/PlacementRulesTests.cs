using System.Text;
using Microsoft.Extensions.Configuration;
using ReplicatedState.AspNetCore.Configuration;

namespace ReplicatedState.AspNetCore.Tests.Configuration;

public sealed class PlacementRulesTests
{
    private const string Json = """
        {"consensus": {"labels": {"zone": "b", "example.com/rack": 7}, "election": {"PreferredZones": ["a", "b", "c"]}}}
        """;

    [Theory]
    [InlineData("LABELS__ZONE", "A\n", 3_000_000)]
    [InlineData("LABELS", "disk=ssd, zone = c", 1_000_000)]
    [InlineData("LABELS__ZONE", "elsewhere", 0)]
    [InlineData("ELECTION__PREFERRED_ZONES", "a, c", 0)]
    [InlineData("ELECTION__PREFERRED_ZONES__0", "b", 1_000_000)]
    [InlineData("ELECTION__ENABLED", "false", 0)]
    public void The_priority_follows_the_zone_and_the_list_of_the_latest_source(string variable, string value, int priority) =>
        Assert.Equal(priority, PlacementRules.PriorityOf(Configured.Json(Json, ($"CONSENSUS_{variable}", value)).Options));

    [Fact]
    public void Labels_of_several_sources_add_up() => Assert.Equal(
        "disk=SSD,example.com/rack=7,zone=b",
        LabelReader.Show(Configured.Json(Json, ("CONSENSUS_LABELS__DISK", "SSD")).Accepted().Options));

    [Theory]
    [InlineData("ADVERTISE_CLIENT", "shop.example", "no host:port")]
    [InlineData("ADVERTISE_CLIENT", "http://shop.example:7000", "no host:port")]
    [InlineData("ADVERTISE_CLIENT", "0.0.0.0:7000", "no host:port")]
    [InlineData("ADVERTISE_CLIENT", "[::]:7000", "no host:port")]
    [InlineData("ADVERTISE_CLIENT", "a:7000,b:7000", "no host:port")]
    [InlineData("LABELS", "east", "write name=value")]
    [InlineData("LABELS", "zone=", "one line of 1 to 253")]
    [InlineData("ELECTION__PRIORITY", "1000000", "must be less than")]
    public void A_mistake_is_refused_with_its_cause(string variable, string value, string cause) =>
        Configured.Json(Json, ($"CONSENSUS_{variable}", value)).RefusedWith(cause);

    [Fact]
    public void The_example_of_the_page_is_accepted()
    {
        string yaml = Repository.Read("docs/placement.md").Split("```yaml\n")[1].Split("```")[0];
        Dictionary<string, string?> values =
            ConsensusFileSource.Of("docs.yaml", "/", optional: false).Read(Encoding.UTF8.GetBytes(yaml)).Values;
        ConsensusOptions options = Configured.From(new ConfigurationBuilder().AddInMemoryCollection(values).Build()).Accepted().Options;
        Assert.Equal(2_000_000, PlacementRules.PriorityOf(options));
    }
}
