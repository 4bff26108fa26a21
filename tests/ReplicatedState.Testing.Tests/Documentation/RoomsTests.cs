using ReplicatedState.Testing.Tests.Documentation.First;

namespace ReplicatedState.Testing.Tests.Documentation;

/// <summary>The upgrade that docs/upgrades.md shows, on simulated clusters.</summary>
public sealed class RoomsTests
{
    [Fact]
    public Task No_reservation_is_lost_by_the_upgrade() => SimulatedCluster.Of<First.Rooms>()
        .UpgradeTo<Second.Rooms>()
        .Faults(Faults.All)
        .Clients(2, async (IRoomsClient rooms, SimulatedCall call) =>
        {
            string room = $"{call.Client} {call.Number}";
            await rooms.ReserveAsync(room, "ada");
            Assert.Equal("ada", (await rooms.FindAsync(room))?.Guest);
        })
        .RunAsync(SimulatedCluster.Seeds(first: 1, count: 3));
}
