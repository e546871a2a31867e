namespace RaftAkka.Persistence.Moving;

/// <summary>
/// Finds ids that are equal for a source's database, as under a collation that ignores case, but not for our
/// journal. Only the database knows its rule, so this class asks it.
/// </summary>
internal sealed class SqlSpellings(SqlLayout journal)
{
    /// <summary>What the last complete <see cref="Check"/> has found, if the copy is still exact.</summary>
    public string? Warning { get; private set; }

    /// <summary>Passes the source's records on, and checks their ids after the last one.</summary>
    /// <exception cref="InvalidDataException">The events of one id have two spellings.</exception>
    public IEnumerable<RawRecord> Check(IEnumerable<RawRecord> records)
    {
        // The database groups the ids, so only one spelling of each has a RawId.
        HashSet<string> grouped = [], ofEvents = [], ofSnapshots = [];
        foreach (var record in records)
        {
            if (record is RawId id) grouped.Add(id.PersistenceId);
            if (record is RawEvent stored) ofEvents.Add(stored.PersistenceId);
            if (record is RawSnapshot snapshot) ofSnapshots.Add(snapshot.PersistenceId);
            yield return record;
        }

        if (FindPair(ofEvents.Except(grouped)) is { } split)
            throw new InvalidDataException(
                $"{split} The source has rows in both spellings, so the copy would split one actor's "
                + "history. Give that id one spelling in all tables, and in the application.");

        Warning = FindPair(ofSnapshots.Except(grouped)) is { } apart
            ? $"{apart} The first spelling has a snapshot, and the second has the events. Give that id one "
                + "spelling in all tables and in the application, and import again into an empty journal."
            : FindPair(grouped.Select(InOtherCase).Except(grouped).Take(1)) is { } example
                ? $"{example} Make sure that the application spells each id as it is stored, or its actor "
                    + "starts empty."
                : null;
    }

    // Only ASCII letters change, because SQLite's NOCASE knows no others.
    private static string InOtherCase(string id) =>
        string.Concat(id.Select(letter => char.IsAsciiLetter(letter) ? (char)(letter ^ 0x20) : letter));

    private string? FindPair(IEnumerable<string> ids)
    {
        const string column = "[journal.persistence-id]";
        var pairs =
            from id in ids
            from row in journal.Rows($"select {column} from [journal] where {column} = @p0", id)
            where (string)row[0] != id
            select $"The source's database takes \"{id}\" and \"{row[0]}\" for one persistence id, but this "
                + "journal compares ids exactly.";
        return pairs.FirstOrDefault();
    }
}
