using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Primitives;
using ReplicatedState.AspNetCore.Hosting;
using ReplicatedState.Runtime.Node;

namespace ReplicatedState.AspNetCore.Configuration;

/// <summary>
/// Takes over changes of the configuration while the node runs. Keys that need a restart are named in the log. An invalid configuration
/// changes nothing.
/// </summary>
internal sealed partial class ConfigurationReload(
    IConfiguration configuration,
    NodeConfigurationSource source,
    NodeConfiguration started,
    LiveOptions options,
    ReplicatedNode node,
    ILogger<ConfigurationReload> logger) : IDisposable
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(2);

    private readonly Lock _gate = new();

    /// <summary>The application's own files, such as appsettings.json, that had keys of the node when it last took them over.</summary>
    private FileConfigurationProvider[] _files = FilesWithKeys(configuration);

    private NodeConfiguration? _seen;
    private string? _trouble;
    private IDisposable? _registration;
    private bool _isRetryDue;
    private volatile bool _isDisposed;

    /// <summary>Begins to follow changes. The node must have been started.</summary>
    public void Start()
    {
        options.Replace(started.Options);
        _registration = ChangeToken.OnChange(configuration.GetReloadToken, Reload);
        if (source.HasChanged)
            Reload(); // a start can take long
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _isDisposed = true;
        _registration?.Dispose();
    }

    private void Reload()
    {
        lock (_gate)
        {
            try
            {
                if (FindTrouble() is { } invalid)
                    throw new InvalidConfigurationException(invalid);
                NodeConfiguration changed = Adjust();
                Publish(changed.Options);
                Report(changed.Options);
                foreach (string warning in changed.Warnings.Except((_seen ?? started).Warnings))
                    LogWarning(warning);
                _files = FilesWithKeys(configuration);
                _seen = changed;
                _trouble = null;
            }
            catch (InvalidConfigurationException mistake)
            {
                if (_trouble != mistake.Message)
                    LogInvalid(mistake.Message);
                _trouble = mistake.Message;
            }
        }
    }

    /// <summary>
    /// A refusal is retried, because nothing announces its end: a file that the configuration names may arrive after it, and a full disk
    /// may get space for a new key.
    /// </summary>
    private NodeConfiguration Adjust()
    {
        try
        {
            NodeConfiguration changed = source.Read();
            if (started.Keys.Current is not null)
                EncryptionRules.RefuseChange(_seen ?? started, changed);
            node.Adjust(NodeFactory.OptionsOf(changed));
            return changed;
        }
        catch (InvalidConfigurationException) when (!_isRetryDue)
        {
            _isRetryDue = true;
            _ = RetryAsync();
            throw;
        }
        catch (Exception failure) when (failure is not InvalidConfigurationException)
        {
            // The application's callbacks may throw anything, and nobody awaits a reload.
            throw new InvalidConfigurationException($"{failure.GetType().Name}: {failure.Message}", failure);
        }
    }

    /// <summary>The listeners read the application's keys too, such as its log levels. All are told, although one throws.</summary>
    private void Publish(ConsensusOptions changed)
    {
        try
        {
            options.Replace(changed);
        }
        catch (AggregateException failure)
        {
            LogWarning($"the application couldn't take over its part, such as 'Logging': {failure.GetBaseException().Message}");
        }
    }

    private async Task RetryAsync()
    {
        await Task.Delay(RetryInterval, TimeProvider.System).ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        lock (_gate)
        {
            _isRetryDue = false;
            if (!_isDisposed && _trouble is not null)
                Reload();
        }
    }

    /// <summary>A running node can change its encryption key, but can't begin to encrypt.</summary>
    private bool IsLive(ConsensusKey key) =>
        key.IsLive && (started.Keys.Current is not null || !key.Path.EndsWith("encryption_key", StringComparison.Ordinal));

    private void Report(ConsensusOptions changed)
    {
        ConsensusOptions seen = (_seen ?? started).Options;
        ConsensusKey[] keys = [.. ConsensusKeys.All.Where(key => key.Show(seen) != key.Show(changed))];
        IEnumerable<string> taken = keys.Where(IsLive).Select(static key => key.Path);
        if (!UsersOf(changed).SequenceEqual(UsersOf(seen)))
            taken = taken.Append("admin_api.users");
        string live = string.Join(", ", taken);
        if (live.Length > 0)
            LogAdjusted(live);

        // A key that has its value of the start again needs no restart.
        IEnumerable<string> others = keys
            .Where(key => !IsLive(key) && key.Show(started.Options) != key.Show(changed))
            .Select(static key => key.Path);
        if (PeersOf(changed) != PeersOf(seen) && PeersOf(changed) != PeersOf(started.Options))
            others = others.Append("peers");
        string restart = string.Join(", ", others);
        if (restart.Length > 0)
            LogRestartNeeded(restart);
    }

    private static IEnumerable<(string, string, string)> UsersOf(ConsensusOptions options) =>
        options.AdminApi.Users.Select(static user => (user.Name, user.Role, user.ApiKey));

    private static string PeersOf(ConsensusOptions options) => string.Join(',', options.Peers);

    private static IEnumerable<T> Providers<T>(IConfiguration of) => (of as IConfigurationRoot)?.Providers.OfType<T>() ?? [];

    private static FileConfigurationProvider[] FilesWithKeys(IConfiguration of) =>
        [.. Providers<FileConfigurationProvider>(of)
            .Where(static file => ConfigurationLayers.Roots.Any(root => file.GetChildKeys([], root).Any()))];

    /// <summary>Why a file isn't used as it is now; null if all are. .NET forgets all keys of a file that is missing or invalid.</summary>
    private string? FindTrouble() => Providers<ConsensusFileProvider>(configuration).Select(static file => file.Trouble)
        .Concat(_files.Where(static file => !file.GetChildKeys([], null).Any())
            .Select(static file => $"{file.Source.Path} is missing, empty or invalid. If it is meant to be empty, give it any key"))
        .FirstOrDefault(static trouble => trouble is not null);

    [LoggerMessage(101, LogLevel.Information, "The configuration has changed, and the node has taken over {Keys}.")]
    private partial void LogAdjusted(string keys);

    [LoggerMessage(102, LogLevel.Warning, "The configuration has changed. These keys take effect after a restart of the node: {Keys}.")]
    private partial void LogRestartNeeded(string keys);

    [LoggerMessage(
        103, LogLevel.Warning, "The configuration is invalid or unreadable, so the node keeps its settings. Correct it: {Mistake}")]
    private partial void LogInvalid(string mistake);

    [LoggerMessage(104, LogLevel.Warning, "Configuration: {Warning}")]
    private partial void LogWarning(string warning);
}
