using System.Security.Cryptography;
using System.Text;

namespace ReplicatedState.AspNetCore.Security;

/// <summary>
/// Proves with a shared secret that a node belongs to the cluster. The secret is never sent, only a code that is computed with it.
/// </summary>
/// <remarks>
/// The proof keeps out programs that lack the secret. An attacker who can read the traffic of a connection without TLS can repeat the
/// proof, but could also change the traffic itself. Further secrets are accepted, so that nodes can change theirs one after the other.
/// </remarks>
internal sealed class NodeToken(string secret, string cluster, string node, Func<IEnumerable<string>> alsoAccepted)
{
    /// <summary>The header of the proof: the node's name, a colon, and the code.</summary>
    public const string Header = "consensus-node";

    /// <summary>Whether there is a secret. Without one, the proof is only the node's name, for which a certificate has to stand.</summary>
    public bool HasSecret => secret.Length > 0;

    /// <summary>This node's proof for one purpose; a proof for one purpose is none for another.</summary>
    public string Prove(string purpose) => $"{node}:{(HasSecret ? Convert.ToHexStringLower(CodeOf(secret, purpose, node)) : "")}";

    /// <summary>The name that a proof claims; null if there is no proof.</summary>
    public static string? NameIn(string? proof) => proof?.Split(':') is [{ Length: > 0 } name, _] ? name : null;

    /// <summary>Returns the name in a proof; null if there is no proof, or none of an accepted secret.</summary>
    public string? Verify(string purpose, string? proof)
    {
        byte[] code = new byte[HMACSHA256.HashSizeInBytes];
        return NameIn(proof) is { } name
            && Convert.FromHexString(proof.AsSpan(name.Length + 1), code, out _, out int written) == System.Buffers.OperationStatus.Done
            && alsoAccepted().Prepend(secret).Any(key =>
                key.Length > 0 && CryptographicOperations.FixedTimeEquals(code.AsSpan(0, written), CodeOf(key, purpose, name)))
                ? name
                : null;
    }

    private byte[] CodeOf(string key, string purpose, string name) =>
        HMACSHA256.HashData(Encoding.UTF8.GetBytes(key), Encoding.UTF8.GetBytes($"replicatedstate\n{purpose}\n{cluster}\n{name}"));
}
