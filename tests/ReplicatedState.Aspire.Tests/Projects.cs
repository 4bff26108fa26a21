using Aspire.Hosting;

// What Aspire.AppHost.Sdk would generate if this assembly were an app host with two projects.
namespace Projects;

public sealed class Shop_OrderBook : IProjectMetadata
{
    public string ProjectPath => Path.GetFullPath("../KeyValue/KeyValue.csproj", AppHost.ProjectPath);

    public bool SuppressBuild => true;
}

public sealed class Shop_Web : IProjectMetadata
{
    public string ProjectPath => "Shop.Web.csproj";
}
