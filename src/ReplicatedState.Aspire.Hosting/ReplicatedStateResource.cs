namespace Aspire.Hosting.ApplicationModel;

/// <summary>A cluster whose nodes run a project that the app host references, with <c>Aspire.AppHost.Sdk</c>.</summary>
public sealed class ReplicatedStateResource : ReplicatedStateResource<ProjectResource>
{
    internal ReplicatedStateResource(string name, string dataDirectory) : base(name, dataDirectory)
    {
    }
}
