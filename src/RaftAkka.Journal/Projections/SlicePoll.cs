using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;

namespace RaftAkka.Persistence.Projections;

/// <summary>Narrows a poll to the pending events of one worker, for as long as it owns its slices.</summary>
internal sealed class SlicePoll : IPollReader
{
    private readonly PollSlices _query;
    private readonly Func<ProjectionTable?> _projections;
    private readonly Func<SlicePage, byte[]> _encode;
    private readonly ProjectionRecord? _owned;
    private readonly PendingEvents? _pending;

    /// <param name="query">The worker's query.</param>
    /// <param name="projections">The projections now. The state may be replaced while the poll waits.</param>
    /// <param name="encode">Makes the bytes of an answer.</param>
    public SlicePoll(PollSlices query, Func<ProjectionTable?> projections, Func<SlicePage, byte[]> encode)
    {
        // The poll outlasts the bytes of its query.
        _query = query with { Name = query.Name.ToArray() };
        _projections = projections;
        _encode = encode;
        _owned = FindOwned();
        if (_owned is not null) _pending = new(query.Name.Span, _owned, _owned.SlicesOf(query.Worker));
    }

    /// <summary>The poll of all events with the projection's tag.</summary>
    public PollPage Query => new(_owned?.Source ?? Source.All, _owned?.Tag, _query.After);

    public int PageBytes => _query.PageBytes;

    public bool IsDismissed => _owned is null || FindOwned() is null;

    public bool WantsEmptyPage => _pending?.Passed >= SlicePage.PassedMax;

    public bool Selects(long offset, ReadOnlySpan<byte> record) => _pending?.Selects(offset, record) == true;

    public byte[] Encode(Page page) =>
        _encode(new SlicePage(page.Reached, page.LastOffset, _pending?.Passed ?? 0, page.Items));

    private ProjectionRecord? FindOwned() =>
        _projections()?.Find(_query.Name.Span) is { } record && record.IsOwner(_query.Worker, _query.Token)
            ? record
            : null;
}
