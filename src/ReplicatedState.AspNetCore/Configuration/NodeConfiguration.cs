using Microsoft.Extensions.Configuration;
using ReplicatedState.Runtime.Encryption;

namespace ReplicatedState.AspNetCore.Configuration;

/// <summary>The configuration of the node in this process, which is read and checked once.</summary>
/// <param name="Options">The options.</param>
/// <param name="Addresses">The addresses that follow from the options.</param>
/// <param name="Warnings">Warnings for the operator.</param>
internal sealed record NodeConfiguration(ConsensusOptions Options, NodeAddresses Addresses, IReadOnlyList<string> Warnings)
{
    /// <summary>The node's name.</summary>
    public string NodeName => Options.NodeId.Length > 0 ? Options.NodeId : NodeAddresses.DefaultNodeName;

    /// <summary>The master keys that the options name.</summary>
    public (EncryptionKey? Current, EncryptionKey? Previous) Keys { get; private init; }

    /// <summary>Reads files and environment variables, applies the options that are set in code, and checks the result.</summary>
    /// <param name="configuration">Files and environment variables.</param>
    /// <param name="code">Sets options in code; called in order.</param>
    /// <param name="contentRoot">The directory at which relative paths start.</param>
    /// <param name="isSetInCode">Whether the application configures the node itself.</param>
    /// <exception cref="InvalidConfigurationException">The configuration is invalid; the message lists all mistakes.</exception>
    public static NodeConfiguration Read(
        IConfiguration configuration, IEnumerable<Action<ConsensusOptions>> code, string contentRoot = ".", bool isSetInCode = true)
    {
        ConsensusOptions options = MemoryLimit.OfThisProcess.DefaultOptions();
        var report = new ConfigurationReport();
        bool isSet = ConsensusConfigurationReader.Read(configuration, options, report) || isSetInCode;
        foreach (Action<ConsensusOptions> configure in code)
            configure(options);
        ConsensusOptionsValidator.Validate(options, report);
        if (options.Storage.Path.Length > 0)
            options.Storage.Path = DataPath.Resolve(options.Storage.Path, contentRoot);
        bool isAlone = options.Peers.Count == 0 && !options.Discovery.IsOn;
        if (isAlone && options.Bootstrap == "never" && !DataPath.HoldsNode(options.Storage.Path))
            report.Refuse(
                $"bootstrap is 'never', there are no peers, and {options.Storage.Path} holds no node. "
                + "Check that the node finds its configuration, and that storage.path is its data directory");
        else if (!isSet)
            report.Warn($"no configuration found: this node is a cluster of one in {options.Storage.Path}");
        else if (isAlone
            && !isSetInCode
            && options.Bootstrap == new ConsensusOptions().Bootstrap
            && !DataPath.HoldsNode(options.Storage.Path))
            report.Warn(
                $"no peers are configured: this node forms a new cluster of one in {options.Storage.Path}. "
                + "If it belongs to a larger cluster, some of its settings weren't found");
        ApplicationEndpoint.Validate(configuration, options, report);
        CredentialPaths.Resolve(options, contentRoot);
        BackupRules.ResolveFolder(options, contentRoot, report);
        (EncryptionKey?, EncryptionKey?) keys = (
            EncryptionRules.Read("encryption_key", options.Security.EncryptionKey, contentRoot, report),
            EncryptionRules.Read("previous_encryption_key", options.Security.PreviousEncryptionKey, contentRoot, report));
        report.ThrowIfRefused();
        NodeAddresses addresses = ApplicationEndpoint.Advertise(NodeAddresses.Of(options), configuration, options);
        return new NodeConfiguration(options, addresses, report.Warnings) { Keys = keys };
    }
}
