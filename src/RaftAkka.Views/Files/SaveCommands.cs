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
        if (result.HasResult || eventData.CommandSource != CommandSource.SaveChanges) return result;

        if (_command is not { IsIdle: true })
            _command = new LentCommand((SqliteConnection)eventData.Connection);
        return InterceptionResult<DbCommand>.SuppressWithResult(_command.Lend());
    }

    // EF Core's Dispose gives it back. The connection's, when it closes, frees the statement.
    private sealed class LentCommand(SqliteConnection connection) : SqliteCommand("", connection)
    {
        private bool _isLent;

        public bool IsIdle { get; private set; }

        public LentCommand Lend()
        {
            (_isLent, IsIdle) = (true, false);
            Parameters.Clear();
            return this;
        }

        protected override void Dispose(bool disposing)
        {
            (_isLent, IsIdle) = (false, disposing && _isLent && DataReader is null);
            if (!IsIdle) base.Dispose(disposing);
        }
    }
}
