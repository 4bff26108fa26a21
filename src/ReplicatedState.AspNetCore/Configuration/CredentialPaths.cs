namespace ReplicatedState.AspNetCore.Configuration;

/// <summary>Resolves the relative paths of certificates, keys and tokens. A service may run outside its content root.</summary>
internal static class CredentialPaths
{
    /// <summary>Takes a file from the content root if the working directory has none of that name.</summary>
    public static void Resolve(ConsensusOptions options, string contentRoot)
    {
        var (security, discovery) = (options.Security, options.Discovery);
        (security.CertFile, security.KeyFile, security.CaFile) = (Of(security.CertFile), Of(security.KeyFile), Of(security.CaFile));
        (discovery.CertFile, discovery.KeyFile, discovery.CaFile) = (Of(discovery.CertFile), Of(discovery.KeyFile), Of(discovery.CaFile));
        (discovery.TokenFile, options.AdminApi.JwtKeyFile) = (Of(discovery.TokenFile), Of(options.AdminApi.JwtKeyFile));

        string Of(string path) =>
            path.Length > 0 && !Path.Exists(path) && Path.Combine(contentRoot, path) is var below && Path.Exists(below) ? below : path;
    }
}
