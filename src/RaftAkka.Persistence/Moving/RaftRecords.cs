using System.Text;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Catalog;
using RaftAkka.Persistence.Copying;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Headers;
using RaftAkka.Persistence.Projections;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Persistence.State;
using RaftAkka.Persistence.Views;

namespace RaftAkka.Persistence.Moving;

/// <summary>Reads and writes the raw records of a RaftAkka journal.</summary>
internal sealed class RaftRecords(JournalClient client) : IRawTarget
{
    private const int BatchBytes = 256 * 1024;
    private const int CallsAtOnce = 16;

    // Every instance changes the catalog when it starts, including the one that copies, and that must not
    // fail a copy. So the source's catalog is read only once, and the target's comparison covers only the
    // entries that this copy wrote.
    private readonly List<RawCatalogEntry> _importedCatalog = [];
    private IEnumerable<RawCatalogEntry>? _exportedCatalog;

    private long _lastOffset;
    private bool _getsHeaders;
    private bool _getsCatalog;

    public IEnumerable<RawRecord> Export() => Events().Concat(Snapshots());

    public IEnumerable<RawRecord> Read() => Events(isImport: true).Concat(Snapshots(isImport: true));

    /// <summary>All records but the snapshots.</summary>
    /// <param name="isImport">Whether an import reads its own target, which is closed to others.</param>
    public IEnumerable<RawRecord> Events(bool isImport = false)
    {
        foreach (var stored in EventsWithCommandIds(isImport)) yield return stored;

        foreach (var gap in Wait(client.GapsAsync(default)).All)
            yield return new RawGap(gap.Survived, gap.Resumed);

        yield return new RawLastOffset(_lastOffset = Wait(ReadAsync(isImport, Source.All, "", 0, 0)).Head);
        foreach (var (id, page) in ForIds(isImport, id => ReadAsync(isImport, Source.Id, id, 0, 0)))
            if (page.Head > 0) yield return new RawId(id, page.Head);

        // Erase marks come first, because the import of an aggregate needs its mark.
        for (var marks = MarksAfter([]); marks is [.., var last]; marks = MarksAfter(last.Key))
            foreach (var (hash, mark) in marks) yield return RawErase.Of(hash, EraseMark.Decode(mark));
        for (var keys = KeysFrom(new(0, default)); !keys.Groups.IsEmpty; keys = KeysFrom(keys.Next))
            foreach (var group in KeyGroup.ReadAll(keys.Groups.Span, mayHaveHashes: true))
                yield return group.HasHashes ? RawErasedKeys.Of(group) : RawAggregate.Of(group);

        var reminders = client.ListRemindersAsync([], long.MaxValue, default, isImport);
        foreach (var reminder in reminders.ToBlockingEnumerable()) yield return RawReminder.Of(reminder);
        if (Wait(client.QueryIfKnownAsync(new ReadDeliveries(), default)) is { Pauses.IsEmpty: false } paused)
            yield return RawPauses.Of(paused.Pauses);

        for (var pairs = ProjectionsAfter([]); pairs is [.., var last]; pairs = ProjectionsAfter(last.Key))
            foreach (var (key, value) in pairs) yield return new RawProjection(key, value);
        for (var pairs = ViewsAfter([]); pairs is [.., var last]; pairs = ViewsAfter(last.Key))
            foreach (var (key, value) in pairs) yield return new RawView(key, value);

        var catalog = isImport
            ? _importedCatalog
            : _exportedCatalog ??= Wait(RawCatalogEntry.ReadAllAsync(client));
        foreach (var entry in catalog) yield return entry;
    }

    public IEnumerable<RawRecord> Snapshots(bool isImport = false)
    {
        foreach (var (id, newest) in ForIds(isImport, id => LoadAsync(id, long.MaxValue)))
            for (var next = newest; next is not null; next = Wait(LoadAsync(id, next.SequenceNr - 1)))
                yield return next;

        Task<RawSnapshot?> LoadAsync(string id, long to) => RawSnapshot.LoadAsync(client, id, to, default);
    }

    public RawRecord Admit(RawRecord record)
    {
        try
        {
            Encode(record);
            _getsHeaders |= record.HasHeaders();
            _getsCatalog |= record.NeedsCatalog();
            return record;
        }
        catch (Exception e) when (e is ArgumentException or InvalidDataException)
        {
            throw new InvalidDataException($"In the source, {record} is beyond a limit: {e.Message}", e);
        }
    }

