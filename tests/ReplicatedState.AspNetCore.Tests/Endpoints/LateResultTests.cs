using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using ReplicatedState.AspNetCore.Tests.Calls;
using ReplicatedState.Client;

namespace ReplicatedState.AspNetCore.Tests.Endpoints;

/// <summary>A command that ends after its attempt has timed out, and before its retry arrives.</summary>
public sealed class LateResultTests
{
    private const int ResultBytes = 100_000;

    [Theory]
    [InlineData(null, "grpc", false)]
    [InlineData(null, "grpc", true)]
    [InlineData("127.0.0.1", "grpc", false)]
    [InlineData("127.0.0.1", "tcp", true)]
    [InlineData("localhost", "tcp", false)] // not the address for peers, so the gateway takes the calls
    public async Task A_result_that_is_too_large_to_be_kept_reaches_its_caller(string? dialled, string transport, bool hasKey)
    {
        await using ShopNode node = await ShopNode.StartAsync(
            static builder => builder.AddStateMachine<Printer>(),
            static _ => { },
            builder => builder.Configuration.AddInMemoryCollection(new Dictionary<string, string?>
            {
                ["consensus:advertise_client"] = "localhost:1",
                ["consensus:transport:type"] = transport,
                ["consensus:transport:timeout"] = dialled is null ? "1s" : "10s",
                ["consensus:resilience:retry_delay"] = "3s",
            }));
        await using var remote = new ReplicatedStateClient(new()
        {
            Endpoints = { $"{dialled ?? "127.0.0.1"}:{node.PeerPort}" },
            AttemptTimeout = TimeSpan.FromSeconds(1),
            Resilience = { RetryDelay = TimeSpan.FromSeconds(3) },
        });
        IPrinterClient printer = dialled is null ? node.Services.GetRequiredService<IPrinterClient>() : new PrinterClient(remote.Machine());

        byte[] pages = await (hasKey ? printer.WithIdempotencyKey("job") : printer).PrintAsync(ResultBytes, milliseconds: 1800);

        Assert.Equal((ResultBytes, 1), (pages.Length, pages[^1]));
    }
}
