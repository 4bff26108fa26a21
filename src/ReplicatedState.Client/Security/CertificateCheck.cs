using System.Globalization;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace ReplicatedState.Client;

/// <summary>Checks the certificate at the other end of a connection, and explains refusals.</summary>
internal static class CertificateCheck
{
    private const string AnyUsage = "2.5.29.37.0";
    private static readonly Oid ServerUsage = new("1.3.6.1.5.5.7.3.1");
    private static readonly Oid ClientUsage = new("1.3.6.1.5.5.7.3.2");

    /// <summary>
    /// The policy for the chain that SslStream builds before it asks for <see cref="ProblemOf"/>. That chain decides nothing, and by
    /// default it searches the computer's authorities and downloads issuers.
    /// </summary>
    public static X509ChainPolicy WithoutSearch() => new()
    {
        TrustMode = X509ChainTrustMode.CustomRootTrust,
        RevocationMode = X509RevocationMode.NoCheck,
        DisableCertificateDownloads = true,
    };

    /// <summary>Returns why a certificate isn't accepted; null if it is.</summary>
    /// <param name="certificate">The certificate; null if the other end presented none.</param>
    /// <param name="presented">The chain that the other end presented.</param>
    /// <param name="authorities">The trusted authorities; null for those that the computer trusts.</param>
    /// <param name="isServer">Whether the other end is the server.</param>
    /// <param name="host">The host name or address for which the certificate must be; null if its names are checked elsewhere.</param>
    /// <param name="downloadTimeout">How long the missing issuers of a server's certificate are downloaded; null for the default.</param>
    /// <param name="trustsIntermediates">Whether a chain may end at an authority that is no root.</param>
    public static string? ProblemOf(
        X509Certificate2? certificate,
        X509Chain? presented,
        X509Certificate2Collection? authorities,
        bool isServer,
        string? host,
        TimeSpan? downloadTimeout = null,
        bool trustsIntermediates = false)
    {
        if (certificate is null)
            return "it presents no certificate";

        // The root that such a chain lacks is often at an address that a pod can't reach.
        if (trustsIntermediates && downloadTimeout is null
            && ProblemOf(certificate, presented, authorities, isServer, host, TimeSpan.Zero, trustsIntermediates) is null)
            return null;
        using var chain = new X509Chain();
        chain.ChainPolicy.RevocationMode = X509RevocationMode.NoCheck;
        chain.ChainPolicy.ApplicationPolicy.Add(isServer ? ServerUsage : ClientUsage);
        // Otherwise anyone who reaches the port could make the node fetch a URL, and block a thread meanwhile.
        chain.ChainPolicy.DisableCertificateDownloads = !isServer || downloadTimeout == TimeSpan.Zero;
        if (downloadTimeout is { } timeout)
            chain.ChainPolicy.UrlRetrievalTimeout = timeout;
        if (presented is not null)
            chain.ChainPolicy.ExtraStore.AddRange(presented.ChainPolicy.ExtraStore);
        if (authorities is not null)
        {
            chain.ChainPolicy.TrustMode = X509ChainTrustMode.CustomRootTrust;
            chain.ChainPolicy.CustomTrustStore.AddRange(authorities);
        }

        if (!chain.Build(certificate) && !(trustsIntermediates && authorities is not null && LacksOnlyItsRoot(chain, authorities)))
            return $"{Describe(certificate)} {Explain(certificate, chain, authorities is not null, isServer)}";
        return NamesProblemOf(certificate) ?? (host is null ? null : HostProblemOf(certificate, host));
    }

    /// <summary>Why a certificate isn't for a host name or address; null if it is.</summary>
    public static string? HostProblemOf(X509Certificate2 certificate, string host) => certificate.MatchesHostname(host.Trim('[', ']'))
        ? null
        : $"{Describe(certificate)} is not for '{host}', only for {string.Join(", ", NamesOf(certificate))}"
            + (NamesOf(certificate).Contains(host.Trim('[', ']'))
                ? ": subjectAltName must have it, an address as IP: and a name as DNS:"
                : "");

    /// <summary>Why a server's certificate is refused whoever issued it; null if it may be accepted.</summary>
    public static string? OwnProblemOf(X509Certificate2 certificate) =>
        (DateProblemOf(certificate) ?? (IsForClientsOnly(certificate) ? UsageProblem(isServer: true) : null)) is { } problem
            ? $"{Describe(certificate)} {problem}"
            : NamesProblemOf(certificate);

