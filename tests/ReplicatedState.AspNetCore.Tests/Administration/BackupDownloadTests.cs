using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using ReplicatedState.AspNetCore.Tests.Calls;
using ReplicatedState.Integration;

namespace ReplicatedState.AspNetCore.Tests.Administration;

/// <summary>A caller that doesn't read its backup.</summary>
public sealed class BackupDownloadTests
{
    [Theory]
    [InlineData("5s", false)]
    [InlineData("1h", true)]
    public async Task The_download_is_broken_off_after_its_timeout_or_when_the_host_stops(string timeout, bool stops)
    {
        var ended = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using ShopNode node = await ShopNode.StartAsync(
            static machines => machines.AddStateMachine<Shop>(),
            app => app.Use(async (HttpContext context, RequestDelegate next) =>
            {
                await next(context);
                if (context.Request.Query.ContainsKey("timeout"))
                    ended.TrySetResult();
            }));
        IShopClient shop = node.Services.GetRequiredService<IShopClient>();

        // More than the buffers of both sockets hold.
        await Task.WhenAll(Enumerable.Range(0, 24).Select(i => shop.ReceiveAsync(new string((char)('a' + i), 500_000), 1).AsTask()));

        // This writes the snapshots, so that the short timeout has to cover no work of the disk.
        Assert.Equal(HttpStatusCode.OK, (await node.PostAsync("/consensus/backup", "{}")).Status);
        using var http = new HttpClient();
        using var request = new HttpRequestMessage(HttpMethod.Post, node.AddressOf($"/consensus/backup?timeout={timeout}"));
        using HttpResponseMessage answer = await http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
        Assert.Equal(HttpStatusCode.OK, answer.StatusCode);

        if (stops)
            node.Services.GetRequiredService<IHostApplicationLifetime>().StopApplication();

        await ended.Task.WaitAsync(Eventually.Patience);
        await Assert.ThrowsAsync<HttpRequestException>(() => answer.Content.ReadAsByteArrayAsync());
    }
}
