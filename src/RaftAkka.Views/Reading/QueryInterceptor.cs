using System.Data.Common;
using System.Runtime.CompilerServices;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using RaftAkka.Views.Files;

namespace RaftAkka.Views.Reading;

/// <summary>
/// Makes a context a view's context for queries. EF Core opens its connection for each query or transaction,
/// and that is when it waits for the view, and learns the name of the present file.
/// </summary>
/// <param name="name">The view's name.</param>
/// <param name="wait">Waits for a stale or a current file, and returns its connection string.</param>
/// <param name="gate">Hears of damage.</param>
internal sealed class QueryInterceptor(
    string name, Func<bool, CancellationToken, ValueTask<string>> wait, ViewGate gate)
    : DbConnectionInterceptor, ISaveChangesInterceptor
{
    private const string NoFile = "Data Source=(the file of a view);Mode=ReadOnly";

    private static readonly ConditionalWeakTable<DbContext, HashSet<Allowance>> Stale = [];
    private static readonly AsyncLocal<bool> InHandler = new();

    public static IDisposable AllowStaleReads(DbContext context)
    {
        var allowance = new Allowance(Stale.GetOrCreateValue(context));
        allowance.Open.Add(allowance);
        return allowance;
    }

    /// <summary>Refuses all queries of views until the calling asynchronous method ends.</summary>
    public static void EnterHandler() => InHandler.Value = true;

    /// <summary>Adds this interceptor, and a connection that opens nothing without it.</summary>
    public void AddTo(DbContextOptionsBuilder options) => options
        .UseSqlite(NoFile)
        .UseQueryTrackingBehavior(QueryTrackingBehavior.NoTracking)
        .AddInterceptors(new ConnectionSetup((_, text) => new(text)), this, new DamageInterceptor(gate));

    public override InterceptionResult ConnectionOpening(
        DbConnection connection, ConnectionEventData eventData, InterceptionResult result) =>
        ConnectionOpeningAsync(connection, eventData, result).AsTask().GetAwaiter().GetResult();

    public override async ValueTask<InterceptionResult> ConnectionOpeningAsync(
        DbConnection connection, ConnectionEventData eventData, InterceptionResult result,
        CancellationToken cancellationToken = default)
    {
        if (InHandler.Value)
            throw new InvalidOperationException(
                $"A view's handler queries the view '{name}', whose rows at that moment differ from copy to "
                + "copy. Use only the context that HandleAsync gets, and inject none.");

        var allowsStale = eventData.Context is { } context
            && Stale.TryGetValue(context, out var allowances) && allowances.Count > 0;
        var file = await wait(allowsStale, cancellationToken).ConfigureAwait(false);
        connection.ConnectionString = file;
        return result;
    }

    // Otherwise code that opens the connection itself would read without the wait.
    public override void ConnectionClosed(DbConnection connection, ConnectionEndEventData eventData) =>
        connection.ConnectionString = NoFile;

    public override Task ConnectionClosedAsync(DbConnection connection, ConnectionEndEventData eventData)
    {
        ConnectionClosed(connection, eventData);
        return Task.CompletedTask;
    }

    public InterceptionResult<int> SavingChanges(
        DbContextEventData eventData, InterceptionResult<int> result) => throw CannotWrite();

    public ValueTask<InterceptionResult<int>> SavingChangesAsync(
        DbContextEventData eventData, InterceptionResult<int> result,
        CancellationToken cancellationToken = default) => throw CannotWrite();

    private InvalidOperationException CannotWrite() => new(
        $"This context of the view '{name}' is for queries. Nothing was saved. Persist an event, and let the "
        + "view's handler change the rows.");

    private sealed class Allowance(HashSet<Allowance> open) : IDisposable
    {
        public HashSet<Allowance> Open => open;

        public void Dispose() => open.Remove(this);
    }
}
