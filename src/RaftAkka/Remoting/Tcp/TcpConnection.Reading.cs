using System.Net.Sockets;
using Akka.Remote.Transport;
using Google.Protobuf;
using RaftAkka.Dispatch;
using RaftAkka.Hosts;
using RaftAkka.Inbound;
using RaftAkka.Wire;

namespace RaftAkka.Tcp;

/// <content>Receiving.</content>
internal sealed partial class TcpConnection
{
    // Akka's handshake takes about 100 bytes plus a host name of at most 255.
    private const int FirstFrameBytesMax = 4 * 1024 - sizeof(int);
    private const string NoAnswer = "it accepted the connection, but did not answer";
    private static readonly TimeSpan HostRetryInterval = TimeSpan.FromSeconds(2);

    // Akka's heartbeat, which is part of its wire format.
    private static readonly InboundPayload AkkaHeartbeat = new(ByteString.CopyFrom(0x12, 2, 8, 3));

    private LinkProgress? _progress;

    // The receive buffer's size beyond the idle size, as last reported to the transport.
    private int _reportedInput;
    private bool _hasHandshake;

    // Holds a server's handshake during the DNS lookup of its host name. Nothing is read meanwhile.
    private ByteString _handshake = ByteString.Empty;
    private Task<string?>? _hostLookup;

    /// <summary>Why this side gave up before the handshake; null if the other side closed first.</summary>
    public string? OwnReason
    {
        get => field ?? (_isHalfClosed ? NoAnswer : null);
        private set;
    }

    private void OnReceived()
    {
        if (ProcessWithRunQueue(static me => me.ProcessReceived())) Read();
        else PauseOrEndReading();
    }

    private void Read()
    {
        try
        {
            for (var reads = 0; reads < _channel.ReadsMax; reads++)
            {
                if (_channel.Receive(_input.Free)) return;   // OnReceived is called when it completes.
                if (ProcessWithRunQueue(static me => me.ProcessReceived())) continue;

                PauseOrEndReading();
                return;
            }

            RunQueue.RunOnPool(Read);
        }
        catch (ObjectDisposedException)
        {
            EndReading();   // Close has run on another thread and notified the listener.
        }
        catch (Exception e)
        {
            Abort(e);
            EndReading();
        }
    }

    // Runs on the thread of the last read, so reading cannot resume before that read has finished, however
    // fast the DNS lookup is.
    private void PauseOrEndReading()
    {
        if (_hostLookup is { } lookup) _ = ResumeReadingAsync(lookup);
        else EndReading();
    }

    private async Task ResumeReadingAsync(Task<string?> hostLookup)
    {
        var refusal = await hostLookup.ConfigureAwait(false);
        _hostLookup = null;
        if (refusal is not null && !_isClosed) WarnAndClose($"it {refusal}");
        if (ProcessWithRunQueue(static me => me.ProcessHandshake())) Read();
        else EndReading();
    }

    // Runs on the thread of the last read, so no read can still write into the buffer.
    private void EndReading()
    {
        _channel.EndReceiving();
        _input.Release();
        _progress?.OnClosed();
        CountInput();
    }

    /// <returns>Whether to continue reading.</returns>
    private bool ProcessWithRunQueue(Func<TcpConnection, bool> process)
    {
        var runQueue = RunQueue.TryEnter();
        try
        {
            return process(this);
        }
        catch (Exception e)
        {
            Abort(e);
            return false;
        }
        finally
        {
            runQueue?.Drain();
        }
    }

    private bool ProcessReceived()
    {
        if (_channel.ReceiveError != SocketError.Success || _channel.ReceivedBytes == 0)
        {
            Close(ReasonForLoss);
            return false;
        }

        Traffic?.OnReceived(_channel.ReceivedBytes);
        _input.Add(_channel.ReceivedBytes);
        return ProcessFrames() && NoteProgress(_input.IsInsideFrame);
    }

    private PeerTraffic? Traffic => field ??= _hasHandshake && (Origin ?? RemoteAddress) is var peer
        ? RaftHost.Of(_transport.System).Traffic.GetValueOrDefault((peer.Host, peer.Port))
        : null;

    /// <returns>Whether the connection is still open.</returns>
    private bool NoteProgress(bool isInsideFrame)
    {
        if (_progress?.OnRead(isInsideFrame) != true) return !_isClosed;

        // A large frame is arriving slowly. Akka's failure detector only sees whole frames, so give it a
        // heartbeat. Send the sender an empty frame as a receipt, which Akka's own transport and older
        // releases ignore.
        _hasSlowBytes = true;
        _listener?.Notify(AkkaHeartbeat);
        if (Volatile.Read(ref _hasWritten)) Write(ByteString.Empty);
        return !_isClosed;
    }

    private void OnReceipt()
    {
        _hasReceipt = true;
        _progress?.OnReceipt();
    }

    private bool ProcessHandshake()
    {
        var handshake = _handshake;
        _handshake = ByteString.Empty;
        if (!OnHandshake()) return false;

        _hasReceived = true;
        _listener?.Notify(new InboundPayload(handshake));
        return ProcessFrames();
    }

