using Microsoft.EntityFrameworkCore;
using RaftAkka.Views.Files;
using SQLitePCL;

namespace RaftAkka.Views.Following;

/// <summary>The result of a batch could differ from that of its events one at a time.</summary>
internal sealed class BatchOrderException(string message) : InvalidOperationException(message);

/// <summary>
/// Watches the SQL of one call with several events. A statement does not see the context's unsaved changes,
/// and loaded rows do not see a statement's changes. So no SQL may follow a change, and a statement that
/// changes rows must be the only one.
/// </summary>
/// <remarks>SQLite itself reports each statement, so it does not matter which library runs it.</remarks>
internal sealed class SqlOrder : IDisposable
{
    private readonly WriteConnection _writer;
    private readonly DbContext _rows;
    private readonly sqlite3 _connection;
    private readonly int _changesAtStart;
    private int _statements;
    private string? _violation;

    public SqlOrder(WriteConnection writer)
    {
        _writer = writer;
        _rows = writer.Rows;
        _connection = writer.Connection.Handle!;
        _changesAtStart = raw.sqlite3_total_changes(_connection);
        writer.Trace.Start(OnStatement);
        _rows.SavingChanges += OnOwnSave;
    }

    /// <exception cref="BatchOrderException">The events have to come one at a time.</exception>
    public void Require()
    {
        if (_statements > 1 && raw.sqlite3_total_changes(_connection) != _changesAtStart)
            _violation ??= "its handler changes rows with SQL, and runs more than one statement (those of "
                + "triggers and full-text indexes count)";
        if (_violation is not null) throw new BatchOrderException(_violation);
    }

    public void Dispose()
    {
        _rows.SavingChanges -= OnOwnSave;
        _writer.Trace.Stop();
    }

    private void OnStatement()
    {
        // A fence runs its statements beside the abandoned handler, whose context is not thread-safe.
        if (_writer.IsFenced) return;

        _statements++;
        NoteIfChanged("its handler runs SQL after its first change");
    }

    // A save can fail before its first statement, and the handler may catch that.
    private void OnOwnSave(object? sender, SavingChangesEventArgs saving) =>
        NoteIfChanged("its handler calls SaveChanges itself");

    private void NoteIfChanged(string violation)
    {
        if (_violation is not null) return;

        try
        {
            if (!_rows.ChangeTracker.AutoDetectChangesEnabled) _rows.ChangeTracker.DetectChanges();
            if (_rows.ChangeTracker.HasChanges()) _violation = violation;
        }
        catch (Exception e)
        {
            // An exception in a callback of SQLite would end the process.
            _violation = $"EF Core has failed to detect its handler's changes: {e.Message.TrimEnd('.')}";
        }
    }
}
