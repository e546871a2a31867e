using System.Data;
using System.Data.Common;
using Microsoft.Data.Sqlite;
using SQLitePCL;

namespace RaftAkka.Views.Reading;

/// <summary>A command that first waits for the view, whether EF Core, Dapper or plain code runs it.</summary>
internal sealed class QueryCommand : SqliteCommand
{
    private bool _hasWaited;
    private CancellationToken _token;
    private sqlite3? _lastHandle;

    private StatementWatch? Watch => (Connection as QueryConnection)?.Watch;

    // Only a single statement can be retried. With several, an earlier one may already have had an effect,
    // such as creating a temporary table.
    private bool IsRepeatable => !CommandText.AsSpan().TrimEnd().TrimEnd(';').Contains(';');

    // The other synchronous methods call this one.
    public override SqliteDataReader ExecuteReader(CommandBehavior behavior)
    {
        if (!_hasWaited) WaitAsync(WaitMode.Blocking).GetAwaiter().GetResult();
        if (Connection is { } connection && connection.Handle != _lastHandle)
        {
            // Register with the connection again. It forgets its commands when it closes, but has to know
            // them to close the next file.
            Connection = null;
            Connection = connection;
            _lastHandle = connection.Handle;
        }

        return Connection is QueryConnection own
            ? own.Execute(() => base.ExecuteReader(behavior), new WaitMode(IsAsync: _hasWaited, _token))
            : base.ExecuteReader(behavior);
    }

    public override Task<SqliteDataReader> ExecuteReaderAsync(
        CommandBehavior behavior, CancellationToken cancellationToken) =>
        RunAsync(() => ExecuteReader(behavior), cancellationToken);

    public override Task<object?> ExecuteScalarAsync(CancellationToken cancellationToken) =>
        RunAsync(ExecuteScalar, cancellationToken);

    public override Task<int> ExecuteNonQueryAsync(CancellationToken cancellationToken) =>
        RunAsync(ExecuteNonQuery, cancellationToken);

    protected override DbDataReader ExecuteDbDataReader(CommandBehavior behavior) =>
        Watched(ExecuteReader(behavior));

    protected override async Task<DbDataReader> ExecuteDbDataReaderAsync(
        CommandBehavior behavior, CancellationToken cancellationToken) =>
        Watched(await ExecuteReaderAsync(behavior, cancellationToken).ConfigureAwait(false));

    protected override void Dispose(bool disposing)
    {
        var own = disposing ? Connection as QueryConnection : null;
        base.Dispose(disposing);
        own?.OnCommandEnded();
    }

    private DbDataReader Watched(SqliteDataReader reader) =>
        Watch is { } watch ? new QueryReader(reader, watch) : reader;

    private async Task<T> RunAsync<T>(Func<T> execute, CancellationToken token)
    {
        token.ThrowIfCancellationRequested();
        await WaitAsync(new WaitMode(IsAsync: true, token)).ConfigureAwait(false);
        (_hasWaited, _token) = (true, token);
        try
        {
            return execute();
        }
        catch when (Watch is { IsTurnedAway: true } watch && IsRepeatable)
        {
            // The statement was slow, and no permit was free. Await one, and run the statement again.
            await watch.WaitForPermitAsync(token).ConfigureAwait(false);
            return execute();
        }
        finally
        {
            (_hasWaited, _token) = (false, default);
        }
    }

    private Task WaitAsync(WaitMode mode) =>
        (Connection as QueryConnection)?.BeforeCommandAsync(mode) ?? Task.CompletedTask;
}
