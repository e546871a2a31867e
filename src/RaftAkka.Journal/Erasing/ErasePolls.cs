using RaftAkka.Persistence.State;
using RaftAkka.Protocol;

namespace RaftAkka.Persistence.Erasing;

/// <summary>
/// The applications that wait at this server for erases. It remembers the latest erases in memory only, so
/// the state has no trace of them. An application that asks for older ones is told to check all its ids.
/// </summary>
/// <param name="encode">Makes the bytes of an answer.</param>
internal sealed class ErasePolls(Func<EraseNews, byte[]> encode)
{
    public const int RememberedMax = 8192;

    private readonly List<(long Offset, ushort Fingerprint)> _recent = [];
    private readonly HashSet<Poll> _waiting = [];
    private readonly Func<EraseNews, byte[]> _encode = encode;
    private Counters _counters = new();

    // The list has every erase after this offset.
    private long _completeAfter;

    /// <summary>The machine has another state, whose erases this server has not seen.</summary>
    public void OnOpened(Counters counters)
    {
        _recent.Clear();
        (_counters, _completeAfter) = (counters, counters.LastOffset);
        WakeAll();
    }

    public void OnErased(ReadOnlySpan<byte> id, long offset)
    {
        if (_recent.Count == RememberedMax)
        {
            _completeAfter = _recent[(RememberedMax / 2) - 1].Offset;
            _recent.RemoveRange(0, RememberedMax / 2);
        }

        _recent.Add((offset, EraseNews.FingerprintOf(id)));
        WakeAll();
    }

    public ILongPoll Begin(PollErases query, Action wake)
    {
        var poll = new Poll(this, query.After, wake);
        _waiting.Add(poll);
        return poll;
    }

    private void WakeAll()
    {
        foreach (var poll in _waiting) poll.Wake();
    }

    private EraseNews NewsAfter(long offset)
    {
        var last = _counters.LastOffset;
        if (offset < _completeAfter || offset > last) return new EraseNews(last, Fingerprints: null);

        var first = _recent.FindLastIndex(erase => erase.Offset <= offset) + 1;
        return new EraseNews(last, [.. _recent.Skip(first).Select(erase => erase.Fingerprint)]);
    }

    private sealed class Poll(ErasePolls owner, long after, Action wake) : ILongPoll
    {
        public void Wake() => wake();

        public bool TryAnswer(out ReadOnlyMemory<byte> answer)
        {
            var news = owner.NewsAfter(after);
            var hasNews = news.Fingerprints is not [];
            answer = hasNews ? owner._encode(news) : default;
            return hasNews;
        }

        public ReadOnlyMemory<byte> Answer() => owner._encode(owner.NewsAfter(after));

        public void Dispose() => owner._waiting.Remove(this);
    }
}
