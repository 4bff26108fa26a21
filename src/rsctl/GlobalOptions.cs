using System.CommandLine;
using ReplicatedState.AspNetCore.Configuration;
using ReplicatedState.Cli.Connection;
using ReplicatedState.Cli.Output;
using ReplicatedState.Client;
using ReplicatedState.Runtime.Encryption;

namespace ReplicatedState.Cli;

/// <summary>The options of all commands. Those for the connection can also be set in the environment; the command line wins.</summary>
internal static class GlobalOptions
{
    private static readonly Option<string[]> Endpoint = new("--endpoint", "--endpoints", "-e")
    {
        Description = "The HTTP endpoints of nodes, repeated or with commas. Default: 127.0.0.1:8080. [RSCTL_ENDPOINT]",
        HelpName = "url",
        Recursive = true,
    };

    private static readonly Option<string> Format =
        new Option<string>("--output", "-o") { Description = "The format of the result.", Recursive = true }.OneOf("table", "json");

    private static readonly Option<string> Timeout = Text("--timeout", "time", "How long to wait. Default: 30s; 5m for a snapshot.");
    private static readonly Option<string> ApiKey = Text("--api-key", "key", "An API key or a token. Other users can see a command line.");
    private static readonly Option<string> ApiKeyFile = Text("--api-key-file", "file", "A file with the API key or the token.");
    private static readonly Option<string> CaFile = Text("--ca-file", "file", "The authority of the nodes' certificates, in PEM.");
    private static readonly Option<string> CertFile = Text("--cert-file", "file", "The client certificate, in PEM or PFX.");
    private static readonly Option<string> KeyFile = Text("--key-file", "file", "Its private key, if that has a file of its own.");
    private static readonly Option<string> KeyPassword = Text("--key-password", "password", "The password of the private key.");

    private static readonly Option<string[]> EncryptionKeys = new("--encryption-key")
    {
        Description = "For encrypted files: file:PATH, env:NAME or base64. May be repeated. [RSCTL_ENCRYPTION_KEY]",
        HelpName = "key",
        Recursive = true,
    };

    public static void AddTo(RootCommand root)
    {
        foreach (Option option in (Option[])[Endpoint, Format, Timeout, ApiKey, ApiKeyFile, CaFile, CertFile, KeyFile, KeyPassword])
            root.Options.Add(option);
        root.Options.Add(EncryptionKeys);
    }

    public static Printer PrinterOf(ParseResult parsed) => new(parsed.GetValue(Format) == "json");

    /// <summary>Reads the options for the connection, and the files that they name.</summary>
    public static ClusterConnection ConnectionOf(ParseResult parsed, CancellationToken cancellation)
    {
        var files = new CertificateFiles(Value(CertFile), Value(KeyFile), Value(KeyPassword), Value(CaFile));
        (string key, string keyFile) = (parsed.GetValue(ApiKey), parsed.GetValue(ApiKeyFile)) is (null, null)
            ? (Value(ApiKey), Value(ApiKeyFile))
            : (parsed.GetValue(ApiKey) ?? "", parsed.GetValue(ApiKeyFile) ?? "");
        string endpoints = parsed.GetValue(Endpoint) is { Length: > 0 } given
            ? string.Join(',', given)
            : Variable("--endpoint") ?? Variable("--endpoints") ?? "127.0.0.1";
        return new ClusterConnection(
            EndpointUrl.ParseList(endpoints, usesTls: files.CaFile.Length > 0 || files.CertFile.Length > 0),
            Credentials.Read(key, keyFile, files),
            Value(Timeout) is { Length: > 0 } timeout ? DurationOf(Timeout, timeout) : null,
            cancellation);

        string Value(Option<string> option) => parsed.GetValue(option) ?? Variable(option.Name) ?? "";
    }

    public static EncryptionKey[] KeysOf(ParseResult parsed)
    {
        string?[] sources = parsed.GetValue(EncryptionKeys) is { Length: > 0 } given ? [.. given] : [Variable(EncryptionKeys.Name)];
        try
        {
            return [.. sources.OfType<string>().Select(static source => EncryptionKey.Read(source))];
        }
        catch (FormatException error)
        {
            throw new ToolException(ExitCode.Usage, $"{EncryptionKeys.Name}: {error.Message}.");
        }
    }

    /// <summary>Reads a duration as the configuration of a node has it.</summary>
    public static TimeSpan DurationOf(Option option, string text, bool isAge = false) => DurationOf(option.Name, text, isAge);

    public static TimeSpan DurationOf(string setting, string text, bool isAge = false)
    {
        try
        {
            return Duration.Parse(text) is var value && value > TimeSpan.Zero && (isAge || value <= TimeSpan.FromDays(1))
                ? value
                : throw new FormatException($"'{text}' must be more than 0{(isAge ? "" : " and at most a day")}");
        }
        catch (FormatException error)
        {
            throw new ToolException(ExitCode.Usage, $"{setting}: {error.Message}.");
        }
    }

    private static Option<string> Text(string name, string value, string description) =>
        new(name) { Description = $"{description} [{VariableOf(name)}]", HelpName = value, Recursive = true };

    private static string VariableOf(string option) => "RSCTL_" + option[2..].Replace('-', '_').ToUpperInvariant();

    private static string? Variable(string option) =>
        Environment.GetEnvironmentVariable(VariableOf(option)) is { Length: > 0 } value ? value : null;
}
