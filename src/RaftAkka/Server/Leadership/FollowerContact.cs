using RaftAkka.Protocol;
using RaftAkka.Protocol.Entries;
using RaftAkka.Wire;

namespace RaftAkka.Server.Leadership;

/// <summary>When a leader has last written to a follower, and had a sign of life from it.</summary>
/// <param name="now">The current time.</param>
internal sealed class FollowerContact(TimeSpan now)
{
    // A narrow link needs a good part of an election timeout for this many bytes.
    private const int LargeBytes = 8 * 1024;

    // A link that carries a large message within this time needs no receipts.
    private static readonly TimeSpan FastAnswerMax = 2 * LinkProgress.Interval;

    private (LogIndex Last, TimeSpan Sent)? _large;   // The oldest large message without an acknowledgement.
    private bool _isLinkFast;
    private TimeSpan _lastAnswer = now;

    public TimeSpan LastHeard { get; private set; } = now;

    /// <summary>Until then, <see cref="LastHeard"/> gives the follower the benefit of the doubt.</summary>
    public bool HasAnswered { get; private set; }

    public TimeSpan LastSent { get; private set; } = now - TimeSpan.FromDays(1);

    /// <summary>
    /// Whether a large message has just left over a link that is not known to be fast. A slow link only shows
    /// that it is busy after two round trips, or later if it loses packets.
    /// </summary>
    public bool MayBeReceiving(TimeSpan now) => !_isLinkFast && now - _large?.Sent < LinkProgress.StallMax;

    public void OnSent(LogSlice entries, TimeSpan now)
    {
        LastSent = now;
        if (entries.RecordBytes > LargeBytes) _large ??= (entries.Last.Index, now);
    }

    public void OnAnswer(TimeSpan now) => (LastHeard, _lastAnswer, HasAnswered) = (now, now, true);

    /// <summary>Call after <see cref="OnAnswer"/> if the answer acknowledges entries.</summary>
    public void OnAcknowledged(LogIndex matched)
    {
        if (_large is var (last, sent) && matched >= last)
            (_large, _isLinkFast) = (null, _lastAnswer - sent < FastAnswerMax);
    }

    /// <summary>Call while the link to the follower is busy.</summary>
    /// <returns>Whether that still counts as a sign of life.</returns>
    public bool OnBusy(TimeSpan now)
    {
        if (now - _lastAnswer >= LinkProgress.BusyMax) return false;

        LastHeard = now;
        return true;
    }
}
