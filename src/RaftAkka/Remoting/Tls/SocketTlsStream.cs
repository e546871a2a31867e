using System.Net.Security;
using System.Net.Sockets;
using RaftAkka.Dispatch;

namespace RaftAkka.Tls;

/// <summary>TLS over a socket, with access to the stream of encrypted bytes.</summary>
internal sealed class SocketTlsStream(Socket socket)
    : SslStream(new ReadAheadStream(socket, SocketWatch.TryCreate(socket)))
{
    public ReadAheadStream Encrypted => (ReadAheadStream)InnerStream;

    /// <summary>The other side's certificate after the handshake; null with a secret.</summary>
    public PeerCertificate? Peer { get; set; }
}
