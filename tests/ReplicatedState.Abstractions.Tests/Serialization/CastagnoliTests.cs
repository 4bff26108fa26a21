namespace ReplicatedState.Abstractions.Tests.Serialization;

public sealed class CastagnoliTests
{
    [Fact]
    public void The_checksum_of_every_length_is_that_of_the_polynomial()
    {
        const uint Polynomial = 0x82F63B78;
        byte[] bytes = new byte[2500];
        new Random(1).NextBytes(bytes);
        uint expected = uint.MaxValue;
        for (int length = 1; length <= bytes.Length; length++)
        {
            expected ^= bytes[length - 1];
            for (int bit = 0; bit < 8; bit++)
                expected = (expected >> 1) ^ ((expected & 1) * Polynomial);
            Assert.Equal(expected, Castagnoli.Continue(uint.MaxValue, bytes.AsSpan(0, length)));
        }
    }
}
