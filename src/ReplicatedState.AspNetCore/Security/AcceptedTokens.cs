using System.Security.Cryptography;

namespace ReplicatedState.AspNetCore.Security;

/// <summary>
/// The tokens that were accepted lately, by their SHA-256. Checking a signature costs more than most calls. Safe for concurrent use.
/// </summary>
/// <remarks>An entry counts until its token expires, and only for the keys that accepted it. So no token lasts longer through it.</remarks>
internal sealed class AcceptedTokens
{
    private readonly Entry?[] _entries = new Entry?[1024];

    /// <param name="hash">The token's hash.</param>
    /// <param name="keys">The current keys, which are another object after each change.</param>
    public (string Subject, AccessRole Role)? Find(byte[] hash, object keys) =>
        Volatile.Read(ref SlotOf(hash)) is { } entry
        && CryptographicOperations.FixedTimeEquals(entry.Hash, hash)
        && ReferenceEquals(entry.Keys, keys)
        && TimeProvider.System.GetUtcNow().UtcDateTime < entry.Expires
            ? (entry.Subject, entry.Role)
            : null;

    /// <summary>Remembers a token in place of another one, if they fall into the same slot.</summary>
    public void Add(byte[] hash, object keys, DateTime expires, string subject, AccessRole role) =>
        Volatile.Write(ref SlotOf(hash), new Entry(hash, keys, expires, subject, role));

    private ref Entry? SlotOf(byte[] hash) => ref _entries[BitConverter.ToUInt16(hash) % _entries.Length];

    private sealed record Entry(byte[] Hash, object Keys, DateTime Expires, string Subject, AccessRole Role);
}
