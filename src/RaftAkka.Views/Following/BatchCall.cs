using Akka.Persistence.Query;
using RaftAkka.Views.Files;

namespace RaftAkka.Views.Following;

/// <summary>
/// One call of a handler with several events, and its save. The call fails if its SQL breaks the rule of
/// <see cref="SqlOrder"/>, and the caller then rolls it back.
/// </summary>
/// <param name="writer">The handler's connection, within a transaction.</param>
internal sealed class BatchCall(WriteConnection writer)
{
    /// <exception cref="BatchOrderException">The events have to come one at a time.</exception>
    public async Task RunAsync(
        IReadOnlyList<EventEnvelope> envelopes, Func<IReadOnlyList<EventEnvelope>, Task> handle,
        CancellationToken token)
    {
        var rows = writer.Rows;

        // A failed save ends the call, so it needs no savepoint. Within one, SQLite would write the former
        // pages of each statement to a temporary file.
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
            // After a violation, the handler has seen wrong rows, so its own failure says nothing.
            order.Require();
            throw;
        }

        order.Require();
    }
}
