using System.Data.Common;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace RaftAkka.Views.Reading;

/// <summary>Tells a connection for queries what its context does, and refuses the context's saves.</summary>
/// <param name="name">The view's name.</param>
internal sealed class QueryInterceptor(string name)
    : DbCommandInterceptor, IDbConnectionInterceptor, ISaveChangesInterceptor
{
    public InterceptionResult ConnectionOpening(
        DbConnection connection, ConnectionEventData eventData, InterceptionResult result)
    {
        (connection as QueryConnection)?.OnOpeningByContext();
        return result;
    }

    public ValueTask<InterceptionResult> ConnectionOpeningAsync(
        DbConnection connection, ConnectionEventData eventData, InterceptionResult result,
        CancellationToken cancellationToken = default) =>
        new(ConnectionOpening(connection, eventData, result));

    // EF Core creates a command, opens the connection if it is closed, and runs the command.
    public override DbCommand CommandInitialized(CommandEndEventData eventData, DbCommand result)
    {
        if (result is QueryCommand { Connection: QueryConnection connection } command)
            connection.OnCreatedByContext(command);
        return result;
    }

    public InterceptionResult<int> SavingChanges(
        DbContextEventData eventData, InterceptionResult<int> result) => throw CannotWrite();

    public ValueTask<InterceptionResult<int>> SavingChangesAsync(
        DbContextEventData eventData, InterceptionResult<int> result,
        CancellationToken cancellationToken = default) => throw CannotWrite();

    private InvalidOperationException CannotWrite() => new(
        $"This context of the view '{name}' is for queries. Nothing was saved. Persist an event, and let the "
        + "view's handler change the rows.");
}
