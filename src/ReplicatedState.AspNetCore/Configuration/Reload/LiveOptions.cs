using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Primitives;

namespace ReplicatedState.AspNetCore.Configuration;

/// <summary>The newest valid options, for the keys that the host takes over while the node runs. Any thread.</summary>
/// <remarks>
/// Logging and routing need options before the node starts, so the first ones aren't checked here. The start reports their mistakes.
/// </remarks>
internal sealed class LiveOptions
{
    private ConsensusOptions _current = new();
    private ConfigurationReloadToken _changed = new();

    public LiveOptions(IConfiguration configuration, IEnumerable<Action<ConsensusOptions>> code)
    {
        ConsensusConfigurationReader.Read(configuration, _current, new ConfigurationReport());
        foreach (Action<ConsensusOptions> configure in code)
            configure(_current);
        First = _current;
    }

    /// <summary>The options before any change, for keys that need a restart.</summary>
    public ConsensusOptions First { get; }

    public ConsensusOptions Current => Volatile.Read(ref _current);

    /// <summary>Signals the next change.</summary>
    public IChangeToken NextChange() => Volatile.Read(ref _changed);

    public void Replace(ConsensusOptions options)
    {
        Volatile.Write(ref _current, options);
        Interlocked.Exchange(ref _changed, new ConfigurationReloadToken()).OnReload();
    }

    /// <summary>The path before the routes: the one that the application passes, unless that is the default.</summary>
    public string PrefixFor(string passed) =>
        passed == AdminApiSection.DefaultPrefix && ConsensusOptionsValidator.IsPath(First.AdminApi.PathPrefix)
            ? $"/{First.AdminApi.PathPrefix.Trim('/')}"
            : passed;
}
