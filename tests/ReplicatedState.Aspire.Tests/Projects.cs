using Aspire.Hosting;

// What Aspire would generate if this assembly were an app host with two projects.
namespace Projects;

public sealed class Shop_OrderBook : IProjectMetadata
{
    public string ProjectPath => new KeyValue().ProjectPath;
}

public sealed class Shop_Web : IProjectMetadata
{
    public string ProjectPath => "Shop.Web.csproj";
}
