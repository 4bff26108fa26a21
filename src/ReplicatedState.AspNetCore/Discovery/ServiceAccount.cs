using ReplicatedState.AspNetCore.Configuration;
using ReplicatedState.Client;

namespace ReplicatedState.AspNetCore.Discovery;

/// <summary>What Kubernetes gives a pod to reach the API server.</summary>
/// <param name="Folder">The folder with the token, the authority and the namespace.</param>
/// <param name="Variable">Reads an environment variable.</param>
internal sealed record ServiceAccount(string Folder, Func<string, string?> Variable)
{
    public static ServiceAccount OfThisPod() => new("/var/run/secrets/kubernetes.io/serviceaccount", Environment.GetEnvironmentVariable);

    /// <summary>Fills in what isn't configured. Configured endpoints get nothing, so that the pod's token never goes elsewhere.</summary>
    /// <exception cref="IOException">The process runs in no pod, or the service account isn't mounted.</exception>
    public DiscoverySection Complete(DiscoverySection options)
    {
        if (options.Endpoints.Count > 0)
            return options;
        if (Variable("KUBERNETES_SERVICE_HOST") is not { Length: > 0 } host
            || !int.TryParse(Variable("KUBERNETES_SERVICE_PORT"), out int port))
            throw new IOException("this process runs in no pod (KUBERNETES_SERVICE_HOST isn't set): set discovery.endpoints");
        if (options.Token.Length == 0 && options.TokenFile.Length == 0 && !Directory.Exists(Folder))
            throw new IOException($"{Folder} is missing: set automountServiceAccountToken to true in the pod");
        return new DiscoverySection
        {
            Endpoints = { $"https://{NodeAddresses.HostAndPort(host, port)}" },
            Namespace = options.Namespace.Length > 0 ? options.Namespace : PemFile.Read(Path.Combine(Folder, "namespace")).Trim(),
            Timeout = options.Timeout,
            Token = options.Token,
            TokenFile = options.Token.Length > 0 || options.TokenFile.Length > 0 ? options.TokenFile : Path.Combine(Folder, "token"),
            CaFile = options.CaFile.Length > 0 ? options.CaFile : Path.Combine(Folder, "ca.crt"),
            CertFile = options.CertFile,
            KeyFile = options.KeyFile,
        };
    }
}
