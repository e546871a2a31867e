using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using Microsoft.Data.Sqlite;
using SQLitePCL;

namespace RaftAkka.Views.Files;

/// <summary>
/// A view's file as its queries and handlers share it. It lets no query open the file once the view may
/// delete it, and knows whether a connection still keeps the deleted file's bytes on the disk. Thread-safe.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "Queries may use the lock after the file's end.")]
internal sealed class SharedFile(string path)
{
    private readonly string _readOnly =
        new SqliteConnectionStringBuilder { DataSource = path, Mode = SqliteOpenMode.ReadOnly }
            .ConnectionString;

    private readonly ReaderWriterLockSlim _opening = new(LockRecursionPolicy.SupportsRecursion);
    private readonly ConditionalWeakTable<sqlite3, object?> _handles = [];
    private bool _isRetired;

    public bool IsOpen => _handles.Any(pair => !pair.Key.IsClosed);

    /// <summary>Points a closed connection to the file, and opens it for reading, from the pool.</summary>
    /// <param name="connection">The connection.</param>
    /// <param name="open">Opens it.</param>
    /// <returns>False if the file is retired or gone.</returns>
    public bool TryOpen(SqliteConnection connection, Action open)
    {
        _opening.EnterReadLock();
        try
        {
            if (_isRetired) return false;

            connection.ConnectionString = _readOnly;
            open();

            // SQLite opens the write-ahead log only at the first read. The query will meet any error again.
            if (Add(connection.Handle!)) raw.sqlite3_exec(connection.Handle, "PRAGMA schema_version");
            return true;
        }
        catch (SqliteException) when (!File.Exists(path))
        {
            return false;
        }
        finally
        {
            _opening.ExitReadLock();
        }
    }

    /// <summary>Counts a connection for <see cref="IsOpen"/>.</summary>
    /// <returns>Whether it is new.</returns>
    public bool Add(sqlite3 handle) => !_handles.TryGetValue(handle, out _) && _handles.TryAdd(handle, null);

    /// <summary>Closes the idle connections. The others close when their queries end.</summary>
    public void Retire()
    {
        _opening.EnterWriteLock();
        _isRetired = true;
        _opening.ExitWriteLock();

        using var pooled = new SqliteConnection(_readOnly);
        SqliteConnection.ClearPool(pooled);
    }
}
