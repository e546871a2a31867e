using Akka.Persistence.Query;
using RaftAkka.Views.Files;

namespace RaftAkka.Views.Following;

/// <summary>
/// Calls a handler with a batch of events, and saves its changes. The call fails if its SQL breaks the rule
/// of
/// <see cref="SqlOrder"/>, and the caller then rolls it back.
/// </summary>
/// <param name="writer">The handler's connection, within a transaction.</param>
internal sealed class BatchCall(WriteConnection writer)
{
    /// <exception cref="BatchOrderException">The events must be handled one at a time instead.</exception>
    public async Task RunAsync(
        IReadOnlyList<EventEnvelope> envelopes, Func<IReadOnlyList<EventEnvelope>, Task> handle,
        CancellationToken token)
    {
        var rows = writer.Rows;

        // Turn savepoints off: a failed save fails the whole batch anyway, and within a savepoint SQLite
        // would copy the pages that each statement changes to a temporary file.
        var hadSavepoints = rows.Database.AutoSavepointsEnabled;
        rows.Database.AutoSavepointsEnabled = false;
        try
        {
            using var times = new UtcTimes(rows);
            await HandleAsync(envelopes, handle, times).ConfigureAwait(false);
            await rows.SaveChangesAsync(token).ConfigureAwait(false);
        }
        finally
        {
            rows.Database.AutoSavepointsEnabled = hadSavepoints;
        }
    }

    private async Task HandleAsync(
        IReadOnlyList<EventEnvelope> envelopes, Func<IReadOnlyList<EventEnvelope>, Task> handle,
        UtcTimes times)
    {
        using var order = new SqlOrder(writer);
        var events = new BatchEvents(envelopes, betweenEvents: () =>
        {
            order.Require();
            times.Convert();
        });
        try
        {
            await handle(events).ConfigureAwait(false);
        }
        catch
        {
            // Report an order violation in preference to the handler's exception, which wrong rows may have
            // caused.
            order.Require();
            throw;
        }

        order.Require();
    }
}
