namespace RaftAkka.Persistence.Moving;

/// <summary>Writes raw records into the tables of Akka.Persistence.Sql, in one transaction.</summary>
/// <param name="journal">The journal's database.</param>
/// <param name="snapshots">The snapshot store's database.</param>
/// <param name="dropsMetadata">Whether to leave out what the tables have no column for.</param>
internal sealed class SqlTarget(SqlLayout journal, SqlLayout snapshots, bool dropsMetadata) : IRawTarget
{
    private readonly SqlRecords _tables = new(journal);
    private readonly bool _writesTagTable = !SqlRecords.TagModeIs(journal, "Csv");
    private readonly bool _writesTagColumn = !SqlRecords.TagModeIs(journal, "TagTable");

    public bool DropsReminders { get; init; }

    public bool DropsProjections { get; init; }

    // Ignores the database's identity counter: emptied tables may already have assigned the offsets to be
    // copied.
    public IEnumerable<RawRecord> Read() => _tables.Events(() => 0).Concat(SqlRecords.Snapshots(snapshots));

    public RawRecord? Admit(RawRecord record)
    {
        if (record is RawSnapshot taken) return taken with { Timestamp = new(taken.Timestamp.Ticks) };
        if (record is RawCatalogEntry) return null;   // Only our own journal compares releases with it.
        if (record is RawPauses) return null;   // SQL takes nothing that they hold back.
        if (record is RawErase erase)
            return dropsMetadata || erase.SequenceNr == 0 ? null : throw new InvalidDataException(
                "SQL has no table for the last versions of erased aggregates, so an id that is used again "
                + "could repeat one. Set DropMetadata.");
        if (record is RawGap gap)
            return dropsMetadata ? null : throw new InvalidDataException(
                $"The journal has lost events after offset {gap.Survived} in a restore or forced recovery, "
                + "and SQL cannot stop a projection that knows of them. Reset each one whose offset is above "
                + $"that and below {gap.Resumed}, and set DropMetadata.");
        if (record is RawReminder)
            return DropsReminders ? null : throw new InvalidDataException(
                $"SQL has no table for {record}. Move the reminders to another scheduler, and set "
                + "DropReminders; 'raftakka-journal reminders' lists them.");
        if (record is RawProjection)
            return DropsProjections ? null : throw new InvalidDataException(
                "SQL has no table for the offsets and totals of the journal's projections. Note them, and "
                + "set DropProjections; 'raftakka-journal projections' lists them.");
        if (record is RawView)
            return DropsProjections ? null : throw new InvalidDataException(
                "SQL has no table for the journal's views, and the deleted events that it keeps for them. "
                + "Set DropProjections; 'raftakka-journal views list' shows them.");
        if (record is RawAggregate or RawErasedKeys or RawEvent { CommandId: not null } && !dropsMetadata)
            throw new InvalidDataException(
                "SQL has no table for idempotency keys and their answers, so a retried command would run "
                + "again. Let the callers finish their retries, and set DropMetadata.");
        if (record is RawAggregate or RawErasedKeys) return null;
        if (record is not RawEvent stored) return record;

        if (stored.Headers is not null && !dropsMetadata)
            throw new InvalidDataException(
                $"The tables have no column for the headers of {stored}. Keep them in an export to a file, "
                + "and set DropMetadata.");
        if (!_writesTagTable
            && stored.Tags.Any(tag => tag == "" || tag.Contains(_tables.Separator, StringComparison.Ordinal)))
            throw new InvalidDataException(
                $"A tag of {stored} is empty or has the tag-separator. Use tag-write-mode = TagTable.");

        var admitted = stored with
        {
            CommandId = null,
            Headers = null,
            Tags = [.. stored.Tags.Order(StringComparer.Ordinal)],
            Writer = _tables.HasWriters ? stored.Writer : "",
            AdapterManifest = stored.Manifest,
        };
        var keepsAll = admitted.Writer == stored.Writer
            && (stored.AdapterManifest == "" || stored.AdapterManifest == stored.Manifest);
        return keepsAll || dropsMetadata ? admitted : throw new InvalidDataException(
            $"The tables have no column for the writer or for the event adapter's manifest of {stored} "
            + $"(\"{stored.AdapterManifest}\"). If your adapters do not need that, set DropMetadata.");
    }

    public void Write(IEnumerable<RawRecord> records)
    {
        journal.Begin();
        snapshots.Begin();
        journal.Run(journal.For("select 0", "select 0", "set identity_insert [journal] on", "select 0"));

        // Akka.Persistence.Sql keeps an id's highest sequence number in a row marked as deleted. Such rows
        // get negative orderings here, so that they use up no offset.
        var below = Math.Min(0, journal.Run("select min([journal.ordering]) from [journal]") ?? 0);
        foreach (var record in records)
            if (record is RawEvent stored) Insert(stored, isDeleted: false);
            else if (record is RawSnapshot snapshot) Insert(snapshot);
            else if (record is RawLastOffset last && last.Offset > _tables.LastRow())
                InsertDeleted(last.Offset, $"raftakka-last-offset-{last.Offset}", 0);
            else if (record is RawId id && id.HighestSequenceNr > HighestOf(id.PersistenceId))
                InsertDeleted(--below, id.PersistenceId, id.HighestSequenceNr);
    }

    public void Commit()
    {
        // Only PostgreSQL needs its sequence set; the other databases raise theirs when a row has an explicit
        // id.
        var last = _tables.LastRow();
        if (journal.For(false, true, false, false) && last > (_tables.ReadCounter() ?? 0))
            journal.Run(
                "select setval(pg_get_serial_sequence(@p0, @p1), @p2)", journal.Expand("[journal]"),
                journal.Mapped("journal.columns.ordering"), last);
        snapshots.Commit();
        journal.Commit();
    }

    private long HighestOf(string id) => journal.Run(
        "select max([journal.sequence-number]) from [journal] where [journal.persistence-id] = @p0", id) ?? 0;

    private void InsertDeleted(long offset, string id, long sequenceNr) =>
        Insert(new(offset, id, sequenceNr, default, "", [], "", 0, "", []), isDeleted: true);

    private void Insert(RawEvent stored, bool isDeleted)
    {
        List<(string, object)> row =
        [
            ("ordering", stored.Offset), ("deleted", isDeleted), ("persistence-id", stored.PersistenceId),
            ("sequence-number", stored.SequenceNr), ("created", stored.Timestamp.Ticks),
            ("identifier", stored.SerializerId), ("manifest", stored.Manifest), ("message", stored.Payload),
        ];
        if (_tables.HasWriters) row.Add(("writer-uuid", stored.Writer));
        if (_writesTagColumn)
            row.Add(("tags", string.Join(
                _tables.Separator, stored.Tags is [] ? stored.Tags : ["", .. stored.Tags, ""])));
        journal.Insert("journal", row);
        foreach (var tag in _writesTagTable ? stored.Tags : [])
            journal.Insert("tag", [
                ("ordering-id", stored.Offset), ("tag-value", tag), ("persistence-id", stored.PersistenceId),
                ("sequence-nr", stored.SequenceNr),
            ]);
    }

    private void Insert(RawSnapshot stored) => snapshots.Insert("snapshot", [
        ("persistence-id", stored.PersistenceId), ("sequence-number", stored.SequenceNr),
        ("created", snapshots.For(false, false, true, false) ? stored.Timestamp : stored.Timestamp.Ticks),
        ("serializerId", stored.SerializerId), ("manifest", stored.Manifest), ("snapshot", stored.Payload),
    ]);
}
