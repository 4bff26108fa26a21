namespace ReplicatedState.Client;

/// <summary>Provides the certificates for the next connection. Safe for concurrent use.</summary>
/// <param name="files">The files, which are read at once.</param>
/// <param name="time">The clock.</param>
/// <param name="onProblem">Called with a message if changed files can't be used. What they held before stays in use.</param>
/// <param name="check">Returns why certificates can't be used; null if they can. By default, only a renewal's dates are checked.</param>
internal sealed class CertificateStore(
    CertificateFiles files, TimeProvider time, Action<string>? onProblem = null, Func<CertificateSet, string?>? check = null)
    : ReloadedFiles<CertificateSet>([files.CertFile, files.KeyFile, files.CaFile], () => ReadFirst(files, check), time, onProblem)
{
    /// <summary>
    /// Takes the own certificate and the authorities together, or else one of them. A faulty certificate must not keep a removed authority
    /// trusted, and a faulty file of authorities must not let the certificate expire.
    /// </summary>
    protected override (CertificateSet Content, string? Problem) Reread()
    {
        CertificateSet former = Last;
        string? problem = null;
        CertificateSet trusting = TryRead(former, set => set.WithAuthorities(files));
        CertificateSet both = TryRead(trusting, set => set.WithOwn(files));
        if ((problem ??= ProblemOf(both, former)) is null)
            return (both, null);

        // If each half passes alone, the authorities are more likely wrong: peers may have their next certificates already.
        CertificateSet[] halves = [TryRead(former, set => set.WithOwn(files)), trusting];
        return (Array.Find(halves, half => !half.HasCertificatesOf(former) && ProblemOf(half, former) is null) ?? former, problem);

        CertificateSet TryRead(CertificateSet before, Func<CertificateSet, CertificateSet> read)
        {
            try
            {
                return read(before);
            }
            catch (InvalidConfigurationException unusable)
            {
                problem ??= unusable.Message;
                return before;
            }
        }
    }

    private static CertificateSet ReadFirst(CertificateFiles files, Func<CertificateSet, string?>? check)
    {
        CertificateSet read = CertificateSet.Read(files);
        return check?.Invoke(read) is { } problem ? throw new InvalidConfigurationException(problem) : read;
    }

    /// <summary>A flaw that the certificate in use has too is no reason to keep that one.</summary>
    private string? ProblemOf(CertificateSet next, CertificateSet former)
    {
        if (next.Own is { } own && former.Own is { } used && own != used)
        {
            if (check is null && CertificateCheck.DateProblemOf(own.TargetCertificate) is { } dates
                && CertificateCheck.DateProblemOf(used.TargetCertificate) is null)
                return $"The certificate in {files.CertFile} (security.cert_file) {dates}.";
            if (TrialHandshake.ProblemOf(own) is { } refusal && TrialHandshake.ProblemOf(used) is null)
                return $"{files.CertFile} (security.cert_file) can't be used: {refusal}.";
        }

        return check?.Invoke(next);
    }
}
