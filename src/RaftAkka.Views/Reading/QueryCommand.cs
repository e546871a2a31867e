using System.Data;
using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore.Storage;
using SQLitePCL;

namespace RaftAkka.Views.Reading;

/// <summary>A command that first waits for the view, whether EF Core, Dapper or plain code runs it.</summary>
internal sealed class QueryCommand : SqliteCommand
{
    private bool _hasWaited;
    private sqlite3? _lastHandle;
    private Substitute? _substitute;

    /// <summary>
    /// Whether EF Core has created it. That has chosen the connection for a whole query, whose commands have
    /// to see one state.
    /// </summary>
    public bool StaysOnConnection { get; set; }

    // The other synchronous methods call this one.
    public override SqliteDataReader ExecuteReader(CommandBehavior behavior)
    {
        if (!_hasWaited) WaitAsync(WaitMode.Blocking, readsRows: true).GetAwaiter().GetResult();
        _hasWaited = false;
        if (_substitute is not null) return _substitute.Command.ExecuteReader(behavior);

        if (Connection is { } connection && connection.Handle != _lastHandle)
        {
            // A connection forgets its commands when it closes, and has to know them to close the next file.
            Connection = null;
            Connection = connection;
            _lastHandle = connection.Handle;
        }

        var own = Connection as QueryConnection;
        if (own?.ReadingOuter is { } outer && !InnerConnection.TryPrepare(this, outer))
        {
            // It sees the state of the open reader there, which is better than no answer.
            _substitute = new Substitute(CopyTo(outer), Opened: null);
            _substitute.Command._hasWaited = true;
            return _substitute.Command.ExecuteReader(behavior);
        }

        var reader = base.ExecuteReader(behavior);
        own?.OnReading(reader);
        return reader;
    }

    public override int ExecuteNonQuery()
    {
        if (!_hasWaited) WaitAsync(WaitMode.Blocking, readsRows: false).GetAwaiter().GetResult();
        return RunAfterWait(base.ExecuteNonQuery);
    }

    public override Task<SqliteDataReader> ExecuteReaderAsync(
        CommandBehavior behavior, CancellationToken cancellationToken) =>
        RunAsync(() => ExecuteReader(behavior), readsRows: true, cancellationToken);

    public override Task<object?> ExecuteScalarAsync(CancellationToken cancellationToken) =>
        RunAsync(ExecuteScalar, readsRows: true, cancellationToken);

    public override Task<int> ExecuteNonQueryAsync(CancellationToken cancellationToken) =>
        RunAsync(ExecuteNonQuery, readsRows: false, cancellationToken);

    protected override void Dispose(bool disposing)
    {
        if (disposing) EndSubstitute();
        base.Dispose(disposing);
    }

    private async Task<T> RunAsync<T>(Func<T> execute, bool readsRows, CancellationToken token)
    {
        token.ThrowIfCancellationRequested();
        await WaitAsync(new WaitMode(IsAsync: true, token), readsRows).ConfigureAwait(false);
        return RunAfterWait(execute);
    }

    private T RunAfterWait<T>(Func<T> execute)
    {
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

    // Beside an open reader, only another connection sees later writes. A command without rows, such as
    // BEGIN or a PRAGMA, is meant for its own connection.
    private async Task WaitAsync(WaitMode mode, bool readsRows)
    {
        EndSubstitute();
        if (Connection is not QueryConnection connection) return;

        if (readsRows && !StaysOnConnection && connection.FindOtherForCommand() is { } other)
            await SubstituteAsync(other, mode).ConfigureAwait(false);
        else
            await connection.BeforeCommandAsync(this, mode).ConfigureAwait(false);
    }

    private async Task SubstituteAsync(IRelationalConnection other, WaitMode mode)
    {
        var connection = (QueryConnection)other.DbConnection;
        var copy = CopyTo(connection);
        connection.OnCreatedByContext(copy);
        if (mode.IsAsync) await other.OpenAsync(mode.Token).ConfigureAwait(false);
        else other.Open();

        // If the wait fails, the next run or the disposal still closes that connection.
        _substitute = new Substitute(copy, other);
        await copy.WaitAsync(mode, readsRows: true).ConfigureAwait(false);
        copy._hasWaited = true;
    }

    private QueryCommand CopyTo(QueryConnection connection)
    {
        var copy = (QueryCommand)connection.CreateCommand();
        (copy.CommandText, copy.CommandTimeout) = (CommandText, CommandTimeout);
        copy.Parameters.AddRange(Parameters.Cast<SqliteParameter>());
        return copy;
    }

    private void EndSubstitute()
    {
        _substitute?.Command.Dispose();
        _substitute?.Opened?.Close();
        _substitute = null;
    }

    private sealed record Substitute(QueryCommand Command, IRelationalConnection? Opened);
}
