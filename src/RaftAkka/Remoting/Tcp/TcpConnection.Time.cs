using Akka.Remote.Transport;
using RaftAkka.Wire;

namespace RaftAkka.Tcp;

/// <content>
/// Timeouts. They are checked at a fixed interval, so that traffic does not need to read the clock.
/// </content>
internal sealed partial class TcpConnection
{
    private volatile bool _hasReceived;
    private volatile bool _hasProgressed;
    private volatile bool _hasSlowBytes;
    private volatile bool _hasReceipt;
    private int _checks;
    private int _lastSlowBytes;   // The number of a check, as is the next one.
    private int _lastReceipt;
    private int _silentChecks;
    private int _stalledChecks;

    /// <summary>
    /// The number of waiting bytes that count against the limits. Those of a connection with messages of the application
    /// do not: as with Akka's own transport, a burst waits in memory, and only the failure detector gives up.
    /// </summary>
    public long Unsent
    {
        get
        {
            lock (_gate) return _unsent;
        }
    }

    /// <summary>The bytes of memory in its buffers for receiving and sending.</summary>
    public long Held => _input.Held + _channel.Held + Unsent;

    /// <summary>The size of its receive buffer beyond that of an idle connection, in bytes.</summary>
    public int Input => _isClosed ? 0 : Volatile.Read(ref _reportedInput);

    /// <summary>The number of consecutive checks since the last complete frame arrived.</summary>
    public int SilentChecks => Volatile.Read(ref _silentChecks);

    /// <summary>The same, if the parts of a slow frame count, too. Only for the thread of the checks.</summary>
    public int ChecksWithoutBytes => Math.Min(_silentChecks, _checks - _lastSlowBytes);

    /// <summary>The number of consecutive checks at which bytes were waiting and none had been sent.</summary>
    public int StalledChecks => Volatile.Read(ref _stalledChecks);

    /// <summary>Whether the other side's handshake has arrived.</summary>
    public bool HasHandshake => Volatile.Read(ref _hasHandshake);

    /// <summary>
    /// Runs once per <see cref="TcpTransport.CheckInterval"/>. Closes a connection without a handshake in
    /// time, one that is silent, and one whose other side does not read.
    /// </summary>
    public void CheckTimeouts()
    {
        _checks++;
        var hasReceived = _hasReceived;
        _hasReceived = false;
        Volatile.Write(ref _silentChecks, hasReceived ? 0 : _silentChecks + 1);

        var progresses = _hasProgressed || Unsent == 0;
        _hasProgressed = false;
        Volatile.Write(ref _stalledChecks, progresses ? 0 : _stalledChecks + 1);

        if (_hasSlowBytes) (_hasSlowBytes, _lastSlowBytes) = (false, _checks);
        if (_hasReceipt) (_hasReceipt, _lastReceipt) = (false, _checks);

        if (!_hasHandshake && IsIncoming && _inbound is not null && IsOver(_checks, _settings.HandshakeTimeout))
            WarnAndClose(
                $"{(_hostLookup is null ? "no handshake arrived" : "its host name did not resolve")} within "
                + $"{_settings.HandshakeTimeout.TotalSeconds:0.#} s");
        else if (IsOver(_stalledChecks, _lastReceipt, _settings.SendTimeout))
            CloseAsSlowReader();
        else if (IsOver(_silentChecks, _lastSlowBytes, _settings.SilenceTimeout) && _inbound is { HasLastingState: false })
            CloseAsSilent();
    }

    /// <summary>Closes the connection if it leads to this peer and has no messages of the application.</summary>
    public void CloseIfOnlyRaftWith(Akka.Actor.Address peer)
    {
        if (_inbound is { IsShared: false, Origin: { } origin }
            && string.Equals(origin.ToString(), peer.ToString(), StringComparison.OrdinalIgnoreCase))
            Close(ReasonForLoss);
    }

    /// <summary>Closes the connection because the other side does not read fast enough.</summary>
    public void CloseAsSlowReader() => WarnAndClose(
        $"{Unsent:N0} bytes are waiting to be sent, and the other side does not read fast enough (unsent-bytes-max, "
        + "unsent-bytes-total-max, send-timeout)");

    /// <summary>Closes the connection because its owner has too many.</summary>
    public void CloseAsOneTooMany() => WarnAndClose(
        $"{Identity} already has {_settings.ConnectionsPerHostMax} connections (connections-per-host-max)");

    /// <summary>Closes the connection because it holds too much memory for incomplete frames.</summary>
    public void CloseAsIncomplete() => WarnAndClose(
        $"incomplete frames on all connections take more than {_settings.IncompleteFrameBytesMax:N0} bytes "
        + "(incomplete-frame-bytes-max), and this connection has waited longest for the rest of one");

    // Slightly before Akka's failure detector, which would keep the peer's state.
    private void CloseAsSilent()
    {
        OwnReason = NoAnswer;
        Close(DisassociateInfo.Shutdown);
    }

    // Parts of a frame restart a timeout, but not for ever.
    private bool IsOver(int checks, int lastProgress, TimeSpan time) =>
        IsOver(checks, time) && (IsOver(_checks - lastProgress, time) || IsOver(checks, LinkProgress.BusyMax));

    private static bool IsOver(int checks, TimeSpan time) => checks * TcpTransport.CheckInterval >= time;
}
