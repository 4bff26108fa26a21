using System.IO.Pipelines;
using System.Net.Security;

namespace ReplicatedState.Client;

/// <summary>Tries a certificate in a handshake in memory. Only the system's TLS library knows which keys and digests it refuses.</summary>
internal static class TrialHandshake
{
    private const int WaitMsMax = 2000;

    /// <summary>Why TLS can't use a certificate as server and as client; null if it can, or if the trial doesn't end in time.</summary>
    public static string? ProblemOf(SslStreamCertificateContext own)
    {
        // Both sides run on this thread, so a busy thread pool doesn't hold up the connections that wait for the files.
        var inline = new PipeOptions(
            readerScheduler: PipeScheduler.Inline, writerScheduler: PipeScheduler.Inline, useSynchronizationContext: false);
        Pipe toServer = new(inline), toClient = new(inline);
        using var server = new SslStream(new PipeEnd(toServer.Reader, toClient.Writer));
        using var client = new SslStream(new PipeEnd(toClient.Reader, toServer.Writer));
        using var end = new CancellationTokenSource(WaitMsMax);
        try
        {
#pragma warning disable CA5359 // The other side is this process.
            Task serving = server.AuthenticateAsServerAsync(
                new SslServerAuthenticationOptions
                {
                    ServerCertificateContext = own,
                    ClientCertificateRequired = true,
                    AllowTlsResume = false,
                    CertificateChainPolicy = CertificateCheck.WithoutSearch(),
                    RemoteCertificateValidationCallback = static (_, presented, _, _) => presented is not null,
                },
                end.Token);
            Task calling = client.AuthenticateAsClientAsync(
                new SslClientAuthenticationOptions
                {
                    TargetHost = "trial",
                    ClientCertificateContext = own,
                    AllowTlsResume = false,
                    CertificateChainPolicy = CertificateCheck.WithoutSearch(),
                    RemoteCertificateValidationCallback = static (_, _, _, _) => true,
                },
                end.Token);
#pragma warning restore CA5359

            // A side that fails may send no alert, so the other would wait.
            if (Task.WaitAny(serving, calling) is var first && (first == 0 ? serving : calling).IsFaulted)
                end.Cancel();
            Task.WhenAll(serving, calling).GetAwaiter().GetResult();
            return null;
        }
        catch (OperationCanceledException)
        {
            return null;
        }
        catch (Exception failure)
        {
            return $"this system's TLS refuses it ({failure.GetBaseException().Message.TrimEnd('.')}). "
                + "Use RSA with at least 2048 bits, or ECDSA with P-256 or P-384, and SHA-256";
        }
    }

    private sealed class PipeEnd(PipeReader reader, PipeWriter writer) : Stream
    {
        private readonly Stream _input = reader.AsStream();

        public override bool CanRead => true;

        public override bool CanWrite => true;

        public override bool CanSeek => false;

        public override long Length => throw new NotSupportedException();

        public override long Position { get => throw new NotSupportedException(); set => throw new NotSupportedException(); }

        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
            _input.ReadAsync(buffer, cancellationToken);

        public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default) =>
            await writer.WriteAsync(buffer, cancellationToken).ConfigureAwait(false);

        public override Task FlushAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public override void Flush()
        {
            // Each write flushes.
        }

        public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

        public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

        public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

        public override void SetLength(long value) => throw new NotSupportedException();
    }
}
