using System.Net;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Remote.Transport;
using Google.Protobuf;
using RaftAkka.Dispatch;
using RaftAkka.Inbound;
using RaftAkka.Telemetry;

namespace RaftAkka.Tcp;

/// <summary>
/// One connection, which carries frames of four bytes of length and a payload. Received frames pass the
/// inbound gate and reach the listener in order. Written frames are sent in order, in as few calls to the
/// socket as possible: after the run queue of the writing thread is drained, or, while a send is in progress,
/// when it completes. Any thread may write; one thread at a time reads.
/// </summary>
/// <remarks>
/// Akka keeps references to a connection long after it has closed, so a closed one holds neither buffers nor
/// a listener.
/// </remarks>
internal sealed partial class TcpConnection : AssociationHandle, RunQueue.IBufferedOutput, IDisposable
{
    private readonly ByteChannel _channel;
    private readonly TcpSettings _settings;
    private readonly TcpTransport _transport;
    private readonly InboundGate? _inbound;
    private readonly FrameReader _input;
    private readonly Lock _gate = new();

    // Guarded by _gate. After Disassociate the connection is ending: it sends what is queued and ignores what
    // arrives.
    private readonly SendQueue _queued = new();
    private SendQueue.Chunk _inFlight;
    private IHandleEventListener? _listener;
    private long _unsent;
    private bool _hasWritten;
    private bool _hasPartOfFrame;   // After an exception. The other side would take the next frame for the rest.
    private bool _isFlushDue;
    private bool _isSending;
    private bool _isReading;
    private volatile bool _isHalfClosed;
    private volatile bool _isClosed;
    private DisassociateInfo _closeReason;
    private volatile ReadHandoffs.Link? _link;

    public TcpConnection(
        ByteChannel channel, Address local, Address remote, IPAddress host, TcpTransport transport, InboundGate? inbound)
        : base(local, remote)
    {
        (_channel, Host, _transport, _inbound) = (channel, host, transport, inbound);
        _settings = transport.Settings;

        // Before the handshake, only small frames are accepted.
        _input = new FrameReader(inbound is null ? _settings.FrameBytesMax : FirstFrameBytesMax, _settings.IsLittleEndian);
        (_channel.Received, _channel.Sent) = (OnReceived, OnSent);
        _channel.ReceivedPart = () => ProcessWithRunQueue(static me => me.NoteProgress(isInsideFrame: true));
        ReadHandlerSource.Task.ContinueWith(
            (listener, me) => ((TcpConnection)me!).Start(listener.Result), this, CancellationToken.None,
            TaskContinuationOptions.ExecuteSynchronously | TaskContinuationOptions.OnlyOnRanToCompletion,
            TaskScheduler.Default);
    }

    /// <summary>The other side's IP address.</summary>
    public IPAddress Host { get; }

    /// <summary>The owner of the connection: the other side's certificate, or its IP address without TLS.</summary>
    public required string Identity { get; init; }

    /// <summary>The address in the other side's handshake; null before the handshake, or if it is not checked.</summary>
    public Address? Origin => _inbound?.Origin;

    /// <summary>Whether the other side opened the connection.</summary>
    public required bool IsIncoming { get; init; }

    /// <summary>
    /// Queues a frame. With too many unsent bytes it closes the connection instead of returning false: Akka
    /// would then keep all messages in memory, without a limit, and retry. See <see cref="Unsent"/>.
    /// </summary>
    public override bool Write(ByteString payload)
    {
        var frame = new OutgoingFrame(payload.Span);
        if (_transport.Splicer?.TryComplete(payload.Span, out frame) == false) return false;
        if (frame.Message is { } message && frame.Length > _settings.FrameBytesMax)
        {
            // Akka has only checked the size with the placeholder.
            _transport.Log.Error(
                LogId.TransportFailed, "A message to {0} was dropped: its {1} takes {2} bytes, and maximum-frame-size is {3}.",
                RemoteAddress, message.GetType().Name, frame.Length, _settings.FrameBytesMax);
            return true;
        }

        _inbound?.OnSending(payload.Span);
        return Queue(frame);
    }

    private bool Queue(in OutgoingFrame frame)
    {
        long unsent;
        bool mustFlush;
        try
        {
            lock (_gate)
            {
                // Akka would retry a refused handshake until its timeout, and keep the peer's other connections waiting meanwhile.
                var isHandshake = !IsIncoming && !_hasWritten;
                _hasWritten = true;
                if (_isHalfClosed || _isClosed || _hasPartOfFrame) return isHandshake;

                _hasPartOfFrame = true;
                _queued.Add(frame, _settings.IsLittleEndian);
                _hasPartOfFrame = false;
                unsent = CountUnsent();
                mustFlush = !_isFlushDue && !_isSending;
                if (mustFlush) _isFlushDue = true;
            }
        }
        catch (Exception e)
        {
            Abort(e);
            return false;
        }

        if (unsent > _settings.UnsentBytesMax) CloseAsSlowReader();
        else if (_transport.HoldsTooMuchUnsent) _transport.CloseSlowestReader();

        if (mustFlush && RunQueue.Current is { } runQueue) runQueue.FlushOnDrain(this);
        else if (mustFlush) Flush();
        return true;
    }

    public void Flush()
    {
        if (TryTakeWaiting(sends: false)) Send();
    }

