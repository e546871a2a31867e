using System.Data.Common;
using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore;
using SQLitePCL;

namespace RaftAkka.Views.Files;

/// <summary>
/// The SQLite connection of one handler. Only the view can commit on it. The view can also fence it if the
/// handler hangs, because the handler would otherwise keep the file locked.
/// </summary>
internal sealed class WriteConnection : IDisposable
{
    private const int StepsPerLook = 10_000;
    private const long PagesMax = uint.MaxValue - 1;

    private readonly Lock _lock = new();
    private readonly LocalFailures _failures = new();
    private readonly ViewFile _file;
    private readonly sqlite3 _handle;
    private DbTransaction? _transaction;
    private volatile bool _mayCommit;
    private volatile Thread? _fencer;
    private bool _isDisposed;

    public WriteConnection(ViewFile file, ContextSource contexts)
    {
        _file = file;
        Connection = HandlerConnection.Create(_failures);
        Rows = FileConnection.Open(contexts, file.Path, SqliteOpenMode.ReadWrite, Connection).Context;
        Connection.Follow(Rows);
        Connection.Run("PRAGMA cache_size = -16384");
        _handle = Connection.Handle!;
        file.Shared.Add(_handle);
        Trace = new StatementTrace(_handle);

        // Returning 1 from the commit hook turns the commit into a rollback. Returning 1 from the progress
        // handler interrupts the statement.
        raw.sqlite3_commit_hook(_handle, _ => _mayCommit ? 0 : 1, null);
        raw.sqlite3_progress_handler(
            _handle, StepsPerLook, _ => _fencer is { } own && own != Thread.CurrentThread ? 1 : 0, null);
    }

    public HandlerConnection Connection { get; }

    /// <summary>The handler's context. The caller disposes it, after this connection.</summary>
    public DbContext Rows { get; }

    public StatementTrace Trace { get; }

    public bool IsFenced => _fencer is not null;

    public bool HasDiskFailed => _failures.HasAny;

    /// <summary>Whether <see cref="Begin"/> was called since the last commit.</summary>
    public bool HasBegun => _transaction is not null;

    public DbTransaction Begin()
    {
        Connection.Run($"PRAGMA max_page_count = {Math.Min(_file.BytesMax / _file.PageBytes, PagesMax)}");
        return _transaction = Rows.Database.GetDbConnection().BeginTransaction();
    }

    /// <summary>Runs a last statement in the transaction, and commits it.</summary>
    /// <exception cref="InvalidOperationException">The handler has ended the transaction.</exception>
    public void Commit(string sql, params object[] values)
    {
        using var transaction = _transaction ?? Begin();
        _transaction = null;
        _failures.ThrowIfAny();
        if (transaction.Connection is null)
            throw new InvalidOperationException(
                "The handler has ended the view's transaction, so its events were not stored. Let it neither "
                + "commit nor roll back.");

        Connection.Run(sql, values);
        _mayCommit = true;
        try
        {
            transaction.Commit();
        }
        finally
        {
            _mayCommit = false;
        }
    }

    /// <summary>
    /// Rolls back, and rejects all later writes. The handler may still be using the connection, so this calls
    /// only SQLite's native API, which is thread-safe.
    /// </summary>
    public void Fence()
    {
        lock (_lock)
        {
            if (_isDisposed) return;

            _fencer = Thread.CurrentThread;
            raw.sqlite3_exec(_handle, "PRAGMA query_only = ON");
            raw.sqlite3_exec(_handle, "ROLLBACK");
        }
    }

    public void Dispose()
    {
        lock (_lock)
        {
            _isDisposed = true;
            _fencer = null;
            Connection.Dispose();
        }
    }
}
