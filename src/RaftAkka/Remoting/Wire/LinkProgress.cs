using Akka.Actor;

namespace RaftAkka.Wire;

/// <summary>
/// Notices when one connection is busy. Its receiver sees that every read ends inside a frame. It tells the
/// sender with receipts, because the sender's kernel accepts megabytes at once. Other traffic does not count:
/// it would hide a server that has stopped, in a process that still runs.
/// </summary>
/// <remarks>Only the connection's reading thread reports. Any thread may ask.</remarks>
internal sealed class LinkProgress(BusyLinks links, Address peer)
{
    /// <summary>
    /// How long reads must end inside frames until the connection is busy, and the time between two receipts.
    /// A fast network delivers the largest frame sooner, so its timeouts stay as they are.
    /// </summary>
    public static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// How long a connection stays busy without progress. A full link loses packets, and with round trips of
    /// 300 ms, TCP needs about this time for a packet that is lost twice.
    /// </summary>
    public static readonly TimeSpan StallMax = TimeSpan.FromSeconds(3);

    /// <summary>
    /// How long a busy connection may stand in for a whole message. It may be busy for other groups, or only
    /// pretend to be. The largest entry needs half of this time if five followers share 1 Mbit/s.
    /// </summary>
    public static readonly TimeSpan BusyMax = TimeSpan.FromMinutes(3);

    private const long Never = long.MinValue / 2;
    private const uint ReadsPerAdd = 32;

    private uint _reads;

    // In ticks, which other threads read atomically.
    private long _insideFrameSince = Never;
    private long _lastProgress = Never;
    private long _lastReceipt = Never;

    /// <summary>Whether the other side is known to be at the address that it claims.</summary>
    public Func<bool> IsGenuine { get; init; } = static () => true;

    /// <summary>Returns the round trip that TCP has measured; zero if it is unknown.</summary>
    public Func<TimeSpan> RoundTrip { get; init; } = static () => TimeSpan.Zero;

    public bool IsBusyAt(TimeSpan now)
    {
        var insideFrame = now.Ticks - Volatile.Read(ref _insideFrameSince);
        return now.Ticks - Volatile.Read(ref _lastProgress) < StallMax.Ticks
            || (insideFrame >= Interval.Ticks && insideFrame < StallMax.Ticks);
    }

    /// <summary>Call after each read.</summary>
    /// <returns>Whether to send a receipt.</returns>
    public bool OnRead(bool endsInsideFrame)
    {
        // Again and again, because the peer's other connection may have closed.
        if (_reads++ % ReadsPerAdd == 0 && IsGenuine()) links.Add(peer, this);

        var since = _insideFrameSince;
        if (since == Never && !endsInsideFrame) return false;

        var now = links.Now.Ticks;
        var isSlow = since != Never && now - since >= Interval.Ticks;
        if (since == Never || isSlow) Report();
        if (isSlow) Volatile.Write(ref _lastProgress, now);
        Volatile.Write(ref _insideFrameSince, !endsInsideFrame ? Never : since == Never ? now : since);
        if (!isSlow || now - _lastReceipt < Interval.Ticks) return false;

        _lastReceipt = now;
        return true;
    }

    /// <summary>Call when the other side's receipt arrives.</summary>
    public void OnReceipt()
    {
        Volatile.Write(ref _lastProgress, links.Now.Ticks);
        Report();
    }

    /// <summary>Call after the connection's last read.</summary>
    public void OnClosed() => links.Forget(peer, this);

    private void Report()
    {
        if (IsGenuine()) links.Report(peer, this);
    }
}
