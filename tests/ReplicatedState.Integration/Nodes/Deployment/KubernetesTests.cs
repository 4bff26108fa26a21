using System.Collections.Concurrent;
using System.Globalization;
using ReplicatedState.Integration.Packages;

namespace ReplicatedState.Integration.Nodes.Deployment;

/// <summary>The template's image, in containers that get what its manifest gives.</summary>
[Collection(nameof(PackedFeed))]
public sealed class KubernetesTests(PackedFeed feed, Images images)
{
    private readonly ConcurrentBag<int> _replies = [];

    [Fact]
    [Trait("Category", "Long")]
    public async Task Pods_form_a_cluster_and_lose_no_call_in_a_rolling_restart_a_change_of_volume_or_scaling()
    {
        Image image = await images.OfTemplateAsync(feed);
        var manifest = Manifest.Of(await images.SourceAsync(feed));
        await using var host = new ContainerHost();
        var pods = new Pods(manifest, image, host);

        await FormAsync(pods);
        await pods[0].RsctlAsync("leader", "transfer", "shop-2");
        for (int ordinal = 2; ordinal >= 0; ordinal--)
            await RestartUnderLoadAsync(pods, ordinal);
        await ReplaceVolumeAsync(pods);
        await ScaleAsync(pods, manifest);

        Assert.Equal(Enumerable.Range(1, _replies.Count), _replies.Order());
        Assert.Equal(_replies.Count, (int)await pods[1].GetAsync("/counters/visits"));
    }

    private static async Task FormAsync(Pods pods)
    {
        await pods.StartAsync(0);
        Assert.True(await pods.IsLiveAsync(0));
        Assert.False(await pods.IsReadyAsync(0));
        await pods.StartAsync(1);
        await pods.StartAsync(2);
        await pods.ReadyAsync(0, 1, 2);
        Assert.Equal(
            Enumerable.Range(0, 3).Select(ordinal => $"http://{pods.DnsName(ordinal)}:8080"),
            (await pods[0].GetAsync("/consensus/status"))["cluster"]!["nodes"].Each("http_address").Order());
    }

    private async Task RestartUnderLoadAsync(Pods pods, int ordinal)
    {
        Container[] others = [pods[(ordinal + 1) % 3], pods[(ordinal + 2) % 3]];
        Task restart = RestartAsync(pods, ordinal);
        await Task.WhenAll([restart, .. others.Select(other => CallUntilAsync(other, restart))]);
    }

    private async Task RestartAsync(Pods pods, int ordinal)
    {
        Container old = pods[ordinal];
        // Proxies learn late that a pod is leaving, so it still gets calls.
        Task preStop = pods.PreStopAsync(ordinal);
        await Task.WhenAll(preStop, CallUntilAsync(old, preStop));
        await old.UntilAsync("the drain", async () =>
            !await pods.IsReadyAsync(ordinal) && !(await old.GetAsync("/consensus/status"))["groups"].Each("role").Contains("leader"));
        Assert.True(await pods.IsLiveAsync(ordinal));
        await old.StopAsync();

        await pods.StartAsync(ordinal);
        await pods.ReadyAsync(ordinal);
        await CallAsync(pods[ordinal]);
    }

    private async Task ReplaceVolumeAsync(Pods pods)
    {
        await pods[1].StopAsync();
        pods.DeleteClaim(1);
        await pods.StartAsync(1);
        await pods[1].Process.SaysAsync("WipedNode");
        Assert.True(await pods.IsLiveAsync(1));
        Assert.False(await pods.IsReadyAsync(1));
        await pods[0].RsctlAsync("member", "replace", "shop-1");
        await pods.ReadyAsync(1);
        await CallAsync(pods[1]);
    }

    private async Task ScaleAsync(Pods pods, Manifest manifest)
    {
        string address = $"{pods.DnsName(3)}:7000";
        manifest.Node.Env.Single(static variable => variable.Name == "CONSENSUS_PEERS").Value += $", shop-3={address}";
        await pods.StartAsync(3);
        await pods[0].RsctlAsync("member", "add", "shop-3", address);
        await pods.ReadyAsync(3);
        await CallAsync(pods[3]);

        await pods[0].RsctlAsync("member", "remove", "shop-3");
        await pods[3].StopAsync();
        await CallAsync(pods[0]);
    }

    private async Task CallUntilAsync(Container pod, Task end)
    {
        while (!end.IsCompleted)
            await Task.WhenAll(CallAsync(pod), Task.Delay(10));
    }

    private async Task CallAsync(Container pod) =>
        _replies.Add(int.Parse(await pod.PostAsync("/counters/visits?amount=1"), CultureInfo.InvariantCulture));
}
