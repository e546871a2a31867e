using System.Net.Sockets;

namespace RaftAkka.Tcp;

/// <summary>
/// An unencrypted channel that uses .NET's asynchronous socket calls. Its callbacks run on the thread pool.
/// </summary>
#pragma warning disable CA1001 // EndReceiving and EndSending dispose the fields, each on the thread that used its own last.
internal sealed class PlainChannel : ByteChannel
#pragma warning restore CA1001
{
    private readonly Socket _socket;

    // True: the callbacks do not capture the execution context of the thread that starts the operation.
    private readonly SocketAsyncEventArgs _receiving = new(true);
    private readonly SocketAsyncEventArgs _sending = new(true);

    public PlainChannel(Socket socket)
    {
        _socket = socket;
        _receiving.Completed += (_, _) => Received();
        _sending.Completed += (_, _) => Sent();
    }

    public override int ReceivedBytes => _receiving.BytesTransferred;

    public override SocketError ReceiveError => _receiving.SocketError;

    public override SocketError SendError => _sending.SocketError;

    public override int Held => (_receiving.Buffer?.Length ?? 0) + (_sending.Buffer?.Length ?? 0);

    public override bool Receive(ArraySegment<byte> into)
    {
        _receiving.SetBuffer(into.Array, into.Offset, into.Count);
        return _socket.ReceiveAsync(_receiving);
    }

    public override bool Send(byte[] bytes, int count)
    {
        _sending.SetBuffer(bytes, 0, count);
        return _socket.SendAsync(_sending);
    }

    public override void ReleaseSent() => _sending.SetBuffer(null, 0, 0);

    public override void EndReceiving()
    {
        _receiving.SetBuffer(null, 0, 0);
        _receiving.Dispose();
    }

    public override void EndSending() => _sending.Dispose();

    public override bool SendEnd() => TryShutdown(_socket, SocketShutdown.Send);

    public override TimeSpan RoundTrip() => RoundTripOf(_socket);

    public override void Close()
    {
        TryShutdown(_socket, SocketShutdown.Both);
        _socket.Dispose();
    }
}
