namespace ReplicatedState.Client;

/// <summary>The files of a process's certificate and of the authorities that it trusts. Empty names: none.</summary>
/// <param name="CertFile">The certificate, in PEM or as PFX.</param>
/// <param name="KeyFile">The private key in PEM, if it isn't in <paramref name="CertFile"/>.</param>
/// <param name="KeyPassword">The password of the private key.</param>
/// <param name="CaFile">The authorities in PEM.</param>
internal sealed record CertificateFiles(string CertFile, string KeyFile, string KeyPassword, string CaFile);
