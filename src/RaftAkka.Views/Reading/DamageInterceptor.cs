using System.Data.Common;
using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore.Diagnostics;
using RaftAkka.Views.Files;

namespace RaftAkka.Views.Reading;

/// <summary>
/// Tells a view that a query has met damage. An application's interceptors are added to this one, whereas its
/// <c>LogTo</c> would replace ours.
/// </summary>
internal sealed class DamageInterceptor(ViewGate gate) : DbCommandInterceptor, IDbConnectionInterceptor
{
    public override void CommandFailed(DbCommand command, CommandErrorEventData eventData) =>
        OnFailure(eventData.Exception);

    public override Task CommandFailedAsync(
        DbCommand command, CommandErrorEventData eventData, CancellationToken cancellationToken = default)
    {
        OnFailure(eventData.Exception);
        return Task.CompletedTask;
    }

    public void ConnectionFailed(DbConnection connection, ConnectionErrorEventData eventData) =>
        OnFailure(eventData.Exception);

    public Task ConnectionFailedAsync(
        DbConnection connection, ConnectionErrorEventData eventData,
        CancellationToken cancellationToken = default)
    {
        OnFailure(eventData.Exception);
        return Task.CompletedTask;
    }

    // No interceptor hears of an error between two rows, but SQLite still has its code.
    public override InterceptionResult DataReaderClosing(
        DbCommand command, DataReaderClosingEventData eventData, InterceptionResult result)
    {
        if (command.Connection is SqliteConnection connection && connection.HasMetDamage()) gate.OnDamage();
        return result;
    }

    public override ValueTask<InterceptionResult> DataReaderClosingAsync(
        DbCommand command, DataReaderClosingEventData eventData, InterceptionResult result) =>
        new(DataReaderClosing(command, eventData, result));

    private void OnFailure(Exception error)
    {
        if (SqliteText.IsDamage(error)) gate.OnDamage();
    }
}
