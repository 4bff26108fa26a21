using System.Net;
using System.Net.Http.Json;
using Microsoft.AspNetCore.Builder;
using ReplicatedState.AspNetCore.Tests.Calls;
using ReplicatedState.AspNetCore.Tests.Security;

namespace ReplicatedState.AspNetCore.Tests.Endpoints;

/// <summary>Headers hold only ASCII by default, and these texts travel in them.</summary>
public sealed class InternationalTextTests
{
    [Theory]
    [InlineData("grpc")]
    [InlineData("tcp")]
    public async Task A_client_may_have_an_API_key_with_other_letters(string transport)
    {
        const string Key = "Schlüssel-für-den-Laden";
        await using SecureCluster cluster = await SecureCluster.StartAsync(
            1, static (_, node) => (node.AdminApi.EnableAuth, node.AdminApi.ApiKey) = (true, Key), transport: transport);

        Assert.Equal("admin: hello", await cluster.WriteAsync(0, static client => client.ApiKey = Key));
    }

    [Fact]
    public async Task The_location_of_a_change_is_escaped()
    {
        await using ShopNode node = await ShopNode.StartAsync(
            static machines => machines.AddStateMachine<Shop>(), static app => app.MapGroup("/büro").MapReplicatedState());
        using var http = new HttpClient();

        using HttpResponseMessage begun = await http.PostAsync(
            node.AddressOf("/büro/consensus/cluster/nodes?wait=false&timeout=1s"),
            JsonContent.Create(new { node_id = "n2", address = "127.0.0.1", port = 7000 }));

        Assert.Equal(HttpStatusCode.Accepted, begun.StatusCode);
        Assert.StartsWith("/b%C3%BCro/consensus/cluster/changes/", begun.Headers.Location!.OriginalString, StringComparison.Ordinal);
    }
}
