using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Projections;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Persistence.Snapshots;
using RaftAkka.Persistence.State;
using RaftAkka.Persistence.Views;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.Erasing;

/// <summary>
/// Erases persistence ids. The first step removes the id, so an actor recovers all of its data or none, and a
/// new actor with that id gets a new id number. This step and later ones delete the keys of the old number.
/// An erase uses up an offset, so an <see cref="ActorCommand.KnownOffset"/> shows whether a sender read the
/// id before or after the erase.
/// </summary>
internal sealed class Erasures(
    IStateWriter state, Counters counters, IdTable ids, EventCommands events, Polls polls,
    SnapshotCommands snapshots, ReminderTable reminders, ProjectionTable projections, KeptEvents kept,
    EraseNotices notices, ErasePolls erasePolls, OutcomeTable outcomes, ErasedKeys erasedKeys,
    PurgeTable purges, ProjectionFeed feed)
{
    private const int KeysMax = JournalLimits.DeleteKeysMax;

    private readonly ProjectionTraces _traces = new(state, counters, projections);
    private readonly SkipTable _skips = new(state);
    private readonly RecipientErasures _recipients = new(state, reminders, purges);

    // The id numbers of unfinished erases. Cached, because the storage engine skips deleted keys slowly.
    private readonly SortedSet<long> _unfinished = ReadUnfinished(state);

    public JournalReply Erase(EraseId erase) => Finish(erase.Id.Span, TryRemove(erase.Id.Span));

    public JournalReply Erase(EraseWithRecipients erase, long now)
    {
        outcomes.Expire(now);   // The retention of the keys' hashes begins now.
        var isRepeated = IsErased(erase.Id.Span);
        if (!isRepeated && !erase.DropsMessages && _recipients.FindPending(erase.Recipients) is { } pending)
            return pending;

        var dropsMessages = erase.DropsMessages && !isRepeated;
        var dropped = dropsMessages ? _recipients.CountMessages(erase.Recipients) : 0;
        _recipients.Remove(erase.Recipients, dropsMessages);

        // An aggregate without events needs a mark if the erase drops its messages. Otherwise a retry of
        // this erase would look like a first one, and drop newer messages. An erase before feature level 7
        // has left a mark that parks no late message, so a repeated erase upgrades that mark.
        var needsMark = erase.IsAggregate
            && (dropped > 0 || (isRepeated && EraseMarks.Find(state, erase.Id.Span).Erases == 0));
        var exists = TryRemoveKeepingMessages(erase.Id.Span, erase.IsAggregate, needsMark);
        var step = Finish(erase.Id.Span, exists);
        return dropped > 0 ? new EraseContinues(exists, dropped) : step;
    }

    /// <summary>
    /// Erases an id even if messages to it are pending, and keeps those messages. A handler's erase of its
    /// own id does this, and so does a restore that repeats an erase.
    /// </summary>
    public Done EraseUnconditionally(EraseWithRecipients erase)
    {
        _recipients.Remove(erase.Recipients, dropsMessages: false);
        Finish(erase.Id.Span, TryRemoveKeepingMessages(erase.Id.Span, erase.IsAggregate, erase.IsAggregate));
        return Done.Instance;
    }

    /// <summary>Deletes some keys of the first id or recipient whose erase is unfinished.</summary>
    public JournalReply Continue()
    {
        var hasWork = _unfinished.Count > 0;
        if (hasWork) Step(_unfinished.Min);
        else hasWork = _recipients.TryContinue() || kept.TryContinueErasing();
        if (counters.HasStrictRules) _traces.ClearFailures();
        return hasWork ? new EraseContinues(HasRemovedId: false) : Done.Instance;
    }

    /// <summary>Whether the sender has read the id before its last erase.</summary>
    public bool IsOutdated(ActorCommand command) => command.KnownOffset is { } known
        && known < (ids.Find(command.Id.Span) is { } id
            ? id.ErasedAt ??= EraseMarks.OffsetOf(state, command.Id.Span)
            : EraseMarks.OffsetOf(state, command.Id.Span));

    /// <summary>
    /// Whether a write or a snapshot builds on events that an erase may have removed. This also stops senders
    /// without a known offset. The erase of an id without events does not count, because that id's events may
    /// be in another journal, and its later snapshots are then valid.
    /// </summary>
    public bool HasErased(ReadOnlySpan<byte> id, long sequenceNr) =>
        sequenceNr > (ids.Find(id)?.Highest ?? 0)
        && EraseMarks.Find(state, id) is { Offset: > 0, HadNoEvents: false } && ids.Lacks(id, sequenceNr);

    private static SortedSet<long> ReadUnfinished(IStateReader state)
    {
        var numbers = new SortedSet<long>();
        using var all = state.Scan("X"u8, "Y"u8);
        while (all.MoveNext()) numbers.Add(Keys.Position(all.Key));
        return numbers;
    }

    // Whether the id is erased, and has had no event since.
    private bool IsErased(ReadOnlySpan<byte> name) =>
        EraseMarks.OffsetOf(state, name) > 0 && ids.Find(name) is not { Highest: > 0 };

    private JournalReply Finish(ReadOnlySpan<byte> id, bool exists)
    {
        // Also clean up for an id that is already erased: an erase before the strict rules may have left
        // traces.
        if (exists || (counters.HasStrictRules && EraseMarks.OffsetOf(state, id) > 0)) _traces.Remove(id);
        var step = Continue();
        if (!exists) return step;

        polls.OnErased(id);
        return new EraseContinues(HasRemovedId: true);
    }

    private bool TryRemoveKeepingMessages(ReadOnlySpan<byte> name, bool isAggregate, bool needsMark)
    {
        var (old, id) = (EraseMarks.Find(state, name), ids.Find(name));
        var (revision, highest) = id is null ? (0, 0) : (outcomes.HeadOf(id).Revision, id.Highest);
        if (id is not null) state.Put(Keys.SurvivingMessages(id.Record.Number), []);
        if (id is not null) erasedKeys.Begin(name, id);
        TryRemove(name);

        var hasHistory = revision > 0 || highest > 0;

        // An erased event that a projection has yet to handle may emit to this id. So mark the id as erased
        // even though it has no events yet.
        var isAwaited = id is null && !isAggregate && feed.HasNotices();
        if (!hasHistory && (id is not null || needsMark || isAwaited))
        {
            erasePolls.OnErased(name, ++counters.LastOffset);   // An actor may have only snapshots.
            polls.OnErased(name);   // The tail of the live queries has no holes.
        }

        if (hasHistory || needsMark || (isAggregate && id is not null))
            EraseMarks.Put(state, name, old with
            {
                Offset = counters.LastOffset,
                Erases = old.Erases + 1,
                Revision = Math.Max(old.Revision, revision),
                SequenceNr = Math.Max(old.SequenceNr, isAggregate || revision > 0 ? highest : 0),
            });
        else if (id is not null || isAwaited)
            EraseMarks.Put(state, name, old with
            {
                Offset = counters.LastOffset,
                HadNoEvents = old.Offset == 0 || old.HadNoEvents,
            });
        return id is not null;
    }

    private bool TryRemove(ReadOnlySpan<byte> name)
    {
        snapshots.DeleteUploads(name);
        if (ids.Remove(name) is not { } id) return false;

        // Mark only an id with events or decisions. Otherwise its events may be in another journal.
        if (id.Highest > 0 || outcomes.HeadOf(id).Revision > 0)
        {
            EraseMarks.Put(state, name, EraseMarks.Find(state, name) with { Offset = ++counters.LastOffset });
            notices.Add(name, counters.LastOffset);
            feed.AddNotice(name, counters.LastOffset);
            _skips.RemoveOfId(name);
            erasePolls.OnErased(name, counters.LastOffset);
            kept.BeginErasing(name, counters.LastOffset);
        }

        // End the claims of workers that may still hold events which were deleted after they had read them.
        if (counters.HasStrictRules && !counters.HasCatalog && id.Record.DeletedTo > 0)
        {
            var missing = projections.ToArray().Where(pair => pair.Value.Deleted > 0);
            _traces.EndClaims(missing.Select(pair => pair.Key), name);
        }

        purges.OnErased();
        _unfinished.Add(id.Record.Number);
        StoreProgress(id.Record, snapshotsFrom: 0, remindersFrom: []);
        return true;
    }

    private void Step(long number)
    {
        if (!erasedKeys.TryFinish(number)) return;

        var progress = new Unpacker(state.Find(new Keys(stackalloc byte[Keys.ShortBytes]).Erasure(number)));
        var id = new IdRecord(number, DeletedTo: progress.Number(), HighestMin: 0);
        var name = counters.HasStrictRules && projections.Count > 0 ? NameInEvents(id) : null;
        var excluded = counters.HasCatalog ? HiddenErases.NamesOf(state, number) : [];
        var missed = new UnhandledEvents(state, counters, projections, Slices.All, excluded);
        DeleteKeys(id, snapshotsFrom: progress.Number(), remindersFrom: progress.Rest.ToArray(), missed);
        missed.Store();
        if (name is null) return;

        // Workers could read the events until this step, so end their claims. Keep the totals if the
        // persistence id has been reused.
        _traces.EndClaims(missed.Projections, name);
        if (ids.Find(name) is null) _traces.Remove(name);
    }

    private byte[]? NameInEvents(IdRecord id)
    {
        using var index = id.ScanEvents(state, 0, long.MaxValue);
        if (!index.MoveNext()) return null;

        // The record may be missing: a data loss deletes the event records of an unfinished erase, but leaves
        // their index entries.
        var key = new Keys(stackalloc byte[Keys.ShortBytes]).Offset(new Unpacker(index.Value).Number());
        return state.Find(key) is { } record ? new Unpacker(record).Bytes().ToArray() : null;
    }

    private void DeleteKeys(IdRecord id, long snapshotsFrom, byte[] remindersFrom, UnhandledEvents missed)
    {
        var deletedTo = id.DeletedTo;
        var keys = reminders.DeleteOf(id.Number, ref remindersFrom);
        keys += outcomes.DeleteOf(id.Number, KeysMax - keys);
        using (var index = id.ScanEvents(state, 0, long.MaxValue))
            for (; keys < KeysMax && index.MoveNext(); deletedTo = Keys.Position(index.Key))
                keys += events.DeleteEvent(index.Key, index.Value, missed);

        using var stored = id.ScanSnapshots(state, snapshotsFrom, long.MaxValue, descending: false);
        for (; keys < KeysMax && stored.MoveNext(); snapshotsFrom = Keys.Position(stored.Key))
        {
            keys += 1 + (stored.Value.Length / JournalLimits.BytesPerKey);
            snapshots.DeleteChunks(SnapshotHeader.Read(stored.Value, out _).Upload);
            state.Delete(stored.Key);
        }

        if (keys >= KeysMax)
        {
            StoreProgress(id with { DeletedTo = deletedTo }, snapshotsFrom, remindersFrom);
            return;
        }

        state.Delete(new Keys(stackalloc byte[Keys.ShortBytes]).Erasure(id.Number));
        if (counters.HasCatalog) state.Delete(Keys.SurvivingMessages(id.Number));
        if (counters.HasCatalog) HiddenErases.OnFinished(state, id.Number);
        _unfinished.Remove(id.Number);
    }

    // The storage engine skips deleted keys slowly, so the next step begins after them.
    private void StoreProgress(IdRecord id, long snapshotsFrom, byte[] remindersFrom)
    {
        using var progress = new Packer();
        progress.Number(id.DeletedTo).Number(snapshotsFrom).Raw(remindersFrom);
        state.Put(new Keys(stackalloc byte[Keys.ShortBytes]).Erasure(id.Number), progress.Written);
    }
}
