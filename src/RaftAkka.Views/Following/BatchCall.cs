using System.Runtime.ExceptionServices;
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
    private Exception? _failedSave;

    /// <exception cref="BatchOrderException">The events have to come one at a time.</exception>
    public async Task RunAsync(
        IReadOnlyList<EventEnvelope> envelopes, Func<IReadOnlyList<EventEnvelope>, Task> handle,
        CancellationToken token)
    {
        // A failed save ends the call, so it needs no savepoint. Within one, SQLite would write the former
        // pages of each statement to a temporary file.
        var hadSavepoints = rows.Database.AutoSavepointsEnabled;
        rows.Database.AutoSavepointsEnabled = false;
        rows.SaveChangesFailed += OnSaveFailed;
        try
        {
            await HandleAsync(envelopes, handle).ConfigureAwait(false);
            await rows.SaveChangesAsync(token).ConfigureAwait(false);

            // A handler that catches the failure of one event's rows would lose those of the others too.
            if (_failedSave is not null) ExceptionDispatchInfo.Throw(_failedSave);
        }
        finally
        {
            rows.SaveChangesFailed -= OnSaveFailed;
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
        await handle(events).ConfigureAwait(false);
        order.Require();
        values.Require();
    }

    private void OnSaveFailed(object? sender, SaveChangesFailedEventArgs failure) =>
        _failedSave ??= failure.Exception;
}
