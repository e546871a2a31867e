using System.Data;
using Microsoft.Data.Sqlite;
using SQLitePCL;

namespace RaftAkka.Views.Reading;

/// <summary>A command that first waits for the view, whether EF Core, Dapper or plain code runs it.</summary>
internal sealed class QueryCommand : SqliteCommand
{
    private bool _hasWaited;
    private CancellationToken _token;
    private sqlite3? _lastHandle;

    // The other synchronous methods call this one.
    public override SqliteDataReader ExecuteReader(CommandBehavior behavior)
    {
        if (!_hasWaited) WaitAsync(WaitMode.Blocking).GetAwaiter().GetResult();
        if (Connection is { } connection && connection.Handle != _lastHandle)
        {
            // A connection forgets its commands when it closes, and has to know them to close the next file.
            Connection = null;
            Connection = connection;
            _lastHandle = connection.Handle;
        }

        return Connection is QueryConnection own
            ? own.Execute(() => base.ExecuteReader(behavior), _token)
            : base.ExecuteReader(behavior);
    }

    public override Task<SqliteDataReader> ExecuteReaderAsync(
        CommandBehavior behavior, CancellationToken cancellationToken) =>
        RunAsync(() => ExecuteReader(behavior), cancellationToken);

    public override Task<object?> ExecuteScalarAsync(CancellationToken cancellationToken) =>
        RunAsync(ExecuteScalar, cancellationToken);

    public override Task<int> ExecuteNonQueryAsync(CancellationToken cancellationToken) =>
        RunAsync(ExecuteNonQuery, cancellationToken);

    protected override void Dispose(bool disposing)
    {
        var own = disposing ? Connection as QueryConnection : null;
        base.Dispose(disposing);
        own?.OnCommandEnded();
    }

    private async Task<T> RunAsync<T>(Func<T> execute, CancellationToken token)
    {
        token.ThrowIfCancellationRequested();
        await WaitAsync(new WaitMode(IsAsync: true, token)).ConfigureAwait(false);
        var source = (Connection as QueryConnection)?.Source;
        if (source is not null
            && !await source.Slots.TryBeginAsync(source.Timeout, token).ConfigureAwait(false))
            throw source.Busy();

        (_hasWaited, _token) = (true, token);
        try
        {
            return execute();
        }
        finally
        {
            (_hasWaited, _token) = (false, default);
            source?.Slots.End();
        }
    }

    private Task WaitAsync(WaitMode mode) =>
        (Connection as QueryConnection)?.BeforeCommandAsync(mode) ?? Task.CompletedTask;
}