    /// <summary>
    /// Sends the queued frames, the last of which is Akka's disassociate message, then half-closes the
    /// connection. Closing the socket at once would discard unsent frames if data arrives meanwhile. The
    /// other side closes when it has read the message; if it does not, the transport closes the connection
    /// after the linger timeout.
    /// </summary>
#pragma warning disable CS0672 // The method is obsolete for callers, but Akka's overload with a reason still calls it.
    public override void Disassociate()
#pragma warning restore CS0672
    {
        lock (_gate)
        {
            if (_isHalfClosed || _isClosed) return;
            _isHalfClosed = true;
        }

        if (_link is { } link) _transport.Handoffs.OnDisassociated(link);
        Flush();
        ShutdownSendWhenDrained();
        _transport.CloseAfterLinger(this);
    }

    /// <summary>From now on, this connection closes if Akka may have stopped reading it for good.</summary>
    public void Attach(ReadHandoffs.Link link)
    {
        lock (_gate) _link = link;
        _transport.Handoffs.Attach(link, () => Close(ReasonForLoss));
        if (_isClosed) Detach();   // Close may have run before there was a link.
    }

    /// <summary>Call when this connection has closed. Closes those that Akka no longer reads because of it.</summary>
    public void Detach()
    {
        if (_link is { } link) _transport.Handoffs.Remove(link, wasUsed: _inbound is { HasMessages: true });
    }

    /// <summary>Closes the connection and notifies the listener. Further calls have no effect.</summary>
    public void Close(DisassociateInfo why)
    {
        IHandleEventListener? listener;
        bool isReading, isSending;
        lock (_gate)
        {
            if (_isClosed) return;
            (_isClosed, _closeReason) = (true, why);
            (listener, _listener) = (_listener, null);
            (isReading, isSending) = (_isReading, _isSending);
            CountUnsent();
            _queued.Clear();
            if (!isSending) _inFlight = default;
        }

        _transport.Forget(this);
        _channel.Close();

        // An operation in progress fails with the socket, and its thread then returns the buffer.
        if (!isReading) EndReading();
        if (!isSending) _channel.EndSending();
        listener?.Notify(new Disassociated(why));
    }

    /// <summary>Closes the connection without notifying the listener.</summary>
    public void Dispose()
    {
        lock (_gate) _listener = null;
        Close(DisassociateInfo.Unknown);
    }

    private void Start(IHandleEventListener listener)
    {
        lock (_gate)
        {
            if (!_isClosed) (_listener, _isReading, listener) = (listener, true, null!);
        }

        if (listener is null) Read();
        else listener.Notify(new Disassociated(_closeReason));   // Close ran before there was a listener.
    }

    // Call with the lock.
    private long CountUnsent()
    {
        var unsent = _isClosed || _inbound is { IsShared: true } ? 0 : _queued.Count + _inFlight.Count;
        _transport.CountUnsent(unsent - _unsent);
        return _unsent = unsent;
    }

    private bool TryTakeWaiting(bool sends)
    {
        lock (_gate)
        {
            if (!sends) _isFlushDue = false;
            if (_isClosed || _isSending != sends) return false;

            _isSending = _queued.TryTake(out _inFlight);
            return _isSending;
        }
    }

    private void Send()
    {
        try
        {
            do
            {
                Traffic?.OnSent(_inFlight.Count);
                if (_channel.Send(_inFlight.Bytes, _inFlight.Count)) return;   // OnSent is called when it completes.
            }
            while (HasSent() && TryTakeWaiting(sends: true));

            ShutdownSendWhenDrained();
        }
        catch (ObjectDisposedException)
        {
            EndSending();   // Close has run on another thread and notified the listener.
        }
        catch (Exception e)
        {
            Abort(e);
            EndSending();
        }
    }

    private void OnSent()
    {
        var runQueue = RunQueue.TryEnter();
        try
        {
            if (!HasSent()) return;
            if (TryTakeWaiting(sends: true)) Send();
            else ShutdownSendWhenDrained();
        }
        catch (Exception e)
        {
            Abort(e);
        }
        finally
        {
            runQueue?.Drain();
        }
    }

    private bool HasSent()
    {
        var isSent = _channel.SendError == SocketError.Success;
        _hasProgressed = true;
        SendQueue.Chunk sent;
        bool isClosed;
        lock (_gate)
        {
            (sent, _inFlight, isClosed) = (_inFlight, default, _isClosed);
            if (isClosed) _isSending = false;
            CountUnsent();
        }

        _channel.ReleaseSent();
        SendQueue.Return(sent);
        if (isClosed)
        {
            _channel.EndSending();
            return false;
        }

        if (isSent) return true;

        lock (_gate) _isSending = false;
        Close(ReasonForLoss);
        return false;
    }

    // Returns the buffer after a send that never started because the connection closed.
    private void EndSending()
    {
        SendQueue.Chunk unsent;
        lock (_gate)
        {
            if (!_isSending) return;
            (unsent, _inFlight, _isSending) = (_inFlight, default, false);
        }

        _channel.ReleaseSent();
        _channel.EndSending();
        SendQueue.Return(unsent);
    }

    private void ShutdownSendWhenDrained()
    {
        bool hasReceived;
        lock (_gate)
        {
            if (!_isHalfClosed || _isClosed || _isSending || _queued.Count > 0) return;
            hasReceived = _listener is not null;
        }

        // Only a read notices that the other side has closed, and reading starts when there is a listener.
        if (!hasReceived || !_channel.SendEnd()) Close(DisassociateInfo.Unknown);
    }

    // This runs on one of .NET's own threads, where an unhandled exception would end the process.
    private void Abort(Exception e)
    {
        _transport.Log.Error(
            LogId.TransportFailed, e, "The connection to {0} was closed after an internal error.", RemoteAddress);
        Close(DisassociateInfo.Unknown);
    }
}
