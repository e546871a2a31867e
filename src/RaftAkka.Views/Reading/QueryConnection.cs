using System.Data;
using System.Data.Common;
using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Storage;
using RaftAkka.Typed;
using RaftAkka.Views.Files;
using RaftAkka.Views.Translating;
using SQLitePCL;

namespace RaftAkka.Views.Reading;

/// <summary>
/// The connection of a context for queries. It opens a built file, and waits for the view to catch up before
/// each command and transaction. If the view has another file by then, it opens that one.
/// </summary>
/// <param name="source">The view.</param>
/// <param name="context">The context that owns the connection.</param>
internal abstract class QueryConnection(QuerySource source, DbContext context) : SqliteConnection(NoFile)
{
    /// <summary>
    /// The connection string while closed. It names no file, so that nobody can use it to open the file
    /// without waiting for the view.
    /// </summary>
    public const string NoFile = "Data Source=(the file of a view);Mode=ReadOnly";

    private readonly List<SqliteDataReader> _readers = [];
    private SharedFile? _file;
    private bool _contextOpens;
    private bool _staysOpen;

    // While a command or a transaction begins, or the connection opens another file, nothing waits again.
    private bool _hasWaited;

    /// <summary>Null while the connection is closed.</summary>
    public StatementWatch? Watch { get; private set; }

    public QuerySource Source => source;

    // A command from SqliteCommand's constructor would not wait for the view, and could keep a statement that
    // was prepared for a replaced file. It reads this property before it runs, so it is refused here.
    protected override SqliteTransaction? Transaction => _hasWaited
        ? base.Transaction
        : throw new InvalidOperationException(
            $"A command from 'new SqliteCommand' cannot wait for the view '{source.Name}' to catch up, so it "
            + "could read old rows. Create the command with the connection's CreateCommand().");

    private bool AllowsStale => QuerySource.AllowsStaleReads(context);

    // A reader that is past its last row no longer holds a read snapshot, even if it is still open.
    private bool IsReading => _readers.Exists(reader =>
        reader is { IsClosed: false, Handle: { } statement } && raw.sqlite3_stmt_busy(statement) != 0);

    private bool IsInTransaction => raw.sqlite3_get_autocommit(Handle) == 0;

    public static QueryConnection Create(QuerySource source, DbContext context) =>
        new SqliteConnection(source, context);

    public override void Open() => OpenAsync(WaitMode.Blocking).GetAwaiter().GetResult();

    public override Task OpenAsync(CancellationToken cancellationToken) =>
        OpenAsync(new WaitMode(IsAsync: true, cancellationToken));

    public override void Close()
    {
        if (_staysOpen) return;

        Watch?.Dispose();
        Watch = null;
        using (SkipWaits()) base.Close();
        _readers.Clear();
        _contextOpens = false;
        if (ConnectionString != NoFile) ConnectionString = NoFile;
    }

    public override SqliteCommand CreateCommand() => new QueryCommand
    {
        Connection = this,
        CommandTimeout = DefaultTimeout,
        Transaction = base.Transaction,
    };

    public override SqliteTransaction BeginTransaction(IsolationLevel isolationLevel, bool deferred) =>
        BeginAsync(isolationLevel, deferred, WaitMode.Blocking).GetAwaiter().GetResult();

    // The other overload calls this one.
    public override void BackupDatabase(
        Microsoft.Data.Sqlite.SqliteConnection destination, string destinationName, string sourceName)
    {
        CatchUpAsync(WaitMode.Blocking).GetAwaiter().GetResult();
        base.BackupDatabase(destination, destinationName, sourceName);
    }

    // Runs a collation in the invariant culture, so that it sorts as it did when the handler wrote the
    // indexes. RaftAkka's own collations ignore the culture, and skip that cost. The other overload calls
    // this one.
    public override void CreateCollation<T>(string name, T state, Func<T, string, string, int>? comparison)
    {
        var needsCulture = comparison is not null && name is not (Collations.Decimal or Collations.Instant);
        base.CreateCollation(name, state, needsCulture ? CompareInvariantly : comparison);

        int CompareInvariantly(T own, string left, string right)
        {
            using var culture = InvariantScope.Enter();
            return comparison!(own, left, right);
        }
    }

