using Microsoft.Extensions.Time.Testing;

namespace ReplicatedState.Client.Tests;

public sealed class EndpointDirectoryTests
{
    [Fact]
    public async Task Members_reported_by_a_node_become_endpoints_and_replace_removed_ones_which_are_closed()
    {
        var nodes = new Nodes();
        await using var directory = new EndpointDirectory(["seed:1"], nodes, static (_, _) => { });
        for (int i = 1; i <= 200; i++)
            nodes.First.Name($"n1:{i},n2:{i}");

        Assert.Equal(3, directory.Count);
        Assert.Equal("n2:200", directory.Find("n2:200")?.Address);
        Assert.Equal("seed:1", directory.First.Address);
        await Task.WhenAll(nodes.Made[1..^63].Select(static removed => removed.Disposed.Task)).WaitAsync(TimeSpan.FromSeconds(30));
        Assert.DoesNotContain(nodes.Made[^63..].Append(nodes.First), static kept => kept.Disposed.Task.IsCompleted);
    }

    [Fact]
    public async Task A_member_whose_address_the_factory_translates_has_one_endpoint()
    {
        var nodes = new Nodes();
        await using var directory = new EndpointDirectory(["a:1"], new Tunnel(nodes), static (_, _) => { });
        nodes.First.Name("a:1,b:1");

        Assert.Same(directory.Find("b:1"), directory.Find("b:1"));
        Assert.Same(directory.Find("b:1"), directory.Find("tunnel-b:1"));
        Assert.Equal((2, 2), (nodes.Made.Count, directory.Count));
    }

    [Fact]
    public async Task A_search_asks_configured_nodes_and_members_but_no_former_members()
    {
        var nodes = new Nodes();
        await using var directory = new EndpointDirectory(["a:1"], nodes, static (_, _) => { });
        nodes.First.Name("b:1,c:1");
        nodes.First.Name("c:1,d:1,e:1");

        Assert.Equal(["e:1", "a:1", "c:1"], directory.Besides(directory.Find("d:1")!).Select(static node => node.Address));
    }

    [Fact]
    public async Task A_node_without_a_result_adds_members_but_takes_none_away()
    {
        var nodes = new Nodes();
        await using var directory = new EndpointDirectory(["a:1"], nodes, static (_, _) => { });
        nodes.First.Name("b:1,c:1");

        nodes.First.Name("a:1,old:1", isConfirmed: false);

        Assert.Equal(["b:1", "c:1", "old:1"], directory.Besides(directory.First).Select(static node => node.Address));
    }

    [Fact]
    public async Task A_former_member_is_tried_at_once_if_there_is_no_other_node()
    {
        var nodes = new Nodes();
        await using var directory = new EndpointDirectory(["a:1"], nodes, static (_, _) => { });
        nodes.First.Name("a:1,b:1");
        nodes.First.Name("a:1");

        Assert.Equal("b:1", directory.After(directory.First, triesFormerMember: false).Address);
    }

    [Fact]
    public async Task After_ten_seconds_without_a_result_calls_try_one_former_member_in_each_round_and_the_latest_first()
    {
        var nodes = new Nodes();
        var time = new FakeTimeProvider();
        await using var directory = new EndpointDirectory(["a:1"], nodes, static (_, _) => { });
        var preferred = new PreferredEndpoint(directory, time);
        nodes.First.Name("x:1,y:1");
        nodes.First.Name("b:1,c:1");
        nodes.First.Name("c:1,d:1");

        Assert.Equal("c:1 d:1 a:1 c:1 d:1 a:1", Leave(6));
        time.Advance(TimeSpan.FromSeconds(10));
        Assert.Equal("c:1 d:1 b:1 a:1 c:1 d:1 y:1 a:1 c:1 d:1 x:1 a:1 c:1 d:1 b:1 a:1", Leave(16));
        preferred.NoteResult();
        Assert.Equal("c:1 d:1 a:1", Leave(3));

        string Leave(int times) => string.Join(' ', Enumerable.Range(0, times).Select(_ =>
        {
            preferred.Leave(preferred.Current);
            return preferred.Current.Address;
        }));
    }

    private sealed class Tunnel(IClientEndpointFactory inner) : IClientEndpointFactory
    {
        public IClientEndpoint Create(string address) => inner.Create($"tunnel-{address}");
    }

    private sealed class Nodes : IClientEndpointFactory
    {
        public List<Node> Made { get; } = [];

        public Node First => Made[0];

        public IClientEndpoint Create(string address)
        {
            Made.Add(new Node(address));
            return Made[^1];
        }
    }

    private sealed class Node(string address) : IRemoteEndpoint
    {
        public string Address => address;

        public TaskCompletionSource Disposed { get; } = new();

        public Action<Silence>? OnSilence { get; set; }

        public Action<NamedMembers>? OnMembers { get; set; }

        public Action? OnMove { get; set; }

        public bool IsDirect => true;

        public void Name(string members, bool isConfirmed = true) => OnMembers!(new NamedMembers(members, isConfirmed));

        public void EndCalls(string reason)
        {
        }

        public void AvoidNode()
        {
        }

        public void Encourage()
        {
        }

        public ValueTask<EndpointReply> SendAsync(in ClientRequest request, CancellationToken cancellationToken) =>
            throw new NotSupportedException();

        public ValueTask DisposeAsync()
        {
            Disposed.SetResult();
            return ValueTask.CompletedTask;
        }
    }
}
