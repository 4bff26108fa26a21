namespace ReplicatedState.Runtime.Encryption;

/// <summary>Reads a master key from where an operator has put it.</summary>
internal static class KeySource
{
    private const int FileBytesMax = 1024;
    private const string Advice = "put back the key of the encrypted data, or make a new one with 'openssl rand -base64 32'";

    /// <exception cref="FormatException">There is no such key.</exception>
    public static byte[] Read(string source, string directory)
    {
        string[] parts = source.Split(':', 2, StringSplitOptions.TrimEntries);
        return (parts[0].ToLowerInvariant(), parts.ElementAtOrDefault(1)) switch
        {
            ("file", { } path) => ReadFile(Path.GetFullPath(path, Path.GetFullPath(directory))),
            ("env", { } name) => Decode(
                Environment.GetEnvironmentVariable(name) ?? throw new FormatException($"the environment variable {name} isn't set"),
                $"the environment variable {name}"),
            ("base64", { } text) => Decode(text, "the value"),
            _ => Decode(source, "the value, which begins with neither file: nor env:,"),
        };
    }

    private static byte[] ReadFile(string path)
    {
        byte[] bytes = new byte[FileBytesMax];
        try
        {
            using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
            bytes = bytes[..file.ReadAtLeast(bytes, bytes.Length, throwOnEndOfStream: false)];
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new FormatException($"the file {path} can't be read: {error.Message.TrimEnd('.')}", error);
        }

        // The bytes themselves. A text of that length is a password, which is too easy to guess.
        if (bytes.Length == EncryptionKey.SizeBytes && !System.Text.Ascii.IsValid(bytes))
            return bytes;
        using var text = new StreamReader(new MemoryStream(bytes), detectEncodingFromByteOrderMarks: true);
        return Decode(text.ReadToEnd(), $"the file {path}");
    }

    private static byte[] Decode(string text, string what)
    {
        text = text.Trim().TrimStart('\uFEFF');
        if (text.Length == 2 * EncryptionKey.SizeBytes && text.All(char.IsAsciiHexDigit))
            return Convert.FromHexString(text);
        byte[] bytes = new byte[text.Length];
        if (!Convert.TryFromBase64String(text, bytes, out int length))
            throw new FormatException($"{what} is no key in base64: {Advice}");
        return length == EncryptionKey.SizeBytes
            ? bytes[..length]
            : throw new FormatException($"{what} has a key of {length} bytes instead of {EncryptionKey.SizeBytes}: {Advice}");
    }
}
