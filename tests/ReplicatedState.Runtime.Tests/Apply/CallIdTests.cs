using ReplicatedState.Runtime.Apply;

namespace ReplicatedState.Runtime.Tests.Apply;

public sealed class CallIdTests
{
    [Theory]
    [InlineData("91CEA1CA19F4", 0xA1CA19F4)]
    [InlineData("95CEA1CA19F4", 0xA1CA19F4)] // whether the arguments are complete is the decoder's question
    [InlineData("DC0001CEA1CA19F4", 0xA1CA19F4)]
    [InlineData("91CD19F4", 0x19F4u)]
    [InlineData("9607C0C0C0C0C0", 7u)]
    [InlineData("96CEA1CA19F4", null)] // more elements than bytes
    [InlineData("90CEA1CA19F4", null)]
    [InlineData("91CEA1CA19", null)]
    [InlineData("A5CEA1CA19F4", null)]
    [InlineData("", null)]
    public void An_id_is_read_in_every_encoding_and_only_from_an_array(string call, uint? id) =>
        Assert.Equal(id, CallTimes.IdOf(Convert.FromHexString(call)));
}
