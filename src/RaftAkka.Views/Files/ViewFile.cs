using Microsoft.Data.Sqlite;
using RaftAkka.Persistence.Views;
using RaftAkka.Views.Translating;

namespace RaftAkka.Views.Files;

/// <summary>
/// One SQLite file of a view: the application's tables, and one row that says what they were built from. Its
/// connection stays open, because read-only connections cannot create the files of the write-ahead log.
/// </summary>
internal sealed class ViewFile : IDisposable
{
    /// <summary>The table with the name and the SQL of each table and index of the model.</summary>
    public const string Schema = "__RaftAkkaSchema";

    private const string State = "__RaftAkkaView";
    private const int GenericError = 1;
    private const long MiB = 1024 * 1024;

    private static readonly TimeSpan ReaderWait = TimeSpan.FromSeconds(1);

    private readonly FileConnection _own;
    private readonly SqliteConnection _connection;

    private ViewFile(string path, FileConnection own)
    {
        Path = path;
        _own = own;
        _connection = own.Sqlite;
        Shared = new SharedFile(path);
        PageBytes = Pragma("page_size");
        Position = new ViewPosition(Read("Token"), Read("BegunAt"), Read("Offset"), Read("Hash"));
        IsBuilt = Read("IsBuilt") > 0;
        PurgedThrough = Read("PurgedThrough");
        Orphans = new OrphanRows(_connection);
        Skips = new AppliedSkips(_connection);
    }

    public string Path { get; }

    /// <summary>The file for queries.</summary>
    public SharedFile Shared { get; }

    public long PageBytes { get; }

    /// <summary>The size that the file will have once its write-ahead log is checkpointed.</summary>
    public long Bytes => Pragma("page_count") * PageBytes;

    /// <summary>The file's size limit. A batch that would exceed it fails as if the disk were full.</summary>
    public long BytesMax { get; set; } = long.MaxValue;

    public long LogBytes => new FileInfo($"{Path}-wal") is { Exists: true } log ? log.Length : 0;

    public ViewPosition Position { get; private set; }

    public OrphanRows Orphans { get; }

    public AppliedSkips Skips { get; }

    /// <summary>Whether it has ever reached the journal's end.</summary>
    public bool IsBuilt { get; private set; }

    /// <summary>The file has no bytes of what was erased up to this offset.</summary>
    public long PurgedThrough { get; }

    /// <param name="path">The path of the file, which must not exist yet.</param>
    /// <param name="fingerprint">Identifies the model and the options.</param>
    /// <param name="start">The position before the first event.</param>
    /// <param name="contexts">Creates the context that has the application's tables.</param>
    public static ViewFile Create(
        string path, string fingerprint, ViewPosition start, ContextSource contexts) =>
        Using(contexts, path, SqliteOpenMode.ReadWriteCreate, own =>
        {
            var connection = own.Sqlite;
            if (connection.Run("PRAGMA journal_mode = WAL") is not "wal")
                throw new IOException($"SQLite has no write-ahead log for {path}. Use a local disk.");

            own.Context.Database.EnsureCreated();
            connection.Run(
                $"CREATE TABLE {Schema} AS SELECT name, sql FROM sqlite_master WHERE sql NOT NULL");
            connection.Run(
                $"CREATE TABLE {State} (Fingerprint, Token, BegunAt, Offset, Hash, IsBuilt, PurgedThrough)");
            connection.Run(
                $"INSERT INTO {State} VALUES (@p0, @p1, @p2, 0, 0, 0, @p2)",
                fingerprint, start.Token, start.BegunAt);
        });

    /// <summary>Opens a file, and checks all of its pages.</summary>
    /// <exception cref="InvalidDataException">It is damaged, unfinished, or of another model.</exception>
    public static ViewFile Open(string path, string fingerprint, ContextSource contexts)
    {
        try
        {
            return Using(contexts, path, SqliteOpenMode.ReadWrite, own =>
            {
                var connection = own.Sqlite;
                if (connection.Run("PRAGMA quick_check(1)") is not "ok" and var finding)
                    throw new InvalidDataException($"SQLite finds it damaged: {finding}");
                if (!fingerprint.Equals(connection.Run($"SELECT Fingerprint FROM {State}")))
                    throw new InvalidDataException("it is of another model or version");

                var changed = $"SELECT name, sql FROM {Schema} EXCEPT SELECT name, sql FROM sqlite_master";
                if (connection.Run(changed) is { } name)
                    throw new InvalidDataException($"its table or index {name} is changed or missing");

                // A new release or culture can change a custom collation, and its indexes would then miss
                // rows. Only the slower integrity_check detects that. RaftAkka's own collations never change.
                if (connection.Run(Collations.FindOthers) is not null
                    && connection.Run("PRAGMA integrity_check(1)") is not "ok" and var misfit)
                    throw new InvalidDataException($"it does not fit the present collations: {misfit}");
            });
        }
        catch (SqliteException e) when (e.SqliteErrorCode == GenericError || SqliteText.IsDamage(e))
        {
            throw new InvalidDataException(e.Message, e);
        }
    }

