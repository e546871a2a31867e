using Microsoft.Data.Sqlite;
using SQLitePCL;

namespace RaftAkka.Views.Files;

/// <summary>
/// Copies a view's file without the bytes of its deleted rows. It only reads that file, on a connection of
/// its own, so the view can write to it and answer queries during the copy.
/// </summary>
internal sealed class PurgedCopy(ContextSource contexts, ViewDisk disk, CancellationToken stop)
{
    private const int StepsPerCheck = 10_000;
    private const long MiB = 1024 * 1024;

    // A purge reaches all views at once. Only one view copies at a time, because concurrent copies would all
    // rely on the same free disk space.
    private static readonly SemaphoreSlim Rewriting = new(1);

    /// <param name="source">A file that has applied all erases up to <paramref name="through"/>.</param>
    /// <param name="path">The path of the copy, which must not exist yet.</param>
    /// <param name="through">The copy has no bytes of what was erased up to this offset.</param>
    /// <exception cref="IOException">The disk lacks space.</exception>
    public ViewFile Create(string source, string path, long through)
    {
        // Write to a temporary name, so that a restart never finds an unfinished copy.
        var draft = $"{path}.new";
        Rewriting.Wait(stop);
        try
        {
            using (var original = Open(source))
            {
                RequireSpaceFor(original.Sqlite);
                original.Sqlite.Run("VACUUM INTO @p0", draft);
            }

            using (var copy = Open(draft)) Finish(copy.Sqlite, through);
            File.Move(draft, path);
        }
        finally
        {
            Rewriting.Release();
            File.Delete(draft);
        }

        return ViewFile.OpenCopy(path, contexts);
    }

    private void Finish(SqliteConnection draft, long through)
    {
        // A failure deletes the draft, so it needs no rollback journal, which would take as much space again.
        draft.Run("PRAGMA journal_mode = OFF");
        if (ShadowTables.Clear(draft))
        {
            if (disk.HasTemporaryFiles) RequireSpaceFor(draft);
            draft.Run("VACUUM");
        }

        ViewFile.MarkPurged(draft, through);
        draft.Run("PRAGMA journal_mode = WAL");
    }

    private FileConnection Open(string path)
    {
        var connection = FileConnection.Open(contexts, path, SqliteOpenMode.ReadWrite);
        raw.sqlite3_progress_handler(
            connection.Sqlite.Handle, StepsPerCheck, _ => stop.IsCancellationRequested ? 1 : 0, null);
        return connection;
    }

    private void RequireSpaceFor(SqliteConnection file)
    {
        var needed = (long)file.Run(
            "SELECT (page_count - freelist_count) * page_size "
            + "FROM pragma_page_count, pragma_freelist_count, pragma_page_size")!;
        if (disk.Measure().TemporaryBytes is var usable && needed > usable)
            throw new IOException(
                $"A purge needs {(needed / MiB) + 1} MiB to rewrite the file, and the disk has "
                + $"{usable / MiB} MiB beyond its reserve. Give the disk more space");
    }
}
