using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Primitives;

namespace ReplicatedState.AspNetCore.Configuration;

/// <summary>Reads the node's configuration: at the start, and when its sources have changed.</summary>
/// <param name="configuration">Files, environment variables and the command line.</param>
/// <param name="code">Sets options in code; called in order, at each reading.</param>
/// <param name="contentRoot">The directory at which relative paths start.</param>
/// <param name="isSetInCode">Whether the application configures the node itself.</param>
internal sealed class NodeConfigurationSource(
    IConfiguration configuration, IReadOnlyList<Action<ConsensusOptions>> code, string contentRoot, bool isSetInCode)
{
    private IChangeToken? _firstChange;

    /// <summary>Whether a source has changed since the first reading.</summary>
    public bool HasChanged => _firstChange?.HasChanged == true;

    /// <exception cref="InvalidConfigurationException">The configuration is invalid; the message lists all mistakes.</exception>
    public NodeConfiguration Read()
    {
        _firstChange ??= configuration.GetReloadToken();
        return NodeConfiguration.Read(configuration, code, contentRoot, isSetInCode);
    }
}