    private bool ProcessFrames()
    {
        while (!_isHalfClosed)
        {
            switch (_input.Next(out var length, out var payload))
            {
                case FrameReader.FrameStatus.Incomplete:
                    return !_isClosed && CountInput();

                case FrameReader.FrameStatus.InvalidLength:
                    WarnAndClose(
                        $"it announced a frame of {length} bytes; the maximum is {_input.FrameBytesMax}. The other side does "
                        + "not speak Akka.Remote, or uses a different maximum-frame-size");
                    return false;

                default:
                    if (length == 0) OnReceipt();
                    else if (!ProcessFrame(payload)) return false;
                    break;
            }
        }

        _input.Clear();
        return !_isClosed;
    }

    // Report Shutdown if Akka need not remember the peer; otherwise it expects the peer to come back, and
    // keeps its state for days. Do not report it if system messages may be in use: Akka would number them
    // from 0 again, and a peer that still runs would discard them.
    private DisassociateInfo ReasonForLoss =>
        _inbound is { HasLastingState: false } ? DisassociateInfo.Shutdown : DisassociateInfo.Unknown;

    /// <returns>Whether to continue reading.</returns>
    private bool ProcessFrame(ReadOnlySpan<byte> frame)
    {
        var verdict = _inbound?.Check(frame) ?? Verdict.Pass;
        switch (verdict)
        {
            case Verdict.Pass:
            case Verdict.Replace:
            case Verdict.Deny:
                if (verdict == Verdict.Deny)
                    _transport.Warnings.Warn(Host, $"A message from {_inbound!.Origin} ({Host}) was refused: {_inbound.Reason}.");
                if (!_hasHandshake && (MustWaitForHost(frame) || !OnHandshake())) return false;
                _hasReceived = true;
                _listener?.Notify(new InboundPayload(
                    verdict == Verdict.Pass
                        ? UnsafeByteOperations.UnsafeWrap(Park(_input.Keep(frame.Length)))
                        : ByteString.CopyFrom(_inbound!.Replacement)));
                return !_isClosed;

            case Verdict.Close:
                WarnAndClose($"it {_inbound!.Reason}");
                return false;

            case Verdict.Drop:
                _transport.Warnings.Warn(
                    Host, $"A message from {_inbound!.Origin ?? RemoteAddress} ({Host}) was dropped: {_inbound.Reason}.");
                return true;

            default:
                return true;
        }
    }

    private ReadOnlyMemory<byte> Park(ReadOnlyMemory<byte> frame) => _transport.Splicer?.Park(frame) ?? frame;

    // Akka routes a server's messages to the newest connection that claims its address. So a Raft-only system
    // holds back the handshake until DNS confirms that the connection comes from that host.
    private bool MustWaitForHost(ReadOnlySpan<byte> handshake)
    {
        if (_inbound is not { HasUnknownHost: true } gate) return false;

        if (!_settings.OnlyRaft)
        {
            _ = FindHostAsync(gate);
            return false;
        }

        (_handshake, _hostLookup) = (ByteString.CopyFrom(handshake), _transport.HostLookups.RefusalOfAsync(gate.Origin!, Host));
        return true;
    }

    // Repeats the lookup instead of closing: the application still needs the connection, and DNS may be slow
    // to learn a restarted server's new address.
    private async Task FindHostAsync(InboundGate gate)
    {
        while (!_isClosed)
        {
            var refusal = await _transport.HostLookups.RefusalOfAsync(gate.Origin!, Host).ConfigureAwait(false);
            gate.OnHostFound(refusal);
            if (refusal is null) return;

            await _transport.AfterAsync(HostRetryInterval).ConfigureAwait(false);
        }
    }

    private bool OnHandshake()
    {
        lock (_gate)
        {
            // Close has already released its slot in the limit of pending handshakes.
            if (_isClosed) return false;
            _hasHandshake = true;
        }

        _input.FrameBytesMax = _settings.FrameBytesMax;
        if (_transport.OnHandshake(this) is { } refusal) WarnAndClose($"it {refusal}");
        else if (Origin is { } origin) OnPeerKnown(origin);
        _progress = new LinkProgress(RaftHost.Of(_transport.System).BusyLinks, Origin ?? RemoteAddress)
        {
            IsGenuine = () => _inbound?.DoubtsOrigin != true,
            RoundTrip = _channel.RoundTrip,
        };
        return !_isClosed;
    }

    private void OnPeerKnown(Akka.Actor.Address origin)
    {
        if (IsIncoming) Attach(_transport.Handoffs.Add(origin, isIncoming: true));

        // Close a connection that was dialed at an alias of the server. While it is open, the server would
        // read from it instead of the client's other connections.
        else if (_transport.Aliases.TryLearn(RemoteAddress, origin)) Close(DisassociateInfo.Shutdown);
    }

    public void WarnAndClose(string why)
    {
        OwnReason = why;
        _transport.Warnings.Warn(Host, $"The connection {(IsIncoming ? "from" : "to")} {RemoteAddress} was closed: {why}.");
        Close(ReasonForLoss);
    }

    /// <returns>Whether the connection is still open.</returns>
    private bool CountInput()
    {
        var held = Math.Max(0, _input.Held - FrameReader.IdleBytes);
        if (held == _reportedInput) return true;

        _transport.CountInput(held - _reportedInput);
        (_reportedInput, var before) = (held, _reportedInput);
        if (held > before && _transport.HoldsTooMuchInput) _transport.CloseMostIncomplete();
        return !_isClosed;
    }
}
