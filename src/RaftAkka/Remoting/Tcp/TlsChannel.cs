using System.Net.Security;
using System.Net.Sockets;
using System.Runtime.CompilerServices;
using RaftAkka.Tls;

namespace RaftAkka.Tcp;

/// <summary>An encrypted channel, after the TLS handshake.</summary>
#pragma warning disable CA1001 // Close disposes the stream.
#pragma warning disable CA2012 // Each ValueTask is awaited once, through its awaiter, which saves the allocation of a Task.
internal sealed class TlsChannel : ByteChannel
{
    private readonly Socket _socket;
    private readonly SslStream _stream;
    private readonly ReadAheadStream _encrypted;
    private readonly Action _onReceived;
    private readonly Action _onSent;
    private ConfiguredValueTaskAwaitable<int>.ConfiguredValueTaskAwaiter _receiving;
    private ConfiguredValueTaskAwaitable.ConfiguredValueTaskAwaiter _sending;
    private int _receivedBytes;
    private SocketError _receiveError;
    private SocketError _sendError;

    public TlsChannel(Socket socket, SslStream stream)
    {
        (_socket, _stream, _encrypted) = (socket, stream, ((SocketTlsStream)stream).Encrypted);
        _encrypted.Pauses.Begin();   // The handshake has ended its reads.

        // Report partial progress: TLS only decrypts whole records, and one record can take longer than an
        // election timeout to arrive.
        _encrypted.Waiting = () =>
        {
            if (_encrypted.HasReturnedBytes) ReceivedPart();
        };
        _onReceived = () =>
        {
            CompleteReceive();
            Received();
        };
        _onSent = () =>
        {
            CompleteSend();
            Sent();
        };
    }

    public override int ReceivedBytes => _receivedBytes;

    public override SocketError ReceiveError => _receiveError;

    public override SocketError SendError => _sendError;

    public override int Held => 0;   // The stream rents its buffers from a pool.

    public override int ReadsMax => 4 * base.ReadsMax;   // A read may return one record, a quarter of a full buffer.

    public override bool Receive(ArraySegment<byte> into)
    {
        _encrypted.HasReturnedBytes = false;
        _encrypted.Pauses.End();
        try
        {
            _receiving = _stream.ReadAsync(into.AsMemory()).ConfigureAwait(false).GetAwaiter();
        }
        catch (Exception e) when (IsOfConnection(e))
        {
            (_receivedBytes, _receiveError) = (0, ErrorOf(e));
            _encrypted.Pauses.Begin();
            return false;
        }

        if (!_receiving.IsCompleted)
        {
            _receiving.UnsafeOnCompleted(_onReceived);
            return true;
        }

        CompleteReceive();
        return false;
    }

    public override bool Send(byte[] bytes, int count)
    {
        try
        {
            _sending = _stream.WriteAsync(bytes.AsMemory(0, count)).ConfigureAwait(false).GetAwaiter();
        }
        catch (Exception e) when (IsOfConnection(e))
        {
            _sendError = ErrorOf(e);
            return false;
        }

        if (!_sending.IsCompleted)
        {
            _sending.UnsafeOnCompleted(_onSent);
            return true;
        }

        CompleteSend();
        return false;
    }

    public override void ReleaseSent() => _sending = default;

    public override void EndReceiving() => _receiving = default;

    public override void EndSending() => _sending = default;

    public override bool SendEnd()
    {
        _encrypted.Pauses.Run(() => _ = SendEndAsync());
        return true;
    }

    public override TimeSpan RoundTrip() => RoundTripOf(_socket);

    public override void Close()
    {
        TryShutdown(_socket, SocketShutdown.Both);
        _socket.Dispose();
        _stream.Dispose();
    }

    // Send TLS's close_notify first. Without it, the other side could not tell this close from one that an
    // attacker forged.
    private async Task SendEndAsync()
    {
        try
        {
            await _stream.ShutdownAsync().ConfigureAwait(false);
        }
        catch (Exception e) when (IsOfConnection(e))
        {
            _sendError = ErrorOf(e);
        }

        TryShutdown(_socket, SocketShutdown.Send);
    }

    private void CompleteReceive()
    {
        _encrypted.Pauses.Begin();
        try
        {
            (_receivedBytes, _receiveError) = (_receiving.GetResult(), SocketError.Success);
        }
        catch (Exception e) when (IsOfConnection(e))
        {
            (_receivedBytes, _receiveError) = (0, ErrorOf(e));
        }
    }

    private void CompleteSend()
    {
        try
        {
            _sending.GetResult();
            _sendError = SocketError.Success;
        }
        catch (Exception e) when (IsOfConnection(e))
        {
            _sendError = ErrorOf(e);
        }
    }

    // Invalid or modified TLS records also cause an IOException.
    private static bool IsOfConnection(Exception e) =>
        e is IOException or ObjectDisposedException or InvalidOperationException or SocketException;

    private static SocketError ErrorOf(Exception e) => e switch
    {
        ObjectDisposedException => SocketError.OperationAborted,
        SocketException socket => socket.SocketErrorCode,
        { InnerException: SocketException inner } => inner.SocketErrorCode,
        _ => SocketError.ProtocolOption,
    };
}
