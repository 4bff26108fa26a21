namespace ReplicatedState.Client;

/// <summary>Provides the certificates for the next connection. Safe for concurrent use.</summary>
/// <param name="files">The files, which are read at once.</param>
/// <param name="time">The clock.</param>
/// <param name="onProblem">Called with a message if changed files can't be used. The certificates from before stay in use.</param>
/// <param name="check">Returns why certificates can't be used; null if they can.</param>
internal sealed class CertificateStore(
    CertificateFiles files, TimeProvider time, Action<string>? onProblem = null, Func<CertificateSet, string?>? check = null)
    : ReloadedFiles<CertificateSet>([files.CertFile, files.KeyFile, files.CaFile], () => Read(files, check), time, onProblem)
{
    private static CertificateSet Read(CertificateFiles files, Func<CertificateSet, string?>? check)
    {
        CertificateSet read = CertificateSet.Read(files);
        return check?.Invoke(read) is { } problem ? throw new InvalidConfigurationException(problem) : read;
    }
}
