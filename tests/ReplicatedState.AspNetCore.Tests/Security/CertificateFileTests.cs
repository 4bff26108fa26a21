using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;
using ReplicatedState.AspNetCore.Configuration;
using ReplicatedState.AspNetCore.Security;
using ReplicatedState.Client;
using ReplicatedState.Integration;

namespace ReplicatedState.AspNetCore.Tests.Security;

public sealed class CertificateFileTests : IDisposable
{
    private readonly TestAuthority _authority = new();

    [Fact]
    public void A_PFX_file_with_a_password_is_read_with_its_key()
    {
        string pem = _authority.Issue("node.pem", ["n1"]);
        string pfx = Path.ChangeExtension(pem, ".pfx");
        using (var certificate = X509Certificate2.CreateFromPemFile(pem))
            File.WriteAllBytes(pfx, certificate.Export(X509ContentType.Pkcs12, "secret"));
        SslStreamCertificateContext own = CertificateSet.Read(new CertificateFiles(pfx, "", "secret", "")).Own!;
        Assert.True(own.TargetCertificate.HasPrivateKey);
        Assert.Equal("CN=n1", own.TargetCertificate.Subject);
        Assert.Contains(pfx, ReadError(new CertificateFiles(pfx, "", "wrong", "")), StringComparison.Ordinal);
    }

    [Fact]
    public void A_certificate_with_a_name_outside_ASCII_is_refused_with_that_cause()
    {
        _authority.HasUnreadableNames = true;
        CertificateSet files = CertificateSet.Read(new CertificateFiles(_authority.Issue("node.pem", ["n1"]), "", "", _authority.CaFile));
        X509Certificate2 certificate = files.Own!.TargetCertificate;

        Assert.Equal(["n1"], CertificateCheck.NamesOf(certificate));
        Assert.Contains("names must be ASCII", CertificateCheck.ProblemOf(certificate, null, files.Authorities, isServer: true, "n1"));
    }

    [Theory]
    [InlineData("missing.pem", null, "missing.pem (security.cert_file) can't be used: the file doesn't exist.")]
    [InlineData("empty.pem", "", "empty.pem (security.cert_file) can't be used")]
    [InlineData("text.pem", "no certificate", "text.pem (security.cert_file) can't be used")]
    public void An_unusable_file_is_named_with_its_key(string name, string? content, string message)
    {
        string path = Path.Combine(Path.GetDirectoryName(_authority.CaFile)!, name);
        if (content is not null)
            File.WriteAllText(path, content);
        Assert.Contains(message, ReadError(new CertificateFiles(path, "", "", "")), StringComparison.Ordinal);
    }

    [Fact]
    public void A_certificate_and_a_key_that_do_not_match_are_refused_and_the_ones_before_stay_in_use()
    {
        string file = _authority.Issue("node.pem", ["n1"]);
        var problems = new List<string>();
        var time = new FakeTimeProvider();
        var store = new CertificateStore(new CertificateFiles(file, "", "", ""), time, problems.Add);
        string whole = File.ReadAllText(file);
        string other = File.ReadAllText(_authority.Issue("other.pem", ["n1"]));
        File.WriteAllText(
            file,
            whole[..whole.IndexOf("-----BEGIN PRIVATE", StringComparison.Ordinal)]
            + other[other.IndexOf("-----BEGIN PRIVATE", StringComparison.Ordinal)..]);
        File.SetLastWriteTimeUtc(file, DateTime.UtcNow.AddSeconds(5));
        string before = store.Current.Own!.TargetCertificate.SerialNumber;
        time.Advance(TimeSpan.FromSeconds(2));
        Assert.Equal(before, store.Current.Own!.TargetCertificate.SerialNumber);
        time.Advance(TimeSpan.FromSeconds(2));
        _ = store.Current;
        Assert.Contains("security.cert_file", Assert.Single(problems), StringComparison.Ordinal);
        File.WriteAllText(file, other);
        time.Advance(TimeSpan.FromSeconds(2));
        Assert.NotEqual(before, store.Current.Own!.TargetCertificate.SerialNumber);
    }

    [Fact]
    public void A_renewal_is_noticed_by_the_content_and_not_by_the_modification_time()
    {
        string file = _authority.Issue("node.pem", ["n1"]);
        var time = new FakeTimeProvider();
        var store = new CertificateStore(new CertificateFiles(file, "", "", ""), time);
        CertificateSet first = store.Current;
        File.SetLastWriteTimeUtc(file, DateTime.UnixEpoch);
        time.Advance(TimeSpan.FromSeconds(2));
        CertificateSet touched = store.Current;

        File.SetLastWriteTimeUtc(_authority.Issue("node.pem", ["n2"]), DateTime.UnixEpoch);
        time.Advance(TimeSpan.FromSeconds(2));

        Assert.Equal("CN=n2", store.Current.Own!.TargetCertificate.Subject);
        Assert.Same(first, touched);
    }