    public void OnOpeningByContext() => _contextOpens = true;

    public Task BeforeCommandAsync(WaitMode mode) => CatchUpAsync(mode);

    public SqliteDataReader Execute(Func<SqliteDataReader> execute, WaitMode mode)
    {
        using var skip = SkipWaits();
        if (Watch is not { } watch) return execute();

        // A nested query's token must not later cancel the outer query's loop.
        var afterwards = IsReading ? watch.Token : mode.Token;
        watch.Token = mode.Token;
        try
        {
            var reader = watch.Run(execute, mode.IsAsync);
            _readers.RemoveAll(former => former.IsClosed);
            _readers.Add(reader);
            return reader;
        }
        finally
        {
            watch.Token = afterwards;
            OnCommandEnded();
        }
    }

    public void OnCommandEnded()
    {
        if (!IsReading) Watch?.OnIdle();
    }

    protected override async ValueTask<DbTransaction> BeginDbTransactionAsync(
        IsolationLevel isolationLevel, CancellationToken cancellationToken) =>
        await BeginAsync(isolationLevel, deferred: false, new WaitMode(IsAsync: true, cancellationToken))
            .ConfigureAwait(false);

    private async Task OpenAsync(WaitMode mode)
    {
        if (State == ConnectionState.Open) return;

        // Only the context may open the connection, or the application's interceptors would not prepare it.
        if (!_contextOpens && context.Database.GetDbConnection() == this)
            throw new SqliteException(
                $"Only its context can open a connection to the view '{source.Name}'. Call "
                + "Database.OpenConnectionAsync() first.", raw.SQLITE_CANTOPEN);

        try
        {
            mode.Token.ThrowIfCancellationRequested();

            // Opening accepts a stale file, because the first command waits for the view to catch up. The
            // exception is a reopening, whose command has already waited, but for the previous file.
            _file = await source.WaitAsync(AllowsStale || !_hasWaited, mode).ConfigureAwait(false);

            // The view can drop the file between the wait and the opening.
            while (!_file.TryOpen(this, base.Open))
                _file = await source.WaitAsync(allowsStale: false, mode).ConfigureAwait(false);
            Watch = new StatementWatch(source, Handle!);
        }
        catch
        {
            Close();
            throw;
        }
    }

    private async Task<SqliteTransaction> BeginAsync(IsolationLevel level, bool deferred, WaitMode mode)
    {
        await CatchUpAsync(mode).ConfigureAwait(false);
        using (SkipWaits()) return base.BeginTransaction(level, deferred);
    }

    // Does not wait in a transaction or while a reader has rows, because SQLite then gives each command the
    // same read snapshot. That covers split queries, and queries inside a loop over another query.
    private async Task CatchUpAsync(WaitMode mode)
    {
        if (State != ConnectionState.Open || _hasWaited || IsReading || IsInTransaction) return;

        var file = await source.WaitAsync(AllowsStale, mode).ConfigureAwait(false);
        if (file != _file) await ReopenAsync(mode).ConfigureAwait(false);
    }

    // The context opens it, so that the application's interceptors prepare it again.
    private async Task ReopenAsync(WaitMode mode)
    {
        var owner = context.GetService<IRelationalConnection>();
        Close();
        using var skip = SkipWaits();
        if (mode.IsAsync) await owner.OpenAsync(mode.Token).ConfigureAwait(false);
        else owner.Open();

        // Only undo the context's count of openings. It would really close the connection if the command
        // comes from an interceptor, because the first opening has not been counted by then.
        _staysOpen = true;
        try
        {
            owner.Close();
        }
        finally
        {
            _staysOpen = false;
        }
    }

    private SkippedWaits SkipWaits()
    {
        var skipped = new SkippedWaits(this, _hasWaited);
        _hasWaited = true;
        return skipped;
    }

    private readonly struct SkippedWaits(QueryConnection connection, bool hadWaited) : IDisposable
    {
        public void Dispose() => connection._hasWaited = hadWaited;
    }

    // NPoco, Dapper.Contrib and others choose their dialect by the name of the connection's class.
    private sealed class SqliteConnection(QuerySource source, DbContext context)
        : QueryConnection(source, context);
}
