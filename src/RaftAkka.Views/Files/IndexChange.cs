using Microsoft.Data.Sqlite;
using SQLitePCL;

namespace RaftAkka.Views.Files;

/// <summary>
/// Gives a file the indexes of another release, and keeps its rows. Each step is one transaction, which also
/// records it in the file's list of its schema. So the next start continues after a kill. Indexes that the
/// handler has created are not in that list, and stay.
/// </summary>
internal sealed class IndexChange
{
    private const string Schema = ViewFile.Schema;
    private const int StepsPerLook = 10_000;

    private readonly SqliteConnection _connection;
    private readonly IReadOnlyList<ViewIndex> _wanted;
    private readonly List<ViewIndex> _dropped;
    private readonly List<ViewIndex> _added;

    public IndexChange(SqliteConnection connection, IReadOnlyList<ViewIndex> wanted)
    {
        var present = connection.Rows(
            $"SELECT name, sql FROM {Schema} JOIN sqlite_master USING (name, sql) WHERE type = 'index'",
            row => new ViewIndex(row.GetString(0), row.GetString(1)));
        (_connection, _wanted) = (connection, wanted);
        _dropped = [.. present.Except(wanted)];
        _added = [.. wanted.Except(present)];
    }

    /// <summary>The names of the indexes that are created, changed or dropped.</summary>
    public IReadOnlyList<string> Names => [.. _added.Concat(_dropped).Select(index => index.Name).Distinct()];

    /// <returns>Why the file cannot get the indexes; null if it has them now.</returns>
    public string? Apply(CancellationToken stop)
    {
        raw.sqlite3_progress_handler(
            _connection.Handle, StepsPerLook, _ => stop.IsCancellationRequested ? 1 : 0, null);
        try
        {
            // A unique index can only have got another name, and the file is never without it.
            Replace(_dropped, _added.FindAll(index => index.Constraint is not null));
            foreach (var index in _added.Where(index => index.Constraint is null)) Replace([], [index]);
            return null;
        }
        catch (SqliteException e) when (e.SqliteErrorCode is raw.SQLITE_CONSTRAINT or raw.SQLITE_ERROR)
        {
            return $"it cannot get the new indexes: {e.Message}";
        }
        finally
        {
            raw.sqlite3_progress_handler(_connection.Handle, 0, null, null);
        }
    }

    private void Replace(List<ViewIndex> dropped, List<ViewIndex> added)
    {
        if (dropped.Count + added.Count == 0) return;

        using var transaction = _connection.BeginTransaction();
        foreach (var index in dropped)
        {
            _connection.Run($"DROP INDEX {index.QuotedName}");
            _connection.Run($"DELETE FROM {Schema} WHERE name = @p0", index.Name);
        }

        foreach (var index in added)
        {
            _connection.Run(index.Sql);
            _connection.Run(
                $"INSERT INTO {Schema} SELECT name, sql FROM sqlite_master WHERE name = @p0", index.Name);
        }

        transaction.Commit();
    }
}
