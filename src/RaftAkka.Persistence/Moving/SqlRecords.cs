namespace RaftAkka.Persistence.Moving;

/// <summary>Reads the raw records in the tables of Akka.Persistence.Sql.</summary>
internal sealed class SqlRecords(SqlLayout journal)
{
    // A table or column that the settings do not use may have data from earlier settings, so it is read too.
    private readonly bool _hasTagTable = !TagModeIs(journal, "Csv") || journal.Has("[tag]", "1");
    private readonly bool _hasTagColumn =
        !TagModeIs(journal, "TagTable") || journal.Has("[journal]", "[journal.tags]");
    private readonly bool _hasMetadata =
        journal.Section.GetBoolean("delete-compatibility-mode") || journal.Has("[metadata]", "1");

    public bool HasWriters { get; } =
        journal.Mapped("journal.use-writer-uuid-column") is "true" or "on" or "yes"
        || journal.Has("[journal]", "[journal.writer-uuid]");

    public string Separator { get; } = journal.Section.GetString("tag-separator");

    public static bool TagModeIs(SqlLayout journal, string mode) =>
        mode.Equals(journal.Section.GetString("tag-write-mode"), StringComparison.OrdinalIgnoreCase);

    public static IEnumerable<RawRecord> Snapshots(SqlLayout store) =>
        from row in store.Rows(
            "select [snapshot.persistence-id], [snapshot.sequence-number], [snapshot.created], "
            + "[snapshot.serializerId], [snapshot.manifest], [snapshot.snapshot] from [snapshot]")
        select new RawSnapshot(
            (string)row[0], Number(row[1]), Time(row, row[2], DateTimeKind.Unspecified),
            SerializerOf(row, store, "snapshot", "serializerId"), $"{row[4]}", (byte[])row[5]);

    /// <summary>All records but the snapshots.</summary>
    /// <param name="counter">Returns the last offset given out, which may be above that of all rows.</param>
    public IEnumerable<RawRecord> Events(Func<long> counter)
    {
        // An event has a row for each of its tags.
        using var rows = journal.Rows(
            "select j.[journal.persistence-id], j.[journal.sequence-number], j.[journal.created], "
            + "j.[journal.identifier], j.[journal.manifest], j.[journal.message], j.[journal.ordering], "
            + $"{(HasWriters ? "j.[journal.writer-uuid]" : "null")}, "
            + $"{(_hasTagColumn ? "j.[journal.tags]" : "null")}, "
            + (_hasTagTable
                ? "t.[tag.tag-value] from [journal] j left join [tag] t "
                    + "on t.[tag.ordering-id] = j.[journal.ordering]"
                : "null from [journal] j")
            + " where j.[journal.deleted] = @p0 order by j.[journal.ordering]", false).GetEnumerator();
        for (var hasMore = rows.MoveNext(); hasMore;)
        {
            var (row, tags) = (rows.Current, new SortedSet<string>(StringComparer.Ordinal));
            for (; hasMore && rows.Current[6].Equals(row[6]); hasMore = rows.MoveNext())
                if (rows.Current[9] is string tag) tags.Add(tag);
            if (tags.Count == 0)
                tags.UnionWith($"{row[8]}".Split(Separator, StringSplitOptions.RemoveEmptyEntries));

            // That plugin gives event adapters the serializer's manifest.
            yield return new RawEvent(
                Number(row[6]), (string)row[0], Number(row[1]), Time(row, row[2], DateTimeKind.Utc),
                $"{row[7]}", [.. tags], $"{row[4]}", SerializerOf(row, journal, "journal", "identifier"),
                $"{row[4]}", (byte[])row[5]);
        }

        yield return new RawLastOffset(Math.Max(counter(), LastRow()));

        // The last deleted event keeps a row, marked as deleted. Older plugins use the metadata table.
        var numbers = "select [journal.persistence-id] i, [journal.sequence-number] n from [journal]";
        if (_hasMetadata)
            numbers +=
                " union all select [metadata.persistence-id], [metadata.sequence-number] from [metadata]";
        foreach (var row in journal.Rows($"select i, max(n) from ({numbers}) t where n > 0 group by i"))
            yield return new RawId((string)row[0], Number(row[1]));
    }

    public long LastRow() => journal.Run("select max([journal.ordering]) from [journal]") ?? 0;

    /// <summary>The counter of the ordering column; null if rows are gone and there is no counter.</summary>
    public long? ReadCounter() =>
        journal.Run(
            journal.For(
                journal.For(true, false, false, false) && journal.Has("sqlite_sequence", "seq")
                    ? "select seq from sqlite_sequence where name = @p1"
                    : "select null",
                "select pg_sequence_last_value(pg_get_serial_sequence(@p0, @p2)::regclass)",
                "select cast(last_value as bigint) from sys.identity_columns "
                + "where object_id = object_id(@p0)",
                "/*!80003 set information_schema_stats_expiry = 0 */; select auto_increment - 1 from "
                + "information_schema.tables where table_schema = database() and table_name = @p1"),
            journal.Expand("[journal]"), journal.Mapped("journal.table-name"),
            journal.Mapped("journal.columns.ordering"))
        ?? (_hasMetadata && journal.Run("select count(*) from [metadata]") > 0 ? null : 0);

    private static long Number(object value) => Convert.ToInt64(value, null);

    private static DateTime Time(object[] row, object value, DateTimeKind kind) =>
        value is DateTime time ? new(time.Ticks, kind)
        : value is long ticks && (ulong)ticks <= (ulong)DateTime.MaxValue.Ticks ? new(ticks, kind)
        : throw new InvalidDataException(
            $"The time of row {row[1]} of \"{row[0]}\" is '{value}'. Store it as ticks of DateTime.");

    private static int SerializerOf(object[] row, SqlLayout plugin, string table, string column) =>
        row[5] is byte[] && row[3] is not DBNull ? (int)Number(row[3]) : throw new InvalidDataException(
            $"Row {row[1]} of \"{row[0]}\" in the {table} table has no serializer id, or a payload that is "
            + "not binary. Convert such payloads, and name the serializer that wrote them (JSON has id 1): "
            + plugin.Expand($"update [{table}] set [{table}.{column}] = ID where [{table}.{column}] is null")
            + ".");
}