    public void Write(IEnumerable<RawRecord> records)
    {
        // Admit has seen all records by now. Adopt the features first, so that older servers reject the
        // import before they store anything.
        if (_getsHeaders) Execute(new AdoptHeaders());
        if (_getsCatalog) Execute(new AdoptCatalog());

        using Packer items = new(), reminders = new(), projections = new(), views = new();
        using Packer commandIds = new(), keys = new(), catalog = new(), marks = new();
        var (saves, edits) = (new List<Task>(), 0);
        var (isLocked, hasCatalog, offset, bytes) = (false, false, 0L, 0L);
        foreach (var record in records)
        {
            // The first command closes the journal to applications.
            if (!isLocked || bytes + commandIds.Length >= BatchBytes || saves.Count == CallsAtOnce
                || edits == JournalLimits.ReminderEditsMax)
                Flush();

            var encoded = Encode(record);
            (isLocked, bytes) = (true, bytes + encoded.Length);
            if (record is RawSnapshot snapshot)
                saves.Add(SnapshotCalls.SaveBytesAsync(
                    client, new(snapshot.PersistenceId, snapshot.SequenceNr, snapshot.Timestamp), encoded,
                    default));
            else if (record is RawPauses pauses) Execute(new ImportPauses(pauses.ToPauses()));
            else BufferOf(record).Raw(encoded);
            if (record is RawEvent { CommandId: { } commandId } stored)
                commandIds.Number(stored.Offset).Text(commandId);
            if (record is RawReminder) edits++;
            if (record is RawCatalogEntry entry) _importedCatalog.Add(entry);
            offset = (record as RawEvent)?.Offset ?? (record as RawLastOffset)?.Offset ?? offset;
            if (record is RawGap gap) Flush(gap);
        }

        if (isLocked) Flush();

        Packer BufferOf(RawRecord record) => record switch
        {
            RawErase => marks,
            RawReminder => reminders,
            RawProjection => projections,
            RawView => views,
            RawAggregate or RawErasedKeys => keys,
            RawCatalogEntry => catalog,
            _ => items,
        };

        void Flush(RawGap? gap = null)
        {
            Task.WhenAll(saves).GetAwaiter().GetResult();
            var to = Math.Max(Math.Max(offset, _lastOffset), gap?.Resumed ?? 0);
            var lost = gap is null ? (Gap?)null : new Gap(gap.Survived, gap.Resumed);
            var import = new ImportEvents(_lastOffset, to, items.ToArray(), lost);
            Execute(commandIds.Length > 0 ? import with { CommandIds = commandIds.ToArray() } : import);
            commandIds.Clear();
            _lastOffset = to;
            if (marks.Length > 0) Execute(new ImportMarks(new PairPage(marks.ToArray())));
            marks.Clear();
            if (edits > 0) Execute(new ImportReminders(reminders.ToArray()));
            if (projections.Length > 0 && new PairPage(projections.ToArray()) is var pairs)
                Execute(new ImportProjections(pairs) { NeedsCatalog = ProjectionPairs.NeedsCatalog(pairs) });
            if (views.Length > 0 && new PairPage(views.ToArray()) is var page)
                Execute(
                    new ImportViews(page, Random.Shared.NextInt64()) { HasSkips = ViewPairs.HasSkips(page) });
            views.Clear();
            if (keys.Length > 0 && keys.ToArray() is var groups)
                Execute(_getsCatalog ? new ImportKeysWithHashes(groups) : new ImportKeys(groups));
            keys.Clear();
            if (catalog.Length > 0)
                Execute(new ChangeCatalog(catalog.ToArray()) { IsImport = true, Clears = !hasCatalog });
            hasCatalog |= catalog.Length > 0;
            catalog.Clear();
            (saves, items.Length, reminders.Length, projections.Length, edits, bytes) = ([], 0, 0, 0, 0, 0);
        }
    }

    public void Commit() => Execute(new EndImport(_lastOffset));

    private static T Wait<T>(Task<T> call) => call.GetAwaiter().GetResult();

    private static byte[] NameOf(string id) => Packer.Name(id, "persistence id", JournalLimits.IdBytesMax);

