using ReplicatedState.Client;

namespace ReplicatedState.Cli.Connection;

/// <summary>What the tool identifies itself with, and whom it trusts.</summary>
internal sealed class Credentials(string apiKey, CertificateSet certificates)
{
    /// <summary>An API key or a token; empty for none.</summary>
    public string ApiKey => apiKey;

    public CertificateSet Certificates => certificates;

    public static Credentials Read(string key, string keyFile, CertificateFiles files)
    {
        if (key.Length > 0 && keyFile.Length > 0)
            throw new ToolException(ExitCode.Usage, "Both an API key and a file with one are given: use one of them.");
        if (files is { KeyFile.Length: > 0, CertFile.Length: 0 })
            throw new ToolException(ExitCode.Usage, "--key-file is the private key of --cert-file. An API key comes by --api-key-file.");
        key = keyFile.Length > 0 ? ReadKey(keyFile) : key.TrimStart('\uFEFF').Trim();
        if (key.Any(char.IsControl))
            throw new ToolException(ExitCode.Usage, "The API key has several lines or a control character.");
        try
        {
            return new Credentials(key, CertificateSet.Read(files));
        }
        catch (InvalidConfigurationException unusable)
        {
            throw new ToolException(ExitCode.Usage, WithOptionNames(unusable.Message));
        }
    }

    /// <summary>The code that is shared with the nodes names their configuration keys in its messages.</summary>
    public static string WithOptionNames(string message) => ((string[])["ca_file", "cert_file", "key_file", "key_password"]).Aggregate(
        message, static (text, key) => text.Replace($"security.{key}", $"--{key.Replace('_', '-')}", StringComparison.Ordinal));

    private static string ReadKey(string path)
    {
        try
        {
            using var reader = new StreamReader(path);
            return reader.ReadToEnd().Trim() is { Length: > 0 } key ? key : throw new IOException("It is empty.");
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new ToolException(ExitCode.Usage, $"{path} (--api-key-file) can't be used: {error.Message}");
        }
    }
}
