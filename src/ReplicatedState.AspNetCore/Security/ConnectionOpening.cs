using Microsoft.AspNetCore.Connections;

namespace ReplicatedState.AspNetCore.Security;

/// <summary>Aborts a connection if the server stops before its TLS handshake has ended; a feature of the connection.</summary>
/// <remarks>Kestrel closes only connections that have reached HTTP, and waits for the others until their handshake times out.</remarks>
internal sealed class ConnectionOpening(ConnectionContext connection, CancellationToken closeRequested) : IDisposable
{
    private readonly CancellationTokenRegistration _abort =
        closeRequested.Register(() => connection.Abort(new ConnectionAbortedException("The server stops.")));

    /// <summary>Leaves the closing to the protocol, which lets requests end.</summary>
    public void Dispose() => _abort.Dispose();
}
