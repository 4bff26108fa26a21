using System.Security.Cryptography.X509Certificates;
using ReplicatedState.Client;

namespace ReplicatedState.AspNetCore.Security;

/// <summary>When a certificate expires, with the key that names its file.</summary>
internal sealed record CertificateExpiry(string Key, string Subject, DateTimeOffset At)
{
    private const string OwnFile = "security.cert_file";

    /// <summary>What follows from the expiry, and what to do. An expired authority may only be left over from a change.</summary>
    public string Consequence => Key == OwnFile
        ? "others refuse new connections with this node. Renew it"
        : "this node refuses the certificates that it issued. Renew it, or remove it if none is in use";

    /// <summary>The message for a certificate that has expired.</summary>
    public string Sentence => $"The certificate '{Subject}' ({Key}) has expired, so {Consequence}.";

    /// <summary>One that has expired and is surely in use; null if there is none. Authorities count only if all have expired.</summary>
    public static CertificateExpiry? Harmful(CertificateExpiry[] all, DateTimeOffset now) => Array.Find(
        all, expiry => expiry.At < now && (expiry.Key == OwnFile || all.All(other => other.Key == OwnFile || other.At < now)));

    /// <summary>The node's certificate, its intermediate authorities, and the trusted ones.</summary>
    public static IEnumerable<CertificateExpiry> Of(CertificateSet? certificates)
    {
        if (certificates?.Own is { } own)
        {
            // A chain ends at a trusted root. Another authority's certificate for that root is for callers elsewhere.
            string[] roots = [.. certificates.Authorities?.Where(CertificateCheck.IsRoot).Select(static root => root.Subject) ?? []];
            foreach (X509Certificate2 certificate in own.IntermediateCertificates
                .TakeWhile(issuer => !roots.Contains(issuer.Subject))
                .Prepend(own.TargetCertificate))
                yield return new(OwnFile, certificate.Subject, certificate.NotAfter.ToUniversalTime());
        }

        foreach (X509Certificate2 authority in certificates?.Authorities ?? [])
            yield return new("security.ca_file", authority.Subject, authority.NotAfter.ToUniversalTime());
    }
}
