using System.Data.Common;
using System.Diagnostics.CodeAnalysis;
using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace RaftAkka.Views.Files;

/// <summary>
/// EF Core saves each row with a new command, so SQLite would compile the same statement for each. This lends
/// it one command again and again, which keeps its compiled statement for as long as its text stays the same.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "The connection disposes its commands.")]
internal sealed class SaveCommands : DbCommandInterceptor
{
    private LentCommand? _command;

    public override InterceptionResult<DbCommand> CommandCreating(
        CommandCorrelatedEventData eventData, InterceptionResult<DbCommand> result)
    {
        // A connection that the application has wrapped needs its own kind of command.
        if (result.HasResult || eventData.CommandSource != CommandSource.SaveChanges
            || eventData.Connection is not SqliteConnection connection)
            return result;

        _command ??= new LentCommand(connection);
        return _command.IsIdle ? InterceptionResult<DbCommand>.SuppressWithResult(_command.Lend()) : result;
    }

    /// <summary>
    /// Call before the connection closes. EF Core does not give the command back if a value converter throws,
    /// and SQLite keeps a file open until its last statement is freed.
    /// </summary>
    public void Recall() => _command?.Recall();

    // EF Core's Dispose gives it back. The connection's, when it closes, frees the statement.
    private sealed class LentCommand(SqliteConnection connection) : SqliteCommand("", connection)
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
