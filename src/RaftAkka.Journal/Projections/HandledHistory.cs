using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.State;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.Projections;

/// <summary>
/// The events that a projection's handler has ever handled, across all resets. Their emitted events,
/// reminders and messages are already stored, so a replay leaves those out. This history exists from feature
/// level 7 on.
/// </summary>
/// <remarks>
/// A worker lists the events that it has handled, so an event that it skips or passes over needs no record.
/// Workers of 0.8.0, and all workers below level 7, list nothing. Each event up to their offset then counts
/// as handled, unless they have recorded it as skipped.
/// </remarks>
internal sealed class HandledHistory
{
    private const byte Listed = (byte)'h';
    private const byte SkippedUnlisted = (byte)'s';
    private const byte Reminders = (byte)'r';

    private readonly IStateWriter _state;
    private readonly byte[] _key;
    private readonly OffsetSet _listed;
    private readonly OffsetSet _skipped;
    private readonly ReplayedReminders _reminders;

    // For each slice, the offset up to which workers have handled events without listing them.
    private readonly long[] _unlisted = new long[Slices.Count];

    // The journal's last offset at the last reset; 0 if that reset asked to store all effects again.
    private long _replayEnd;

    private HandledHistory(IStateWriter state, ReadOnlySpan<byte> name)
    {
        _state = state;
        _key = Keys.Handled(name);
        _listed = new OffsetSet(state, [.. _key, Listed]);
        _skipped = new OffsetSet(state, [.. _key, SkippedUnlisted]);
        _reminders = new ReplayedReminders(state, [.. _key, Reminders]);
    }

    public static HandledHistory? Find(IStateWriter state, ReadOnlySpan<byte> name)
    {
        if (state.Find(Keys.Handled(name)) is not { } stored) return null;

        var history = new HandledHistory(state, name);
        history._replayEnd = Read(stored, history._unlisted);
        return history;
    }

    /// <summary>Call it before the record's offsets or its records of skipped events change.</summary>
    public static HandledHistory Open(IStateWriter state, ReadOnlySpan<byte> name, ProjectionRecord record)
    {
        if (Find(state, name) is { } found) return found;

        var history = new HandledHistory(state, name);
        record.Offsets.CopyTo(history._unlisted, 0);
        var skipped = new List<long>();
        using (var skips = state.Scan(Keys.Skipped(name), Keys.EndOf(Keys.Skipped(name))))
            while (skips.MoveNext()) skipped.Add(SkipDetails.OffsetIn(skips.Value));
        history._skipped.Add(skipped);
        history.Write();
        return history;
    }

    /// <param name="key">The key without the prefix of <see cref="Keys.Handled"/>.</param>
    /// <param name="value">Its value.</param>
    /// <exception cref="InvalidDataException">An imported pair is not a valid part of a history.</exception>
    public static void Check(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        if (key.Length == 1 + key[0]) Read(value, new long[Slices.Count]);
        else if (value.Length != OffsetSet.BlockBytes)
            throw new InvalidDataException("a block of a projection's handled events has a wrong length");
    }

    /// <summary>
    /// Whether the command may repeat effects that are already stored, without listing the events that caused
    /// them.
    /// </summary>
    public bool NeedsList(StoreOffset store, long after) =>
        store.Handled is null && after < _replayEnd
        && store.Effects.Any(effect => effect is EmitEvent or EditReminders);

    /// <summary>The command's effects, without the effects of events that were handled before.</summary>
    public IReadOnlyList<ProjectionEffect> NewEffectsOf(StoreOffset store)
    {
        if (store.Handled is not [var first, ..] || first.Offset > _replayEnd) return store.Effects;

        var (effects, at) = (new List<ProjectionEffect>(), 0);
        foreach (var handled in store.Handled)
        {
            if (handled.Effects == 0) continue;

            var own = store.Effects.Skip(at).Take(handled.Effects);
            var isNew = !Contains(handled);
            if (isNew) _reminders.Add(own);
            effects.AddRange(isNew ? own : _reminders.Filter(own));
            at += handled.Effects;
        }

        return [.. effects, .. store.Effects.Skip(at)];
    }

    public void OnStored(StoreOffset store, Slices slices)
    {
        if (store.Handled is { } listed)
        {
            _listed.Add(listed.Select(handled => handled.Offset));
            _reminders.Store();
            return;
        }

        // A worker stores a skip with the offset of its event.
        var skip = store.Effects.OfType<RecordSkip>().FirstOrDefault();
        if (skip is not null && store.Offset > _unlisted[Slices.Of(skip.Id.Span)])
            _skipped.Add([store.Offset]);
        foreach (ref var offset in _unlisted.AsSpan(slices.First..slices.End))
            offset = Math.Max(offset, store.Offset);
        Write();
    }

    /// <param name="replayEnd">The journal's last offset; 0 to store all effects again.</param>
    public void OnReset(long replayEnd)
    {
        _replayEnd = replayEnd;
        _reminders.Clear();
        Write();
    }

    /// <param name="moved">The former offsets of the events that have moved past the gap.</param>
    /// <param name="move">Maps an old offset to its new value.</param>
    public void OnLoss(List<long> moved, Func<long, long> move)
    {
        _listed.Add(moved.Where(_listed.Contains).Select(move));
        _skipped.Add(moved.Where(_skipped.Contains).Select(move));
        foreach (ref var offset in _unlisted.AsSpan()) offset = move(offset);
        _replayEnd = move(_replayEnd);
        Write();
    }

    private static long Read(ReadOnlySpan<byte> stored, long[] unlisted)
    {
        var fields = new Unpacker(stored);
        var replayEnd = fields.Number();
        while (fields.HasMore) unlisted.AsSpan((int)fields.Number(Slices.Count - 1)).Fill(fields.Number());
        return replayEnd;
    }

    private bool Contains(HandledOffset handled) => _listed.Contains(handled.Offset)
        || (handled.Offset <= _unlisted[handled.Slice] && !_skipped.Contains(handled.Offset));

    private void Write()
    {
        using var fields = new Packer();
        _state.Put(_key, Slices.WriteOffsets(fields.Number(_replayEnd), _unlisted).Written);
    }
}
