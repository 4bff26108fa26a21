using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.Time.Testing;
using ReplicatedState.AspNetCore.Security;
using ReplicatedState.Client;

namespace ReplicatedState.AspNetCore.Tests.Security;

/// <summary>Changed certificate files of which a part is faulty, incomplete or outdated.</summary>
public sealed class FaultyRenewalTests : IDisposable
{
    private readonly TestAuthority _root = new("Root");
    private readonly TestAuthority _other = new("Other");
    private readonly FakeTimeProvider _time = new();
    private readonly List<string> _problems = [];
    private readonly CertificateFiles _files;

    public FaultyRenewalTests()
    {
        string folder = Path.GetDirectoryName(_root.CaFile)!;
        _files = new CertificateFiles(_root.Issue("own.pem", ["first"]), "", "", Path.Combine(folder, "trusted.pem"));
        Trust(_root, _other);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_faulty_certificate_does_not_keep_a_removed_authority_trusted(bool isUnreadable)
    {
        CertificateStore store = Store(AsNode);
        _root.Issue("own.pem", ["second"], daysValid: -1);
        if (isUnreadable)
            File.WriteAllText(_files.CertFile, "");
        Trust(_root);

        CertificateSet next = Later(store);

        Assert.Equal(("CN=first", "CN=Root"), (SubjectOf(next), Assert.Single(next.Authorities!).Subject));
        Assert.Same(next, Later(store));
        Assert.Single(_problems);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_faulty_file_of_authorities_does_not_stop_a_renewal(bool isEmpty)
    {
        CertificateStore store = Store(AsNode);
        Trust(isEmpty ? [] : [_other]);
        _root.Issue("own.pem", ["second"]);

        CertificateSet next = Later(store);

        Assert.Equal(("CN=second", 2), (SubjectOf(next), next.Authorities!.Count));
        Assert.Same(next, Later(store));
        Assert.Single(_problems);
    }

    [Fact]
    public void Authorities_that_refuse_the_certificate_in_use_wait_for_the_next_one()
    {
        CertificateStore store = Store(AsNode);
        CertificateSet first = store.Current;
        Trust(_other);
        File.WriteAllText(_files.CertFile, "");
        Assert.Same(first, Later(store));

        File.Copy(_other.Issue("own.pem", ["second"]), _files.CertFile, overwrite: true);

        CertificateSet next = Later(store);
        Assert.Equal(("CN=second", "CN=Other"), (SubjectOf(next), Assert.Single(next.Authorities!).Subject));
    }

    [Fact]
    public void An_authority_stays_trusted_if_it_is_removed_just_as_its_certificate_arrives()
    {
        CertificateStore store = Store(AsNode);
        File.Copy(_other.Issue("own.pem", ["second"]), _files.CertFile, overwrite: true);
        Trust(_root);

        CertificateSet next = Later(store);

        Assert.Equal(("CN=second", 2), (SubjectOf(next), next.Authorities!.Count));
        Assert.Same(next, Later(store));
    }

    [Theory]
    [InlineData(90, "CN=first")]
    [InlineData(-2, "CN=second")]
    public void A_client_keeps_a_valid_certificate_instead_of_one_whose_dates_are_not(int daysValid, string subject)
    {
        _root.Issue("own.pem", ["first"], daysValid);
        CertificateStore store = Store();
        _root.Issue("own.pem", ["second"], daysValid: -1);

        Assert.Equal(subject, SubjectOf(Later(store)));
        Assert.Equal(daysValid > 0, _problems is [var problem] && problem.Contains("expired on", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("RSA 512", "CN=first")]
    [InlineData("secp256k1", "CN=first")]
    [InlineData("RSA 2048", "CN=second")]
    [InlineData("secp384r1", "CN=second")]
    public void A_key_that_TLS_refuses_does_not_replace_the_one_in_use(string kind, string subject)
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "Other TLS libraries refuse other keys.");
        CertificateStore store = Store();
        using AsymmetricAlgorithm key = kind switch
        {
            "RSA 512" => RSA.Create(512),
            "RSA 2048" => RSA.Create(2048),
            _ => ECDsa.Create(ECCurve.CreateFromFriendlyName(kind)),
        };
        CertificateRequest request = key is RSA rsa
            ? new("CN=second", rsa, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1)
            : new("CN=second", (ECDsa)key, HashAlgorithmName.SHA256);
        using X509Certificate2 issued = request.CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
        File.WriteAllText(_files.CertFile, $"{issued.ExportCertificatePem()}\n{key.ExportPkcs8PrivateKeyPem()}");

        Assert.Equal(subject, SubjectOf(Later(store)));
        Assert.Equal(subject == "CN=first", _problems is [var problem] && problem.Contains("TLS refuses it", StringComparison.Ordinal));
    }

    [Fact]
    public void A_certificate_without_its_chain_gets_the_intermediate_from_the_trusted_authorities()
    {
        using var intermediate = new TestAuthority("Intermediate", _root);
        string whole = File.ReadAllText(intermediate.Issue("own.pem", ["leaf"]));
        File.WriteAllText(_files.CertFile, whole.Replace(File.ReadAllText(intermediate.CaFile), "", StringComparison.Ordinal));
        Trust(_other, _root, intermediate);
        CertificateStore store = Store(AsNode);
        CertificateSet first = store.Current;
        Trust(_other);

        Assert.Equal("CN=Intermediate", Assert.Single(first.Own!.IntermediateCertificates).Subject);
        Assert.Same(first, Later(store)); // refused authorities don't take it away
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Of_two_certificates_of_an_intermediate_the_one_that_lasts_longer_is_sent_if_their_issuer_is_the_same(bool isSame)
    {
        using var intermediate = new TestAuthority("Intermediate", _root);
        string whole = File.ReadAllText(intermediate.Issue("own.pem", ["leaf"]));
        string renewed = File.ReadAllText(intermediate.CaFile);
        intermediate.Reissue(isSame ? _root : _other, daysValid: 1);
        string former = File.ReadAllText(intermediate.CaFile);
        File.WriteAllText(_files.CertFile, whole.Replace(renewed, $"{former}\n{renewed}", StringComparison.Ordinal));

        X509Certificate2 sent = Assert.Single(CertificateSet.Read(_files).Own!.IntermediateCertificates);

        Assert.Equal(isSame ? renewed : former, sent.ExportCertificatePem());
    }

    [Fact]
    public void An_expired_cross_certificate_of_a_trusted_root_is_not_reported()
    {
        Trust(_root);
        _root.Reissue(_other, daysValid: -1);
        File.AppendAllText(_files.CertFile, $"\n{File.ReadAllText(_root.CaFile)}");
        CertificateSet read = CertificateSet.Read(_files);

        Assert.Single(read.Own!.IntermediateCertificates);
        Assert.Null(CertificateExpiry.Harmful([.. CertificateExpiry.Of(read)], DateTimeOffset.UtcNow));
    }

    [Fact]
    public void A_key_with_the_legacy_encryption_is_refused_with_its_conversion()
    {
        string key = Path.ChangeExtension(_files.CertFile, ".key");
        File.WriteAllText(key, "-----BEGIN EC PRIVATE KEY-----\nProc-Type: 4,ENCRYPTED\n\nAAAA\n-----END EC PRIVATE KEY-----\n");

        var refusal = Assert.Throws<InvalidConfigurationException>(() => CertificateSet.Read(_files with { KeyFile = key }));

        Assert.StartsWith($"{key} (security.key_file) has OpenSSL's legacy encryption", refusal.Message, StringComparison.Ordinal);
    }

    public void Dispose()
    {
        _root.Dispose();
        _other.Dispose();
    }

    private static string? AsNode(CertificateSet next) =>
        CertificateCheck.ProblemOf(next.Own!.TargetCertificate, null, next.Authorities, isServer: true, host: null);

    private static string SubjectOf(CertificateSet certificates) => certificates.Own!.TargetCertificate.Subject;

    private void Trust(params TestAuthority[] authorities) =>
        File.WriteAllLines(_files.CaFile, authorities.Select(static authority => File.ReadAllText(authority.CaFile)));

    private CertificateStore Store(Func<CertificateSet, string?>? check = null) => new(_files, _time, _problems.Add, check);

    private CertificateSet Later(CertificateStore store)
    {
        _time.Advance(TimeSpan.FromSeconds(2));
        return store.Current;
    }
}
