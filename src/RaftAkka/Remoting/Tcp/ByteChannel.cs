using System.Net.Sockets;

namespace RaftAkka.Tcp;

/// <summary>
/// The bytes of one connection, plain or encrypted. At most one receive and one send are in progress. As with
/// <see cref="SocketAsyncEventArgs"/>, an operation either completes before its method returns or calls back later.
/// </summary>
internal abstract class ByteChannel
{
    /// <summary>The callback of a receive that completes later.</summary>
    public Action Received { get; set; } = static () => { };

    /// <summary>The callback of a receive that has got bytes, but needs more before it can complete.</summary>
    public Action ReceivedPart { get; set; } = static () => { };

    /// <summary>The callback of a send that completes later.</summary>
    public Action Sent { get; set; } = static () => { };

    /// <summary>The number of bytes in the last receive; 0 at the end of the stream.</summary>
    public abstract int ReceivedBytes { get; }

    /// <summary>The result of the last receive.</summary>
    public abstract SocketError ReceiveError { get; }

    /// <summary>The result of the last send.</summary>
    public abstract SocketError SendError { get; }

    /// <summary>The size of the buffers in use.</summary>
    public abstract int Held { get; }

    /// <summary>After this many reads in a row, the thread serves another socket.</summary>
    public virtual int ReadsMax => 8;

    /// <returns>Whether it completes later.</returns>
    /// <exception cref="ObjectDisposedException">The channel is closed.</exception>
    public abstract bool Receive(ArraySegment<byte> into);

    /// <returns>Whether it completes later.</returns>
    /// <exception cref="ObjectDisposedException">The channel is closed.</exception>
    public abstract bool Send(byte[] bytes, int count);

    /// <summary>Releases the buffer of the last send.</summary>
    public abstract void ReleaseSent();

    /// <summary>Call after the last receive; its buffer is released.</summary>
    public abstract void EndReceiving();

    /// <summary>Call after the last send.</summary>
    public abstract void EndSending();

    /// <summary>Half-closes the connection: nothing more is sent, but data can still be received.</summary>
    /// <returns>False if the connection has already closed.</returns>
    public abstract bool SendEnd();

    /// <summary>Closes the connection. Operations in progress fail.</summary>
    public abstract void Close();

    /// <summary>TCP's smoothed round trip; zero if the system does not tell, or the connection is closed.</summary>
    public abstract TimeSpan RoundTrip();

    protected static TimeSpan RoundTripOf(Socket socket)
    {
        // tcp(7): the option TCP_INFO, and the place of tcpi_rtt in it.
        const int TcpInfo = 11, RoundTripAt = 68;
        Span<byte> info = stackalloc byte[RoundTripAt + sizeof(uint)];
        try
        {
            if (OperatingSystem.IsLinux()) socket.GetRawSocketOption((int)ProtocolType.Tcp, TcpInfo, info);
            return TimeSpan.FromMicroseconds(BitConverter.ToUInt32(info[RoundTripAt..]));
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            return TimeSpan.Zero;
        }
    }

    protected static bool TryShutdown(Socket socket, SocketShutdown what)
    {
        try
        {
            socket.Shutdown(what);
            return true;
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            return false;   // The other side has already closed.
        }
    }
}
