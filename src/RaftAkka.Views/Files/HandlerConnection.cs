using System.Data;
using System.Data.Common;
using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore;

namespace RaftAkka.Views.Files;

/// <summary>
/// Creates a handler's commands, and notes their failures. EF Core saves each row with a new command, so
/// SQLite would compile the same statement for each. This lends it one command again and again, which keeps
/// its compiled statement for as long as its text stays the same.
/// </summary>
/// <remarks>
/// An interceptor could do both. But with one, EF Core creates a random id and several events for each row.
/// </remarks>
internal abstract class HandlerConnection(LocalFailures failures) : SqliteConnection
{
    private LentCommand? _lent;
    private bool _isSaving;

    public static HandlerConnection Create(LocalFailures failures) => new SqliteConnection(failures);

    /// <summary>Call it once, with the context that uses this connection.</summary>
    public void Follow(DbContext rows)
    {
        rows.SavingChanges += (_, _) => _isSaving = true;
        rows.SavedChanges += (_, _) => _isSaving = false;
        rows.SaveChangesFailed += (_, failed) =>
        {
            _isSaving = false;
            failures.OnFailure(failed.Exception);
        };
    }

    public override SqliteCommand CreateCommand() => Prepare(new WatchedCommand(failures));

    // EF Core does not give the command back if a value converter throws, and SQLite keeps a file open until
    // its last statement is freed.
    public override void Close()
    {
        _lent?.Recall();
        _lent = null;
        base.Close();
    }

    // EF Core calls this one. SQLite's savepoints call the other one, so they replace no statement.
    protected override DbCommand CreateDbCommand()
    {
        if (!_isSaving) return CreateCommand();

        _lent ??= new LentCommand(failures);
        return _lent.IsIdle ? Prepare(_lent.Lend()) : CreateCommand();
    }

    private SqliteCommand Prepare(SqliteCommand command)
    {
        (command.Connection, command.Transaction) = (this, Transaction);
        command.CommandTimeout = DefaultTimeout;
        return command;
    }

    // NPoco, Dapper.Contrib and others choose their dialect by the name of the connection's class.
    private sealed class SqliteConnection(LocalFailures failures) : HandlerConnection(failures);

    private class WatchedCommand(LocalFailures failures) : SqliteCommand
    {
        // All other ways to run a command call one of these two.
        public override SqliteDataReader ExecuteReader(CommandBehavior behavior)
        {
            try
            {
                return base.ExecuteReader(behavior);
            }
            catch (Exception e)
            {
                failures.OnFailure(e);
                throw;
            }
        }

        public override int ExecuteNonQuery()
        {
            try
            {
                return base.ExecuteNonQuery();
            }
            catch (Exception e)
            {
                failures.OnFailure(e);
                throw;
            }
        }
    }

    // EF Core's Dispose gives it back. The connection's, when it closes, frees the statement.
    private sealed class LentCommand(LocalFailures failures) : WatchedCommand(failures)
    {
        private bool _isLent;

        public bool IsIdle { get; private set; } = true;

        public LentCommand Lend()
        {
            (_isLent, IsIdle) = (true, false);
            Parameters.Clear();
            return this;
        }

        public void Recall() => _isLent = false;

        protected override void Dispose(bool disposing)
        {
            (_isLent, IsIdle) = (false, disposing && _isLent && DataReader is null);
            if (!IsIdle) base.Dispose(disposing);
        }
    }
}
