using System.Text;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Projections;
using RaftAkka.Persistence.State;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.Views;

/// <summary>
/// The skips of all views. Each change raises <see cref="ViewMarks.SkipRevision"/>, which every page of a
/// view carries. So each copy of a view can tell whether its cached skips match the page.
/// </summary>
internal sealed class SkipTable(IStateWriter state)
{
    /// <summary>The limit for all views together, because an erase scans every skip.</summary>
    public const int SkipsMax = 1000;

    public static PairPage List(ListSkips query, IStateReader view, Packer items)
    {
        var after = query.After.Span;
        var from = after.StartsWith(ViewKeys.Skips) ? [.. after, 0] : ViewKeys.Skips;
        using var skips = view.Scan(from, ViewKeys.EndOf(ViewKeys.Skips));
        using var value = new Packer();
        for (var read = 0; read + items.Length < Page.BytesMax && skips.MoveNext();)
        {
            ReadOnlySpan<byte> id = [];
            var record = FindEvent(view, Keys.Position(skips.Key));
            var sequenceNr = record is null ? 0 : EventFields.OfRecord(record, out id).SequenceNr;
            value.Clear().Bytes(skips.Value).Bytes(id).Number(sequenceNr);
            items.Bytes(skips.Key).Bytes(value.Written);
            read += record?.Length ?? 0;
        }

        return new PairPage(items.WrittenMemory);
    }

    /// <summary>Reads a pair of <see cref="List"/>.</summary>
    public static ListedSkip Decode(byte[] key, byte[] value)
    {
        var fields = new Unpacker(value);
        return new ListedSkip(
            Encoding.UTF8.GetString(ViewKeys.Split(key).Name), Keys.Position(key),
            ViewSkip.Decode(fields.Bytes()), fields.Text(), fields.Number());
    }

    /// <param name="command">The operator's command.</param>
    /// <param name="isAwaited">Whether any copy of the view has yet to pass the event.</param>
    /// <param name="now">The command's time, in ticks.</param>
    public JournalReply Skip(SkipViewEvent command, bool isAwaited, long now)
    {
        if (state.Find(Keys.At(ViewKeys.Notices, command.Offset)) is not null)
            return new SkipRefused(SkipObstacle.IsErase);
        if (FindEvent(state, command.Offset) is not { } record) return new SkipRefused(SkipObstacle.NoEvent);

        // Reject an erased id's event: the skip would outlast the erase, and cover the id's events after
        // reuse.
        EventFields.OfRecord(record, out var id);
        if (EraseMarks.OffsetOf(state, id) > command.Offset) return new SkipRefused(SkipObstacle.IsErased);

        var key = KeyOf(command.Name.Span, command.Offset);
        var known = Find(key);
        if (known is null && !isAwaited) return new SkipRefused(SkipObstacle.HasPassed);
        if (known is null && !TryMakeSpace()) return new SkipRefused(SkipObstacle.TooMany);

        Put(
            key,
            new ViewSkip(
                ViewKeys.HashOf(id), now, Orders: (known?.Orders ?? 0) + 1,
                command.CoversLater || known is { CoversLater: true }, known?.Decisions ?? []));
        return Done.Instance;
    }

    public JournalReply Decide(DecideSkip command)
    {
        var key = KeyOf(command.Name.Span, command.Offset);
        if (Find(key) is not { } skip) return new UnknownView();

        var skips = command.Outcome == SkipOutcome.Ordered
            || (skip.IsUsedBy(command.Code) ?? command.Outcome == SkipOutcome.Failed);
        Put(key, skip.With(new SkipDecision(command.Code, skips)));
        return Done.Instance;
    }

    public void Put(ReadOnlySpan<byte> key, ViewSkip skip)
    {
        state.Put(key, skip.Encode());
        RaiseRevision();
    }

    public void RemoveOfId(ReadOnlySpan<byte> id)
    {
        var hash = ViewKeys.HashOf(id);
        Remove(All().Where(one => one.Skip.IdHash.SequenceEqual(hash)));
    }

    public void RemoveOfView(ReadOnlyMemory<byte> name) =>
        Remove(All().Where(one => name.Span.SequenceEqual(ViewKeys.Split(one.Key).Name)));

    /// <summary>
    /// Call it after a data loss, which has moved the events after an offset to new offsets.
    /// </summary>
    public void RemoveAfter(long offset) => Remove(All().Where(one => Keys.Position(one.Key) > offset));

    private static byte[] KeyOf(ReadOnlySpan<byte> name, long offset) =>
        Keys.At(ViewKeys.Named(ViewKeys.Skips, name, []), offset);

    private static byte[]? FindEvent(IStateReader view, long offset) =>
        view.Find(new Keys(stackalloc byte[Keys.ShortBytes]).Offset(offset))
        ?? view.Find(Keys.At(ViewKeys.Kept, offset));

    private ViewSkip? Find(byte[] key) => state.Find(key) is { } stored ? ViewSkip.Decode(stored) : null;

    // Evicts the oldest skip whose event the latest code handles. Only a rollback would still use such a
    // skip.
    private bool TryMakeSpace()
    {
        var all = All();
        return all.Count < SkipsMax
            || Remove(all.Where(one => one.Skip.IsUsed is false).OrderBy(one => one.Skip.Ticks).Take(1));
    }

    private List<(byte[] Key, ViewSkip Skip)> All()
    {
        var all = new List<(byte[] Key, ViewSkip Skip)>();
        if (ViewMarks.Read(state).SkipRevision == 0) return all;

        using var skips = state.Scan(ViewKeys.Skips, ViewKeys.EndOf(ViewKeys.Skips));
        while (skips.MoveNext()) all.Add((skips.Key.ToArray(), ViewSkip.Decode(skips.Value)));
        return all;
    }

    private bool Remove(IEnumerable<(byte[] Key, ViewSkip Skip)> skips)
    {
        var removed = skips.ToList();
        foreach (var (key, _) in removed) state.Delete(key);
        if (removed.Count > 0) RaiseRevision();
        return removed.Count > 0;
    }

    private void RaiseRevision()
    {
        var marks = ViewMarks.Read(state);
        (marks with { SkipRevision = marks.SkipRevision + 1 }).Write(state);
    }
}
