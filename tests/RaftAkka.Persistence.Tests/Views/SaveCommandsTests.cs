using System.Data;
using System.Data.Common;
using System.Diagnostics.CodeAnalysis;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using RaftAkka.JournalTesting;
using RaftAkka.Persistence.Views;
using RaftAkka.Testing.Disks;
using RaftAkka.Views.Files;

namespace RaftAkka.Persistence.Tests.Views;

/// <summary>A handler's saves share one command, which keeps its compiled statement.</summary>
public sealed class SaveCommandsTests : IDisposable
{
    private readonly TempFolder _folder = new();
    private readonly SeenCommands _seen = new();
    private readonly ViewFile _file;

    public SaveCommandsTests() =>
        _file = ViewFile.Create(_folder["view.db"], "model", new ViewPosition(1, 0, 0, 0), With());

    [Fact]
    public void The_command_serves_further_saves_after_a_failed_one()
    {
        using var writer = new WriteConnection(_file, With(_seen));
        using var rows = writer.Rows;
        rows.Database.UseTransaction(writer.Begin());

        Save(rows, "a", 1);
        Assert.Throws<DbUpdateException>(() => Save(rows, "a", 2));
        Save(rows, "b", 3);

        Assert.Single(_seen.Commands);
        Assert.Equal(4L, writer.Connection.Run("SELECT sum(Total) FROM Sums"));
    }

    // SQLite keeps a closed connection's files open until its last statement is freed. A purge would then
    // take the erased bytes of a deleted file for gone.
    [Theory, InlineData(false, false), InlineData(true, false), InlineData(true, true)]
    public void The_file_closes_with_its_connections(bool failsToConvert, bool savesAgain)
    {
        var writer = new WriteConnection(_file, With(_seen));
        using var rows = writer.Rows;
        rows.Database.UseTransaction(writer.Begin());
        Save(rows, "a", 1);
        if (failsToConvert) Assert.Throws<DbUpdateException>(() => Save(rows, "b", -1));
        if (savesAgain) Save(rows, "c", 1);

        writer.Dispose();
        _file.Dispose();

        Assert.False(File.Exists($"{_file.Path}-wal"));
    }

    [Fact]
    public void A_connection_that_the_application_wraps_creates_its_own_commands()
    {
        using var writer = new WriteConnection(_file, With(new Wrapping()));
        using var rows = writer.Rows;
        writer.Begin();

        Save(rows, "a", 1);

        Assert.Equal(1L, writer.Connection.Run("SELECT sum(Total) FROM Sums"));
    }

    public void Dispose()
    {
        _file.Dispose();
        _folder.Dispose();
    }

    private static void Save(DbContext rows, string id, long total)
    {
        rows.ChangeTracker.Clear();
        rows.Add(new Sum { Id = id, Total = total });
        rows.SaveChanges();
    }

    private static ContextSource With(params IInterceptor[] others) => (text, own) => new UnsignedLedger(
        new DbContextOptionsBuilder().UseSqlite(text).AddInterceptors([.. own, .. others]).Options);

    private sealed class UnsignedLedger(DbContextOptions options) : SumBook(options)
    {
        protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.Entity<Sum>()
            .Property(sum => sum.Total).HasConversion(total => checked((uint)total), stored => stored);
    }

    // It also keeps the garbage collector from freeing a forgotten statement.
    private sealed class SeenCommands : DbCommandInterceptor
    {
        public HashSet<DbCommand> Commands { get; } = [];

        public override DbCommand CommandCreated(CommandEndEventData eventData, DbCommand result)
        {
            if (eventData.CommandSource == CommandSource.SaveChanges) Commands.Add(result);
            return result;
        }
    }

    private sealed class Wrapping : DbConnectionInterceptor
    {
        public override DbConnection ConnectionCreated(
            ConnectionCreatedEventData eventData, DbConnection result) => new Wrapper(result);
    }

    private sealed class Wrapper(DbConnection inner) : DbConnection
    {
        [AllowNull]
        public override string ConnectionString
        {
            get => inner.ConnectionString;
            set => inner.ConnectionString = value;
        }

        public override string Database => inner.Database;

        public override string DataSource => inner.DataSource;

        public override string ServerVersion => inner.ServerVersion;

        public override ConnectionState State => inner.State;

        public override void ChangeDatabase(string databaseName) => inner.ChangeDatabase(databaseName);

        public override void Close() => inner.Close();

        public override void Open() => inner.Open();

        protected override DbTransaction BeginDbTransaction(IsolationLevel isolationLevel) =>
            inner.BeginTransaction(isolationLevel);

        protected override DbCommand CreateDbCommand() => inner.CreateCommand();
    }
}
