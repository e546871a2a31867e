using System.Net;
using System.Net.Sockets;
using Akka.Remote.Transport;
using Google.Protobuf;
using RaftAkka.Inbound;

namespace RaftAkka.Tcp;

/// <summary>
/// A connection of a client that does not listen. Its handshake has an incarnation id (Akka's uid) of its
/// own. After a change of the network, the client's earlier connection still looks open at the server. With
/// the same id, Akka would answer on that one, and later try to dial the client. With a new id, Akka replaces
/// it at once. Only system messages depend on the id, and such a client has none.
/// </summary>
internal sealed class RoamingConnection : AssociationHandle
{
    // Akka sends a heartbeat every second, which is every second check.
    private const int SuspectAfterChecks = 3;

    private static int _lastUid;

    private readonly TcpConnection _connection;
    private bool _hasSentHandshake;

    public RoamingConnection(TcpConnection connection)
        : base(connection.LocalAddress, connection.RemoteAddress) =>
        (_connection, ReadHandlerSource) = (connection, connection.ReadHandlerSource);

    /// <summary>Closes a silent connection of a former network: its timeout could cost a lock.</summary>
    public static void CloseIfLeftBehind(TcpConnection connection, Socket socket)
    {
        if (connection.ChecksWithoutBytes >= SuspectAfterChecks && HasNewRoute(socket))
            connection.Close(DisassociateInfo.Shutdown);
    }

    /// <summary>Whether a new connection would have another source address. Sends no packet.</summary>
    public static bool HasNewRoute(Socket socket)
    {
        try
        {
            using var probe = new Socket(socket.AddressFamily, SocketType.Dgram, ProtocolType.Udp);
            probe.Connect(socket.RemoteEndPoint!);
            var source = ((IPEndPoint)probe.LocalEndPoint!).Address;
            return !source.Equals(((IPEndPoint)socket.LocalEndPoint!).Address);
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            return false;   // There is no route at all, and the old one may come back.
        }
    }

    public override bool Write(ByteString payload)
    {
        if (_hasSentHandshake) return _connection.Write(payload);

        _hasSentHandshake = true;
        return _connection.Write(Handshake.WithUid(payload.Span, Interlocked.Increment(ref _lastUid)));
    }

#pragma warning disable CS0672, CS0618 // Obsolete for callers, but Akka's overload with a reason calls it.
    public override void Disassociate() => _connection.Disassociate();
#pragma warning restore CS0672, CS0618
}