    /// <summary>Commits the rows of a transaction together with their position.</summary>
    public void Commit(WriteConnection writer, ViewPosition position)
    {
        writer.Commit($"UPDATE {State} SET Offset = @p0, Hash = @p1", position.Offset, position.Hash);
        Position = position;
    }

    /// <summary>
    /// Changes the file's indexes to match a model's, and passes the names of the changed ones to
    /// <c>announce</c>.
    /// </summary>
    /// <returns>Why the indexes cannot be created; null on success.</returns>
    /// <exception cref="IOException">The indexes would need the disk's reserved space.</exception>
    public string? ChangeIndexes(
        IReadOnlyList<ViewIndex> indexes, ViewDisk disk, Action<string> announce, CancellationToken stop)
    {
        var change = new IndexChange(_connection, indexes);
        if (change.Names.Count == 0) return null;

        // A new index takes space up to three times: in the sorter's temporary files, in the write-ahead log,
        // and in the file.
        var growth = disk.Measure().TemporaryBytes / (disk.HasTemporaryFiles ? 3 : 2);
        var pagesMax = Pragma("max_page_count");
        announce(string.Join(", ", change.Names));
        try
        {
            _connection.Run($"PRAGMA max_page_count = {Math.Min((Bytes + growth) / PageBytes, pagesMax)}");
            return change.Apply(stop);
        }
        catch (SqliteException e) when (e.SqliteErrorCode == SQLitePCL.raw.SQLITE_FULL)
        {
            throw new IOException(
                $"The disk has no space for its new indexes, which may take {growth / MiB} MiB beyond the "
                + "reserve. Its rows are kept. Give the disk more space", e);
        }
        finally
        {
            _connection.Run($"PRAGMA max_page_count = {pagesMax}");
            TryEmptyLog(ReaderWait);
        }
    }

    public void MarkBuilt()
    {
        _connection.Run($"UPDATE {State} SET IsBuilt = 1");
        IsBuilt = true;
    }

    /// <summary>Records that the file has no bytes of what was erased up to an offset.</summary>
    public static void MarkPurged(SqliteConnection connection, long through) =>
        connection.Run($"UPDATE {State} SET PurgedThrough = @p0", through);

    /// <summary>Opens a copy that this process has made of an open file.</summary>
    public static ViewFile OpenCopy(string path, ContextSource contexts) =>
        Using(contexts, path, SqliteOpenMode.ReadWrite, _ => { });

    /// <summary>Checkpoints the write-ahead log, and truncates it to free its space.</summary>
    /// <param name="wait">How long to wait for the present readers. Later ones do not delay it.</param>
    public bool TryEmptyLog(TimeSpan wait)
    {
        _connection.Run($"PRAGMA busy_timeout = {(long)wait.TotalMilliseconds}");
        return _connection.Run("PRAGMA wal_checkpoint(TRUNCATE)") is 0L;
    }

    /// <summary>Copies the present state into a new file, which has no write-ahead log yet.</summary>
    public ViewFile CopyTo(string path, ContextSource contexts)
    {
        // Write to a temporary name, so that a restart never finds an unfinished copy.
        var draft = $"{path}.new";
        try
        {
            // A backup copies whole pages, so it needs no collation.
            var text = new SqliteConnectionStringBuilder { DataSource = draft, Pooling = false };
            using (var target = new SqliteConnection(text.ConnectionString))
                _connection.BackupDatabase(target);
            File.Move(draft, path);
        }
        finally
        {
            File.Delete(draft);
        }

        return OpenCopy(path, contexts);
    }

    public void Dispose()
    {
        Shared.Retire();
        _own.Dispose();
    }

    private static ViewFile Using(
        ContextSource contexts, string path, SqliteOpenMode mode, Action<FileConnection> prepare)
    {
        var connection = FileConnection.Open(contexts, path, mode);
        try
        {
            prepare(connection);
            return new ViewFile(path, connection);
        }
        catch
        {
            connection.Dispose();
            throw;
        }
    }

    private long Read(string column) =>
        _connection.Run($"SELECT {column} FROM {State}") is long value and >= 0
            ? value
            : throw new InvalidDataException($"its {column} is invalid");

    private long Pragma(string name) => (long)_connection.Run($"PRAGMA {name}")!;
}
