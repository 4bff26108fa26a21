using Microsoft.Extensions.Logging;

namespace ReplicatedState.Runtime.Encryption;

/// <summary>What an operator is told about encryption at rest.</summary>
internal sealed partial class EncryptionLog(ILogger logger)
{
    [LoggerMessage(200, LogLevel.Information, "Encrypting the existing data: {Step}")]
    public partial void Encrypting(string step);

    [LoggerMessage(201, LogLevel.Information, "The log and all snapshots are encrypted with the key {KeyId}, and need no other key")]
    public partial void Encrypted(EncryptionKey keyId);
}
