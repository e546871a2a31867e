using System.Data.Common;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace RaftAkka.Views.Reading;

/// <summary>Tells a connection for queries that its context opens it, and refuses all saves.</summary>
/// <param name="name">The view's name.</param>
internal sealed class QueryInterceptor(string name) : IDbConnectionInterceptor, ISaveChangesInterceptor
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

    public InterceptionResult<int> SavingChanges(
        DbContextEventData eventData, InterceptionResult<int> result) => throw CannotWrite();

    public ValueTask<InterceptionResult<int>> SavingChangesAsync(
        DbContextEventData eventData, InterceptionResult<int> result,
        CancellationToken cancellationToken = default) => throw CannotWrite();

    private InvalidOperationException CannotWrite() => new(
        $"This context of the view '{name}' is for queries. Nothing was saved. Persist an event, and let the "
        + "view's handler change the rows.");
}
