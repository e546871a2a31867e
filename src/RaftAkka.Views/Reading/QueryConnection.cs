using System.Data;
using System.Data.Common;
using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Storage;
using RaftAkka.Views.Files;
using SQLitePCL;

namespace RaftAkka.Views.Reading;

/// <summary>
/// The connection of a context for queries. It waits for the view when it opens, and while it stays open,
/// before each command and transaction. If the view has another file by then, it opens that one.
/// </summary>
/// <param name="source">The view.</param>
/// <param name="context">The context that owns the connection.</param>
/// <param name="newContext">Creates another context of the view.</param>
internal sealed class QueryConnection(QuerySource source, DbContext context, Func<DbContext> newContext)
    : SqliteConnection(NoFile)
{
    /// <summary>A closed connection names no file, so that no other connection can skip the wait.</summary>
    public const string NoFile = "Data Source=(the file of a view);Mode=ReadOnly";

    private readonly List<SqliteDataReader> _readers = [];
    private readonly Dictionary<string, Action<SqliteConnection>> _collations = [];
    private SharedFile? _file;
    private bool _contextOpens;

    // EF Core opens the connection for this command. That one wait serves all commands up to it.
    private QueryCommand? _opener;

    // While a transaction begins, or the connection opens another file, its own commands do not wait again.
    private bool _hasWaited;

    // The context for the queries that begin while this connection reads.
    private DbContext? _inner;

    // If this is such an inner connection, that of the application's context, which may allow stale reads.
    private QueryConnection? _outer;

    /// <summary>If this is an inner connection, the application's own, while that still reads.</summary>
    public QueryConnection? ReadingOuter => _outer is { IsReading: true } ? _outer : null;

    private bool AllowsStale => _outer?.AllowsStale ?? QuerySource.AllowsStaleReads(context);

    private bool IsReading => _readers.Exists(reader => !reader.IsClosed);

    private bool IsInTransaction => raw.sqlite3_get_autocommit(Handle) == 0;

    public override void Open() => OpenAsync(WaitMode.Blocking).GetAwaiter().GetResult();

    public override Task OpenAsync(CancellationToken cancellationToken) =>
        OpenAsync(new WaitMode(IsAsync: true, cancellationToken));

    public override void Close()
    {
        base.Close();
        _readers.Clear();
        _opener = null;
        _contextOpens = false;
        if (ConnectionString != NoFile) ConnectionString = NoFile;
    }

    public override SqliteCommand CreateCommand() =>
        new QueryCommand { Connection = this, CommandTimeout = DefaultTimeout, Transaction = Transaction };

    public override SqliteTransaction BeginTransaction(IsolationLevel isolationLevel, bool deferred) =>
        BeginAsync(isolationLevel, deferred, WaitMode.Blocking).GetAwaiter().GetResult();

    // The other overload calls this one. Decimals ignore the culture, and need not pay for a change of it.
    public override void CreateCollation<T>(string name, T state, Func<T, string, string, int>? comparison)
    {
        var needsCulture = comparison is not null && name != ConnectionSetup.DecimalCollation;
        base.CreateCollation(name, state, needsCulture ? source.Culture.Pin(comparison!) : comparison);
        _collations[name] = other => other.CreateCollation(name, state, comparison);
    }

    /// <summary>Adds the collations that only another connection has. They may replace SQLite's.</summary>
    public void TakeCollationsOf(QueryConnection outer)
    {
        foreach (var (name, addTo) in outer._collations)
            if (!_collations.ContainsKey(name)) addTo(this);
    }

    public void OnOpeningByContext() => _contextOpens = true;

    public void OnCreatedByContext(QueryCommand command)
    {
        command.StaysOnConnection = true;
        if (State == ConnectionState.Closed) _opener = command;
    }

    public Task BeforeCommandAsync(QueryCommand command, WaitMode mode)
    {
        if (_opener is null) return CatchUpAsync(mode);

        if (_opener == command) _opener = null;
        return Task.CompletedTask;
    }

    public void OnReading(SqliteDataReader reader)
    {
        _readers.RemoveAll(former => former.IsClosed);
        _readers.Add(reader);
    }

    /// <summary>
    /// While a reader is open, SQLite shows all commands of its connection the same state. So a query within
    /// the loop over another one needs a connection of its own to see later writes.
    /// </summary>
    /// <returns>Null if this connection can run a new query.</returns>
    public IRelationalConnection? FindOtherForQuery()
    {
        if (!IsReading || IsInTransaction) return null;

        var other = (_inner ??= newContext()).GetService<IRelationalConnection>();
        other.CommandTimeout = context.Database.GetCommandTimeout();
        if (other.DbConnection is not QueryConnection inner) return other;

        inner._outer = _outer ?? this;
        return inner.FindOtherForQuery() ?? other;
    }

    /// <summary>The same for a plain command, as of Dapper.</summary>
    /// <returns>Also null within a wrapper, which hides whether a command is EF Core's.</returns>
    public IRelationalConnection? FindOtherForCommand() =>
        IsReading && context.Database.GetDbConnection() == this ? FindOtherForQuery() : null;

    protected override async ValueTask<DbTransaction> BeginDbTransactionAsync(
        IsolationLevel isolationLevel, CancellationToken cancellationToken) =>
        await BeginAsync(isolationLevel, deferred: false, new WaitMode(IsAsync: true, cancellationToken))
            .ConfigureAwait(false);

    protected override void Dispose(bool disposing)
    {
        if (disposing) _inner?.Dispose();
        _inner = null;
        base.Dispose(disposing);
    }

    private async Task OpenAsync(WaitMode mode)
    {
        if (State == ConnectionState.Open) return;

        // The application's interceptors would not prepare the connection.
        if (!_contextOpens && context.Database.GetDbConnection() == this)
            throw new SqliteException(
                $"Only its context can open a connection to the view '{source.Name}'. Call "
                + "Database.OpenConnectionAsync() first.", raw.SQLITE_CANTOPEN);

        try
        {
            mode.Token.ThrowIfCancellationRequested();
            _file = await source.WaitAsync(AllowsStale, mode).ConfigureAwait(false);

            // The view can drop the file between the wait and the opening.
            while (!_file.TryOpen(this, base.Open))
                _file = await source.WaitAsync(allowsStale: false, mode).ConfigureAwait(false);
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
        _hasWaited = true;
        try
        {
            return base.BeginTransaction(level, deferred);
        }
        finally
        {
            _hasWaited = false;
        }
    }

    // Within a transaction or beside a reader, as in a split query, a command sees the state of that.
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
        _hasWaited = true;
        try
        {
            if (mode.IsAsync) await owner.OpenAsync(mode.Token).ConfigureAwait(false);
            else owner.Open();

            // The context counts its openings, so this leaves the connection open.
            owner.Close();
        }
        finally
        {
            _hasWaited = false;
        }
    }
}