    [Fact]
    public async Task Files_that_hang_are_reported_once_and_the_content_from_before_stays_in_use()
    {
        string file = _authority.Issue("node.pem", ["n1"]);
        using var mount = new ManualResetEventSlim(initialState: true);
        (var time, var problems, int reads) = (new FakeTimeProvider(), new List<string>(), 0);
        var files = new ReloadedFiles<string>([file], Read, time, problems.Add);
        _authority.Issue("node.pem", ["n2"]);
        mount.Reset();

        for (int i = 0; i < 5; i++)
        {
            time.Advance(TimeSpan.FromSeconds(2));
            Assert.Equal("read 1", await Task.Run(() => files.Current).WaitAsync(TimeSpan.FromSeconds(30)));
        }

        Assert.Contains($"Reading {file} takes more than", Assert.Single(problems), StringComparison.Ordinal);
        mount.Set();
        await Eventually.HoldsAsync("the new content", () => Task.FromResult(files.Current == "read 2"), static () => "");

        string Read()
        {
            mount.Wait();
            return $"read {Interlocked.Increment(ref reads)}";
        }
    }

    [Fact]
    public async Task After_a_slow_read_of_the_files_no_caller_waits_for_the_next_one_and_its_hang_is_reported_once()
    {
        string file = _authority.Issue("node.pem", ["n1"]);
        using var mount = new ManualResetEventSlim(initialState: true);
        (var time, var problems, int reads) = (new FakeTimeProvider(), new List<string>(), 0);
        var files = new ReloadedFiles<string>([file], ReadSlowly, time, problems.Add);
        Assert.Equal("read 2", Renew("n2"));
        mount.Reset();

        Assert.Equal("read 2", Renew("n3"));

        Assert.Empty(problems); // a caller that waits in vain reports it
        time.Advance(TimeSpan.FromSeconds(3));
        Assert.Equal(["read 2", "read 2"], [files.Current, files.Current]);
        Assert.EndsWith("Does the file system hang?", Assert.Single(problems), StringComparison.Ordinal);
        mount.Set();
        await Eventually.HoldsAsync("the new content", () => Task.FromResult(files.Current == "read 3"), static () => "");

        string Renew(string name)
        {
            _authority.Issue("node.pem", [name]);
            time.Advance(TimeSpan.FromSeconds(2));
            return files.Current;
        }

        string ReadSlowly()
        {
            mount.Wait();
            time.Advance(TimeSpan.FromSeconds(2));
            return $"read {Interlocked.Increment(ref reads)}";
        }
    }

    [Fact]
    public void A_refused_thread_is_reported_once_and_a_later_check_reads_the_files()
    {
        string file = _authority.Issue("node.pem", ["n1"]);
        (var time, var problems) = (new FakeTimeProvider(), new List<string>());
        var store = new CertificateStore(new CertificateFiles(file, "", "", ""), time, problems.Add) { Threads = new ScarceThreads(2) };
        _authority.Issue("node.pem", ["n2"]);

        string[] subjects = [SubjectLater(), SubjectLater(), SubjectLater()];

        Assert.Equal(["CN=n1", "CN=n1", "CN=n2"], subjects);
        Assert.StartsWith($"The system refused a thread to read {file}.", Assert.Single(problems), StringComparison.Ordinal);

        string SubjectLater()
        {
            time.Advance(TimeSpan.FromSeconds(2));
            return store.Current.Own!.TargetCertificate.Subject;
        }
    }

    [Fact]
    public void A_renewal_is_noticed_through_a_relative_link_in_a_linked_directory()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Links need a privilege.");
        string root = Path.GetDirectoryName(_authority.Issue("node.pem", ["n1"]))!;
        File.CreateSymbolicLink(Path.Combine(Directory.CreateDirectory(Path.Combine(root, "live/x")).FullName, "cert"), "../../node.pem");
        Directory.CreateSymbolicLink(Path.Combine(root, "tls"), "live/x");
        var time = new FakeTimeProvider();
        var store = new CertificateStore(new CertificateFiles(Path.Combine(root, "tls/cert"), "", "", ""), time);

        File.SetLastWriteTimeUtc(_authority.Issue("node.pem", ["renewed"]), DateTime.UtcNow.AddSeconds(5));
        time.Advance(TimeSpan.FromSeconds(2));

        Assert.Equal("CN=renewed", store.Current.Own!.TargetCertificate.Subject);
    }

    [Fact]
    public void A_node_refuses_a_certificate_that_is_for_another_node_or_missing()
    {
        var options = new ConsensusOptions { NodeId = "n1" };
        options.Security.EnableMtls = true;
        options.Security.CaFile = _authority.CaFile;
        options.Security.CertFile = _authority.Issue("node.pem", ["n7"]);
        using var loggers = new RecordedWarnings();
        Assert.Contains("is for n7, 127.0.0.1, and this node is 'n1'", Refusal(), StringComparison.Ordinal);
        options.Security.CertFile = "/missing/node.pem";
        Assert.Contains(
            "/missing/node.pem (security.cert_file) can't be used: the file doesn't exist.", Refusal(), StringComparison.Ordinal);

        string Refusal() => Assert.Throws<InvalidConfigurationException>(() => new NodeSecurity(
            new NodeConfiguration(options, NodeAddresses.Of(options), []),
            new LiveOptions(new ConfigurationManager(), []),
            loggers.CreateLogger<NodeSecurity>())).Message;
    }

    public void Dispose() => _authority.Dispose();

    private static string ReadError(CertificateFiles files) =>
        Assert.Throws<InvalidConfigurationException>(() => CertificateSet.Read(files)).Message;
}
