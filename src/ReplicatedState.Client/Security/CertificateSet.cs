using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace ReplicatedState.Client;

/// <summary>The certificates that were read from <see cref="CertificateFiles"/> at one time.</summary>
/// <param name="Own">This process's certificate with its chain; null if there is none.</param>
/// <param name="Authorities">The trusted authorities; null for those that the computer trusts.</param>
internal sealed record CertificateSet(SslStreamCertificateContext? Own, X509Certificate2Collection? Authorities)
{
    private const string PfxMark = ".pfx";
    private const string Ed25519 = "1.3.101.112";
    private const string Ed448 = "1.3.101.113";

    /// <summary>.NET compares only issuer and serial number.</summary>
    private static readonly EqualityComparer<X509Certificate2> ByContent =
        EqualityComparer<X509Certificate2>.Create(static (a, b) => a!.RawDataMemory.Span.SequenceEqual(b!.RawDataMemory.Span));

    /// <summary>How many certificates in the file of the authorities couldn't be read.</summary>
    public int IgnoredAuthorities { get; private init; }

    private IEnumerable<X509Certificate2> Presented => Own?.IntermediateCertificates.Prepend(Own.TargetCertificate) ?? [];

    /// <summary>Reads the files.</summary>
    /// <exception cref="InvalidConfigurationException">A file is missing or unusable; the message names it and the cause.</exception>
    public static CertificateSet Read(CertificateFiles files) => new CertificateSet(null, null).WithAuthorities(files).WithOwn(files);

    /// <summary>Reads the own certificate.</summary>
    /// <inheritdoc cref="Read" path="/exception"/>
    public CertificateSet WithOwn(CertificateFiles files) => files.CertFile.Length == 0 ? this : this with { Own = ReadOwn(files) };

    /// <summary>Reads the authorities.</summary>
    /// <inheritdoc cref="Read" path="/exception"/>
    public CertificateSet WithAuthorities(CertificateFiles files) =>
        files.CaFile.Length == 0 ? this : Guard(files.CaFile, "security.ca_file", () => WithAuthorities(files.CaFile));

    /// <summary>Whether another set presents and trusts the same certificates.</summary>
    public bool HasCertificatesOf(CertificateSet other) =>
        Presented.SequenceEqual(other.Presented, ByContent) && (Authorities ?? []).SequenceEqual(other.Authorities ?? [], ByContent);

    /// <summary>Adds the ignored authorities to the reason for a refusal. A client has no log in which to warn of them.</summary>
    public string WithIgnored(string problem) =>
        IgnoredAuthorities > 0 ? $"{problem} (damaged blocks in security.ca_file: {IgnoredAuthorities})" : problem;

    private SslStreamCertificateContext ReadOwn(CertificateFiles files)
    {
        X509Certificate2Collection chain = [];
        X509Certificate2 own = Guard(
            files.CertFile, "security.cert_file", () => IsPfx(files.CertFile) ? ReadPfx(files, chain) : ReadPem(files, chain));
        if (!own.HasPrivateKey)
            throw new InvalidConfigurationException(
                $"The certificate in {files.CertFile} (security.cert_file) comes without its private key: name that in security.key_file.");

        // Callers that trust only the root need the intermediates.
        IEnumerable<X509Certificate2> issuers = chain.Count > 0 ? chain : Authorities?.Where(static a => !CertificateCheck.IsRoot(a)) ?? [];
        try
        {
            return SslStreamCertificateContext.Create(own, [.. RenewedFirst(issuers)], offline: true);
        }
        catch (NotSupportedException e)
        {
            throw new InvalidConfigurationException($"{files.CertFile} (security.cert_file) can't be used: TLS needs RSA or ECDSA.", e);
        }
    }

    /// <summary>The chain is chosen once, from the first issuers that fit. The order of different paths is the file's decision.</summary>
    private static IEnumerable<X509Certificate2> RenewedFirst(IEnumerable<X509Certificate2> issuers) => issuers
        .GroupBy(static issuer => (issuer.Subject, issuer.Issuer))
        .SelectMany(static same => same.OrderByDescending(static one => (CertificateCheck.DateProblemOf(one) is null, one.NotAfter)));

    private static bool IsPfx(string path) =>
        path.EndsWith(PfxMark, StringComparison.OrdinalIgnoreCase) || path.EndsWith(".p12", StringComparison.OrdinalIgnoreCase);

    private static X509Certificate2 ReadPfx(CertificateFiles files, X509Certificate2Collection chain)
    {
        X509Certificate2Collection all = X509CertificateLoader.LoadPkcs12CollectionFromFile(files.CertFile, files.KeyPassword);
        if (all.Count == 0)
            throw new CryptographicException("it contains no certificate");
        X509Certificate2 own = all.FirstOrDefault(static certificate => certificate.HasPrivateKey) ?? all[0];
        chain.AddRange(all.Where(certificate => certificate != own).ToArray());
        return own;
    }

    private static X509Certificate2 ReadPem(CertificateFiles files, X509Certificate2Collection chain)
    {
        string keyFile = files.KeyFile.Length > 0 ? files.KeyFile : files.CertFile;
        string certificates = PemFile.ReadBlocks(files.CertFile);
        string key = Guard(keyFile, "security.key_file", () => PemFile.ReadBlocks(keyFile));
        chain.ImportFromPem(certificates);
        if (chain is [{ PublicKey.Oid.Value: Ed25519 or Ed448 }, ..])
            throw new CryptographicException("its key is for EdDSA, and TLS in .NET needs RSA or ECDSA");
        if (key.Contains("Proc-Type: 4,ENCRYPTED", StringComparison.Ordinal))
            throw new InvalidConfigurationException(
                $"{keyFile} (security.key_file) has OpenSSL's legacy encryption. Convert it with 'openssl pkcs8 -topk8'.");
        bool isEncrypted = key.Contains("BEGIN ENCRYPTED PRIVATE KEY", StringComparison.Ordinal);
        if (isEncrypted && files.KeyPassword.Length == 0)
            throw new CryptographicException("the private key is encrypted: set security.key_password");
        X509Certificate2 own = isEncrypted
            ? X509Certificate2.CreateFromEncryptedPem(certificates, key, files.KeyPassword)
            : X509Certificate2.CreateFromPem(certificates, key);
        chain.RemoveAt(0); // the own certificate stands first
        if (!OperatingSystem.IsWindows())
            return own;

        // Windows can't use a key that exists only in memory for TLS.
        using (own)
            return X509CertificateLoader.LoadPkcs12(own.Export(X509ContentType.Pkcs12), null);
    }

    private CertificateSet WithAuthorities(string path)
    {
        string text = PemFile.ReadBlocks(path);
        X509Certificate2Collection authorities = [];
        authorities.ImportFromPem(text);
        return authorities.Count > 0
            ? this with { Authorities = authorities, IgnoredAuthorities = PemFile.CountBlocks(text, "CERTIFICATE") - authorities.Count }
            : throw new CryptographicException("it contains no certificate in PEM");
    }

    private static T Guard<T>(string path, string key, Func<T> read)
    {
        try
        {
            return read();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or CryptographicException or ArgumentException)
        {
            string cause = e is FileNotFoundException or DirectoryNotFoundException ? "the file doesn't exist" : e.Message.TrimEnd('.');
            throw new InvalidConfigurationException($"{path} ({key}) can't be used: {cause}.", e);
        }
    }
}
