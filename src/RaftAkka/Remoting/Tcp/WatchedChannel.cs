using System.Net.Sockets;
using RaftAkka.Dispatch;
using RaftAkka.Platform;

namespace RaftAkka.Tcp;

/// <summary>An unencrypted channel whose socket the <see cref="SocketThreads"/> poll.</summary>
internal sealed class WatchedChannel : ByteChannel
{
    private readonly SocketWatch _watch;
    private readonly Action _onReadable;
    private readonly Action _onWritable;
    private ArraySegment<byte> _into;
    private ReadOnlyMemory<byte> _unsent;
    private int _sendBufferBytes;
    private int _receivedBytes;
    private SocketError _receiveError;
    private SocketError _sendError;

    public WatchedChannel(SocketWatch watch)
    {
        _watch = watch;
        watch.Socket.Blocking = false;
        _onReadable = () =>
        {
            if (!ReceiveOrWait()) Received();
        };
        _onWritable = () =>
        {
            if (!SendOrWait()) Sent();
        };
    }

    public override int ReceivedBytes => _receivedBytes;

    public override SocketError ReceiveError => _receiveError;

    public override SocketError SendError => _sendError;

    public override int Held => (_into.Array?.Length ?? 0) + _sendBufferBytes;

    public override bool Receive(ArraySegment<byte> into)
    {
        _into = into;
        if (!SocketThreads.IsCurrent) return ReceiveOrWait();

        _watch.When(Readiness.Readable, _onReadable);
        return true;
    }

    public override bool Send(byte[] bytes, int count)
    {
        (_unsent, _sendBufferBytes) = (bytes.AsMemory(0, count), bytes.Length);
        return SendOrWait();
    }

    public override void ReleaseSent() => (_unsent, _sendBufferBytes) = (default, 0);

    public override void EndReceiving() => _into = default;

    public override void EndSending() => ReleaseSent();

    public override bool SendEnd() => TryShutdown(_watch.Socket, SocketShutdown.Send);

    public override TimeSpan RoundTrip() => RoundTripOf(_watch.Socket);

    public override void Close()
    {
        TryShutdown(_watch.Socket, SocketShutdown.Both);
        _watch.Socket.Dispose();
        _watch.Close();
    }

    /// <returns>
    /// True if it is now waiting for the socket. Another thread may then already be running the callback.
    /// </returns>
    private bool ReceiveOrWait()
    {
        _receivedBytes = _watch.Receive(_into, out _receiveError);
        if (_receiveError != SocketError.WouldBlock) return false;

        _watch.When(Readiness.Readable, _onReadable);
        return true;
    }

    /// <returns>True if it is now waiting for the socket.</returns>
    private bool SendOrWait()
    {
        _sendError = _watch.Send(ref _unsent);
        if (_sendError != SocketError.WouldBlock) return false;

        _watch.When(Readiness.Writable, _onWritable);
        return true;
    }
}