    /// <summary>The names for which a certificate is: its alternative names, or else its common name.</summary>
    public static IReadOnlyList<string> NamesOf(X509Certificate2 certificate)
    {
        List<string> names = AlternativeNamesOf(certificate) ?? [];
        string common = certificate.GetNameInfo(X509NameType.SimpleName, forIssuer: false);
        if (common.Length > 0 && !names.Contains(common, StringComparer.OrdinalIgnoreCase))
            names.Add(common);
        return names;
    }

    /// <summary>Why a certificate's names can't be read; null if they can. OpenSSL writes any text there.</summary>
    public static string? NamesProblemOf(X509Certificate2 certificate) => AlternativeNamesOf(certificate) is null
        ? $"{Describe(certificate)} has an invalid subjectAltName: its names must be ASCII, such as xn--… for an international one"
        : null;

    /// <summary>Whether a certificate limits its usage, and excludes servers.</summary>
    public static bool IsForClientsOnly(X509Certificate2 certificate) =>
        certificate.Extensions.OfType<X509EnhancedKeyUsageExtension>().Any(static limit =>
            !limit.EnhancedKeyUsages.OfType<Oid>().Any(static usage => usage.Value == ServerUsage.Value || usage.Value == AnyUsage));

    /// <summary>Whether a certificate is its own issuer.</summary>
    public static bool IsRoot(X509Certificate2 certificate) => certificate.Subject == certificate.Issuer;

    /// <summary>Why a certificate isn't valid today, as the rest of a sentence; null if it is.</summary>
    public static string? DateProblemOf(X509Certificate2 certificate)
    {
        DateTime now = TimeProvider.System.GetLocalNow().DateTime;
        return certificate.NotAfter < now ? $"expired on {Day(certificate.NotAfter)}"
            : certificate.NotBefore > now ? $"is valid only from {Day(certificate.NotBefore)} on"
            : null;
    }

    private static List<string>? AlternativeNamesOf(X509Certificate2 certificate)
    {
        try
        {
            return [.. certificate.Extensions.OfType<X509SubjectAlternativeNameExtension>().SelectMany(static alternative =>
                alternative.EnumerateDnsNames().Concat(alternative.EnumerateIPAddresses().Select(static address => address.ToString())))];
        }
        catch (CryptographicException)
        {
            return null;
        }
    }

    private static string Describe(X509Certificate2 certificate) => $"its certificate '{certificate.Subject}'";

    private static X509ChainStatusFlags FlagsOf(X509Chain chain) =>
        chain.ChainStatus.Aggregate(X509ChainStatusFlags.NoError, static (all, status) => all | status.Status);

    /// <summary>Whether the chain leads through one of the authorities, and has no flaw but a missing or unknown root.</summary>
    private static bool LacksOnlyItsRoot(X509Chain chain, X509Certificate2Collection authorities) =>
        FlagsOf(chain) is X509ChainStatusFlags.PartialChain or X509ChainStatusFlags.UntrustedRoot
        && chain.ChainElements.All(static link => DateProblemOf(link.Certificate) is null) // OpenSSL skips the last of a partial chain
        && chain.ChainElements.Any(link => authorities.Any(known => known.RawDataMemory.Span.SequenceEqual(link.Certificate.RawData)));

    private static string UsageProblem(bool isServer) => $"may not be used by a {(isServer ? "server" : "client")} (extended key usage)";

    private static string Explain(X509Certificate2 certificate, X509Chain chain, bool hasOwnAuthorities, bool isServer)
    {
        X509ChainStatusFlags flags = FlagsOf(chain);
        if (flags.HasFlag(X509ChainStatusFlags.NotTimeValid))
            return DateProblemOf(certificate) ?? "was issued by an authority whose certificate has expired";
        if (flags.HasFlag(X509ChainStatusFlags.PartialChain) && chain.ChainElements.Count > 1)
            return $"has a chain that ends before its root '{chain.ChainElements[^1].Certificate.Issuer}': add that to security.ca_file";
        if ((flags & (X509ChainStatusFlags.PartialChain | X509ChainStatusFlags.UntrustedRoot)) != 0)
            return $"was issued by '{certificate.Issuer}', which "
                + (hasOwnAuthorities ? "security.ca_file doesn't contain" : "this computer doesn't trust: name it in security.ca_file");
        if (flags.HasFlag(X509ChainStatusFlags.NotValidForUsage))
            return UsageProblem(isServer);
        return $"isn't valid: {string.Join(" ", chain.ChainStatus.Select(static status => status.StatusInformation.Trim()))}";
    }

    private static string Day(DateTime time) => time.ToUniversalTime().ToString("yyyy-MM-dd HH:mm 'UTC'", CultureInfo.InvariantCulture);
}
