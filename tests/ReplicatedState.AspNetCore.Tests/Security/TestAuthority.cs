using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace ReplicatedState.AspNetCore.Tests.Security;

/// <summary>An authority that issues certificates into a temporary directory.</summary>
internal sealed class TestAuthority : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("certificates-").FullName;
    private readonly ECDsa _key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
    private readonly X509Certificate2 _certificate;
    private readonly string _chain;

    /// <param name="name">The authority's name.</param>
    /// <param name="parent">The root of an intermediate authority, whose certificate is added to each issued file.</param>
    public TestAuthority(string name = "Test authority", TestAuthority? parent = null)
    {
        var request = new CertificateRequest($"CN={name}", _key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, false, 0, true));
        DateTimeOffset now = DateTimeOffset.UtcNow;
        using X509Certificate2? signed =
            parent is null ? null : request.Create(parent._certificate, now.AddDays(-50), now.AddDays(99), [1]);
        _certificate = signed?.CopyWithPrivateKey(_key) ?? request.CreateSelfSigned(now.AddDays(-60), now.AddYears(1));
        _chain = signed is null ? "" : signed.ExportCertificatePem() + "\n";
        File.WriteAllText(CaFile, _certificate.ExportCertificatePem());
    }

    /// <summary>Where issued certificates say that this authority's can be downloaded; null for nowhere.</summary>
    public string? Url { get; set; }

    /// <summary>Whether issued certificates have a name outside ASCII, as OpenSSL allows.</summary>
    public bool HasUnreadableNames { get; set; }

    /// <summary>The authority's own certificate in PEM.</summary>
    public string CaFile => Path.Combine(_directory, "ca.pem");

    /// <summary>Replaces <see cref="CaFile"/> by another certificate for the same key.</summary>
    public void Reissue(TestAuthority parent, int daysValid)
    {
        var request = new CertificateRequest(_certificate.SubjectName, _key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, false, 0, true));
        DateTimeOffset now = DateTimeOffset.UtcNow;
        using X509Certificate2 issued = request.Create(parent._certificate, now.AddDays(-50), now.AddDays(daysValid), [2]);
        File.WriteAllText(CaFile, issued.ExportCertificatePem());
    }

    /// <summary>Issues a certificate for names and 127.0.0.1; returns the file with certificate and key.</summary>
    public string Issue(string file, string[] names, int daysValid = 90, bool isForServersOnly = false, bool isForClientsOnly = false)
    {
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN={names[0]}", key, HashAlgorithmName.SHA256);
        var alternatives = new SubjectAlternativeNameBuilder();
        foreach (string name in names)
            alternatives.AddDnsName(name);
        alternatives.AddIpAddress(IPAddress.Loopback);
        request.CertificateExtensions.Add(HasUnreadableNames
            ? new X509Extension("2.5.29.17", [0x30, 5, 0x82, 3, .. "j\u00FC"u8], critical: false)
            : alternatives.Build());
        if (isForServersOnly)
            request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension([new Oid("1.3.6.1.5.5.7.3.1")], critical: false));
        if (isForClientsOnly)
            request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension([new Oid("1.3.6.1.5.5.7.3.2")], critical: false));
        if (Url is not null)
            request.CertificateExtensions.Add(new X509AuthorityInformationAccessExtension(ocspUris: null, [Url]));
        byte[] serial = RandomNumberGenerator.GetBytes(16);
        serial[0] &= 0x7F;
        using X509Certificate2 issued = request.Create(
            _certificate, DateTimeOffset.UtcNow.AddDays(-30), DateTimeOffset.UtcNow.AddDays(daysValid), serial);
        string path = Path.Combine(_directory, file);
        File.WriteAllText(path + ".new", issued.ExportCertificatePem() + "\n" + _chain + key.ExportPkcs8PrivateKeyPem());
        File.Move(path + ".new", path, overwrite: true);
        return path;
    }

    public void Dispose()
    {
        _certificate.Dispose();
        _key.Dispose();
        Directory.Delete(_directory, recursive: true);
    }
}
