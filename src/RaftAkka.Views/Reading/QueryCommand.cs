using System.Data;
using Microsoft.Data.Sqlite;
using SQLitePCL;

namespace RaftAkka.Views.Reading;

/// <summary>A command that first waits for the view, whether EF Core, Dapper or plain code runs it.</summary>
internal sealed class QueryCommand : SqliteCommand
{
    private bool _hasWaited;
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

        var reader = base.ExecuteReader(behavior);
        (Connection as QueryConnection)?.OnReading(reader);
        return reader;
    }

    public override Task<SqliteDataReader> ExecuteReaderAsync(
        CommandBehavior behavior, CancellationToken cancellationToken) =>
        RunAsync(() => ExecuteReader(behavior), cancellationToken);

    public override Task<object?> ExecuteScalarAsync(CancellationToken cancellationToken) =>
        RunAsync(ExecuteScalar, cancellationToken);

    public override Task<int> ExecuteNonQueryAsync(CancellationToken cancellationToken) =>
        RunAsync(ExecuteNonQuery, cancellationToken);

    private async Task<T> RunAsync<T>(Func<T> execute, CancellationToken token)
    {
        token.ThrowIfCancellationRequested();
        await WaitAsync(new WaitMode(IsAsync: true, token)).ConfigureAwait(false);
        _hasWaited = true;
        try
        {
            return execute();
        }
        finally
        {
            _hasWaited = false;
        }
    }

    private Task WaitAsync(WaitMode mode) =>
        (Connection as QueryConnection)?.BeforeCommandAsync(mode) ?? Task.CompletedTask;
}
