using ReplicatedState.AspNetCore.Configuration;
using ReplicatedState.Runtime.Options;

namespace ReplicatedState.AspNetCore.Tests.Configuration;

public sealed class KeyEffectTests
{
    public static TheoryData<string> Keys => [.. ConsensusKeys.All.Select(static key => key.Path)];

    [Fact]
    public void Every_key_has_one_effect() =>
        Assert.Equal(ConsensusKeys.All.Select(static key => key.Path).Order(), KeyEffects.All.Select(static effect => effect.Key).Order());

    [Theory]
    [MemberData(nameof(Keys))]
    public void A_changed_value_changes_what_the_key_says(string key)
    {
        KeyEffect effect = KeyEffects.All.Single(effect => effect.Key == key);
        (string, string)[] changed = [.. effect.With, (effect.Key, effect.Value)];
        if (effect.Of is not { } read)
        {
            string message = Assert.Throws<InvalidConfigurationException>(() => new ConfiguredParts(changed)).Message;
            Assert.Contains((string)effect.Expected, message, StringComparison.Ordinal);
            return;
        }

        using var before = new ConfiguredParts(effect.With);
        using var after = new ConfiguredParts(changed);
        Assert.NotEqual(effect.Expected, read(before));
        Assert.Equal(effect.Expected, read(after));

        // What a running node takes over is what the key promises: all of it for a live key, nothing for another.
        if (effect.IsLiveInHost)
        {
            before.Live.Replace(after.Configuration.Options);
            Assert.Equal(effect.Expected, read(before));
        }

        NodeOptions running = before.Node;
        NodeOptions adjusted = running.Adjust(after.Node);
        Assert.Equal(
            ConsensusKeys.All.Single(known => known.Path == key).IsLive,
            effect.IsLiveInHost || adjusted != running);
    }
}
