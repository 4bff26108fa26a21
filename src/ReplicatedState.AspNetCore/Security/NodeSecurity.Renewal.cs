using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.Logging;
using ReplicatedState.Client;

namespace ReplicatedState.AspNetCore.Security;

// Checks the node's own certificate files, at the start and when they change.
internal sealed partial class NodeSecurity
{
    /// <summary>Why certificates can't be used; null if they can. Flaws that may be intended are only logged.</summary>
    private string? Examine(CertificateSet next, ILogger logger)
    {
        if ((NameProblemOf(next) ?? (Certificates is null ? null : RenewalProblemOf(next))) is { } problem)
            return problem;
        if (next.IgnoredAuthorities > 0)
            PemWarning.Log(logger, "security.ca_file", _options.CaFile, next.IgnoredAuthorities);
        if (_options.SkipVerify || Certificates?.Last is not { } former || next.Own is not { } own)
            return null;
        if (LostHostOf(own.TargetCertificate) is { } lost)
            LogDoubtful(logger, "clients", lost);
        if (former.Authorities is not null && ChainProblemOf(own, former.Authorities) is { } unknown
            && former.Own is { } used && ChainProblemOf(used, former.Authorities) is null)
            LogDoubtful(logger, "nodes and clients that still have the former security.ca_file", unknown);
        return null;
    }

    /// <summary>A running node keeps its certificate rather than take one that the others would refuse at the next connection.</summary>
    private string? RenewalProblemOf(CertificateSet certificates)
    {
        if (_options.SkipVerify || certificates.Own is not { } own)
            return null;

        // Without ca_file, callers may trust an authority that this computer doesn't.
        string? problem = certificates.Authorities is null
            ? CertificateCheck.OwnProblemOf(own.TargetCertificate)
            : ChainProblemOf(own, certificates.Authorities);

        // The names are checked last. If .NET can't read those of the certificate in use either, the callers are other programs.
        if (problem == CertificateCheck.NamesProblemOf(own.TargetCertificate)
            && Certificates?.Last.Own is { } used && CertificateCheck.NamesProblemOf(used.TargetCertificate) is not null)
            return null;
        if (!_options.EnableMtls)
            problem ??= LostHostOf(own.TargetCertificate);
        return problem is null ? null : $"Others would refuse this node: {problem}.";
    }

    private string? ChainProblemOf(SslStreamCertificateContext own, X509Certificate2Collection authorities)
    {
        using var presented = new X509Chain();
        presented.ChainPolicy.ExtraStore.AddRange(own.IntermediateCertificates.ToArray());

        // New connections wait meanwhile. A download changes the verdict only without mutual TLS.
        TimeSpan download = TimeSpan.FromSeconds(_options.EnableMtls ? 0 : 2);
        X509Certificate2 certificate = own.TargetCertificate;
        return CertificateCheck.ProblemOf(certificate, presented, authorities, isServer: true, host: null, download)
            ?? (_options.EnableMtls ? CertificateCheck.ProblemOf(certificate, presented, authorities, isServer: false, null) : null);
    }

    /// <summary>If the certificate in use lacks the host too, the others reach this node in another way.</summary>
    private string? LostHostOf(X509Certificate2 next) =>
        _dialledHost is { } host && Certificates?.Last.Own is { } used
        && (CertificateCheck.NamesProblemOf(used.TargetCertificate) ?? CertificateCheck.HostProblemOf(used.TargetCertificate, host)) is null
            ? CertificateCheck.HostProblemOf(next, host)
            : null;

    /// <summary>With mutual TLS, the other nodes accept only a certificate with this node's name.</summary>
    private string? NameProblemOf(CertificateSet certificates)
    {
        if (!_options.EnableMtls || certificates.Own?.TargetCertificate is not { } own)
            return null;
        if (CertificateCheck.NamesProblemOf(own) is { } unreadable)
            return $"{_options.CertFile} (security.cert_file) can't be used: {unreadable}.";
        IReadOnlyList<string> names = CertificateCheck.NamesOf(own);
        return names.Contains(NodeName, StringComparer.OrdinalIgnoreCase)
            ? null
            : $"The certificate in {_options.CertFile} (security.cert_file) is for {string.Join(", ", names)}, and this node is "
                + $"'{NodeName}': the other nodes would refuse it. Issue one with the node_id among the names.";
    }

    [LoggerMessage(
        120,
        LogLevel.Warning,
        "The changed certificate files can't be used, so the node keeps the certificates from before: {Problem} "
        + "It keeps trying, and takes the certificate or the authorities alone if they pass.")]
    private static partial void LogNotReloaded(ILogger logger, string problem);

    [LoggerMessage(144, LogLevel.Warning, "The node's certificate has a flaw. {Problem}")]
    private static partial void LogFlawed(ILogger logger, string problem);

    [LoggerMessage(148, LogLevel.Warning, "The node uses its renewed certificate, but {Callers} will refuse the node: {Problem}.")]
    private static partial void LogDoubtful(ILogger logger, string callers, string problem);
}
