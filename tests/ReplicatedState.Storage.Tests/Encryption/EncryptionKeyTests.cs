using System.Text;
using ReplicatedState.Runtime.Encryption;

namespace ReplicatedState.Storage.Tests.Encryption;

public sealed class EncryptionKeyTests : IDisposable
{
    private static readonly byte[] Bytes = [.. Enumerable.Range(200, 32).Select(static i => (byte)i)];
    private static readonly string Text = Convert.ToBase64String(Bytes);
    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public void A_key_is_read_as_shells_and_editors_save_it()
    {
        File.WriteAllText(Path.Combine(_directory, "unix"), Text + "\n");
        File.WriteAllText(Path.Combine(_directory, "notepad"), Text + "\r\n", Encoding.UTF8);
        File.WriteAllText(Path.Combine(_directory, "powershell"), Text + "\r\n", Encoding.Unicode);
        File.WriteAllBytes(Path.Combine(_directory, "raw"), Bytes);
        Environment.SetEnvironmentVariable(nameof(EncryptionKeyTests), Text + "\n");
        string[] sources =
        [
            Text, $"base64:{Text}", Convert.ToHexString(Bytes), $"env:{nameof(EncryptionKeyTests)}",
            "file:unix", "FILE: notepad", "file:powershell", $"file:{Path.Combine(_directory, "raw")}",
        ];

        Assert.All(sources, source => Assert.Equal(Bytes, EncryptionKey.Read(source, _directory).Bytes.ToArray()));
    }

    [Theory]
    [InlineData("my secret password!", "is no key in base64")]
    [InlineData("secretsecretsecr", "12 bytes instead of 32")]
    [InlineData("/etc/secret.key", "neither file: nor env:")]
    [InlineData("file:missing", "missing can't be read")]
    [InlineData("env:NO_SUCH_KEY", "NO_SUCH_KEY isn't set")]
    public void A_mistake_is_named_without_the_key(string source, string cause)
    {
        string message = Assert.Throws<FormatException>(() => EncryptionKey.Read(source, _directory)).Message;
        Assert.Contains(cause, message);
        Assert.DoesNotContain("secret", message);
    }
}