    // Returns the record as an item of its import command; for a snapshot, its stored bytes.
    private static byte[] Encode(RawRecord record)
    {
        if (record is RawReminder reminder) return reminder.ToEdit();
        if (record is RawPauses pauses) return pauses.ToPauses().Encode();

        using Packer item = new(), tags = new(), content = new();
        var (limit, before) = (JournalLimits.WriteBytesMax, 0);
        if (record is RawId id)
        {
            ImportItem.WriteStart(item, offset: null, NameOf(id.PersistenceId));
            EventFields.Write(item, id.HighestSequenceNr, [], []);
        }
        else if (record is RawProjection pair)
        {
            ProjectionPairs.Check(new PairPage(item.Bytes(pair.Key).Bytes(pair.Value).WrittenMemory));
            limit += ProjectionFeed.Owns(pair.Key) ? 2 * JournalLimits.IdBytesMax : -BatchBytes;
        }
        else if (record is RawAggregate aggregate)
        {
            aggregate.WriteTo(item);
            limit -= BatchBytes;
        }
        else if (record is RawErase erase)
        {
            erase.WriteTo(item);
        }
        else if (record is RawErasedKeys hashes)
        {
            hashes.WriteTo(item);
            limit -= BatchBytes;
        }
        else if (record is RawCatalogEntry entry)
        {
            entry.WriteTo(item);
        }
        else if (record is RawView view)
        {
            ViewPairs.Check(new PairPage(item.Bytes(view.Key).Bytes(view.Value).WrittenMemory));
            limit += 2 * JournalLimits.IdBytesMax;
        }
        else if (record is RawSnapshot snapshot)
        {
            (_, limit) = (NameOf(snapshot.PersistenceId), JournalLimits.SnapshotBytesMax);
            item.Number(SnapshotCalls.Format).Number((long)snapshot.Timestamp.Kind)
                .Number(snapshot.SerializerId).Text(snapshot.Manifest).Raw(snapshot.Payload);
        }
        else if (record is RawEvent stored)
        {
            ArgumentOutOfRangeException.ThrowIfGreaterThan(stored.Tags.Length, JournalLimits.TagsMax);
            if (stored.CommandId is { } commandId) _ = CommandIdText.Encode(commandId);
            foreach (var tag in stored.Tags) tags.Bytes(Packer.Name(tag, "tag", JournalLimits.TagBytesMax));
            var headers = HeaderCodec.Encode(stored.Headers ?? EventHeaders.Empty);
            EventContent
                .WriteStart(content, stored.Timestamp.Ticks, stored.Writer, stored.AdapterManifest, headers)
                .Number(stored.SerializerId).Text(stored.Manifest);
            before = ImportItem.WriteStart(item, stored.Offset, NameOf(stored.PersistenceId)).Length;
            EventFields.Write(item, stored.SequenceNr, tags.Written, content.Raw(stored.Payload).Written);
        }

        return item.Length - before <= limit ? item.ToArray() : throw new ArgumentException(
            $"It has {item.Length - before} bytes; the limit is {limit}. Delete or shrink it there.");
    }

    private void Execute(JournalCommand command)
    {
        var reply = Wait(client.ExecuteAsync(command, default));
        if (reply is ImportConflict conflict)
            throw new InvalidDataException(
                $"The target refuses the records after offset {conflict.After}: it has had a later one, or "
                + "the next event's sequence number or command id. Copy into an empty target, while no "
                + "application uses it.");
        if (reply is JournalRefusal)
            throw new InvalidDataException("Another import into the target has ended. Run only one.");
    }

    // Merges two lists that are both sorted by offset, so only one page of command ids is in memory at a
    // time.
    private IEnumerable<RawEvent> EventsWithCommandIds(bool isImport)
    {
        using var commandIds = CommandIds().GetEnumerator();
        (long Offset, string Text) next = (0, "");
        foreach (var (offset, record) in Items(isImport, Source.All))
        {
            while (next.Offset < offset && commandIds.MoveNext()) next = commandIds.Current;

            var stored = RawEvent.Decode(offset, record.Span);
            yield return next.Offset == offset ? stored with { CommandId = next.Text } : stored;
        }
    }

    private IEnumerable<(long Offset, string Text)> CommandIds()
    {
        for (var page = After(0); !page.Items.IsEmpty; page = After(page.Reached))
            foreach (var (offset, id) in page.ReadItems())
                yield return (offset, Encoding.UTF8.GetString(id.Span));

        Page After(long offset) => Wait(client.QueryAsync(new ExportCommandIds(offset), default));
    }

    private List<(byte[] Key, byte[] Value)> ProjectionsAfter(byte[] key) =>
        ProjectionPairs.RefuseErased(Wait(client.QueryAsync(new ExportProjections(key), default)))
            .ReadPairs();

    private List<(byte[] Key, byte[] Value)> MarksAfter(byte[] hash) =>
        Wait(client.QueryIfKnownAsync(new ExportMarks(hash), default))?.ReadPairs() ?? [];

    private KeyPage KeysFrom(ExportKeys query) =>
        Wait(client.QueryAsync(query, default));

    private List<(byte[] Key, byte[] Value)> ViewsAfter(byte[] key) =>
        Wait(client.QueryAsync(new ExportViews(key), default)).ReadPairs();

    private Task<Page> ReadAsync(bool isImport, Source source, string id, long after, long to)
    {
        var read = new ReadPage(source, NameOf(id), after, to);
        return client.QueryAsync<Page>(isImport ? new ReadImported(read) : read, default);
    }

    // Stops at the head that the first page reported, so that a busy writer cannot prolong the read forever.
    private IEnumerable<(long Position, ReadOnlyMemory<byte> Bytes)> Items(bool isImport, Source source)
    {
        for (var (after, to) = (0L, long.MaxValue); after < to;)
        {
            var page = Wait(ReadAsync(isImport, source, "", after, to));
            foreach (var item in page.ReadItems()) yield return item;
            (after, to) = (page.Reached, Math.Min(to, page.Head));
        }
    }

    private IEnumerable<(string Id, T Answer)> ForIds<T>(bool isImport, Func<string, Task<T>> ask) =>
        Items(
            isImport, Source.Ids).Select(item => Encoding.UTF8.GetString(item.Bytes.Span)).Chunk(CallsAtOnce)
            .SelectMany(ids => ids.Zip(Wait(Task.WhenAll(ids.Select(ask)))));
}
