namespace Aspire.Hosting.ApplicationModel;

/// <summary>A cluster: the parent of its nodes. It is healthy while a majority of them is ready.</summary>
/// <typeparam name="TNode">The kind of resource that runs a node.</typeparam>
public class ReplicatedStateResource<TNode> : Resource, IResourceWithConnectionString
    where TNode : IResourceWithEndpoints, IResourceWithEnvironment
{
    internal const string PeerEndpoint = "peer";
    internal const string HttpEndpoint = "http";

    internal ReplicatedStateResource(string name, string dataDirectory) : base(name) => DataDirectory = dataDirectory;

    /// <summary>The nodes, <c>{name}-1</c> and following. Each has the endpoints <c>http</c> and <c>peer</c>.</summary>
    public IReadOnlyList<TNode> Nodes { get; internal set; } = [];

    /// <summary>The directory that has a data directory for each node.</summary>
    public string DataDirectory { get; internal set; }

    /// <summary>The addresses for clients: <c>host:port</c> of each node, with commas between them.</summary>
    public ReferenceExpression ConnectionStringExpression => Addresses(static _ => "");

    /// <summary>The value of the key <c>peers</c>.</summary>
    internal ReferenceExpression Peers => Addresses(static node => $"{node.Name}=");

    private ReferenceExpression Addresses(Func<TNode, string> prefixOf)
    {
        var list = new ReferenceExpressionBuilder();
        foreach (TNode node in Nodes)
        {
            EndpointReference peer = node.GetEndpoint(PeerEndpoint);
            list.AppendLiteral((list.IsEmpty ? "" : ",") + prefixOf(node));
            list.Append($"{peer.Property(EndpointProperty.IPV4Host)}:{peer.Property(EndpointProperty.Port)}");
        }

        return list.Build();
    }
}
