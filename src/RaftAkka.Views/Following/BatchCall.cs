using Akka.Persistence.Query;
using Microsoft.EntityFrameworkCore;
using RaftAkka.Views.Files;

namespace RaftAkka.Views.Following;

/// <summary>The result of a batch could differ from that of its events one at a time.</summary>
internal sealed class BatchOrderException(string message) : InvalidOperationException(message);

/// <summary>
/// One call of a handler with several events, and its save. Each instance divides the events differently, so
/// the call fails wherever its events could end otherwise one at a time. The caller then rolls it back.
/// </summary>
/// <param name="rows">The handler's context, within a transaction.</param>
/// <param name="layout">The layout of its file.</param>
internal sealed class BatchCall(DbContext rows, FileLayout layout)
{
    private BatchOrderException? _ownSave;

    /// <exception cref="BatchOrderException">The events have to come one at a time.</exception>
    public async Task RunAsync(
        IReadOnlyList<EventEnvelope> envelopes, Func<IReadOnlyList<EventEnvelope>, Task> handle,
        CancellationToken token)
    {
        // A failed save ends the call, so it needs no savepoint. Within one, SQLite would write the former
        // pages of each statement to a temporary file.
        var hadSavepoints = rows.Database.AutoSavepointsEnabled;
        rows.Database.AutoSavepointsEnabled = false;
        try
        {
            await HandleAsync(envelopes, handle).ConfigureAwait(false);
            await rows.SaveChangesAsync(token).ConfigureAwait(false);
        }
        finally
        {
            rows.Database.AutoSavepointsEnabled = hadSavepoints;
        }
    }

    private async Task HandleAsync(
        IReadOnlyList<EventEnvelope> envelopes, Func<IReadOnlyList<EventEnvelope>, Task> handle)
    {
        using var order = new ParentOrder(rows);
        using var kinds = new TimeKinds(rows);
        using var values = new ConstrainedValues(rows, layout.ConstrainedColumns);
        var events = new BatchEvents(
            envelopes,
            afterOne: () =>
            {
                kinds.Drop();
                values.AfterOneEvent();
            },
            afterAny: () =>
            {
                kinds.Drop();
                values.AfterAnyEvents();
            });
        rows.SavingChanges += OnOwnSave;
        try
        {
            await handle(events).ConfigureAwait(false);
        }
        finally
        {
            rows.SavingChanges -= OnOwnSave;
        }

        if (_ownSave is not null) throw _ownSave;

        order.Require();
        values.Require();
    }

    // A handler may catch the failure of its save, and drop that event. If a later event mends the violation
    // before the save, only the instances with both in one batch would keep the first one's rows.
    private void OnOwnSave(object? sender, SavingChangesEventArgs saving)
    {
        if (_ownSave is null && !rows.ChangeTracker.HasChanges()) return;

        throw _ownSave ??= new BatchOrderException("its handler calls SaveChanges itself");
    }
}
