using System.Text;
using Akka.Event;
using RaftAkka.Client;
using RaftAkka.Cluster.Reminders;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Handling;
using RaftAkka.Persistence.Projections;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Persistence.State;
using RaftAkka.Settings;
using RaftAkka.Telemetry;

namespace RaftAkka.Cluster.Projections;

/// <summary>Stores a worker's offset with the effects of its events. One call runs at a time.</summary>
internal sealed class OffsetStore(ProjectionPlan plan, int worker, WorkerClaim claim)
{
    /// <param name="handled">The events that the handler has handled, up to the offset.</param>
    /// <param name="offset">The offset that the worker has reached.</param>
    /// <param name="note">The record of a failure or of a skip, which belongs to that offset.</param>
    /// <param name="stop">Ends the waits.</param>
    /// <returns>
    /// Null if all is stored. If the servers refuse an event's effects, those of earlier events are stored.
    /// </returns>
    public async Task<Interruption?> StoreAsync(
        List<HandledEvent> handled, long offset, ProjectionEffect? note, CancellationToken stop)
    {
        var isOneByOne = false;
        var first = 0;
        while (true)
        {
            var some = handled.Slice(first, CountForOneCommand(handled, first, isOneByOne));
            var next = first + some.Count;
            var isLast = next == handled.Count;
            var store = isLast
                ? CommandOf(some, offset, note)
                : CommandOf(some, handled[next].Event.Offset - 1, note: null);
            var reply = await InsistAsync(store, some, stop).ConfigureAwait(false);
            if (reply is Done or StoredUnlisted)
            {
                claim.ListsHandled |= reply is StoredUnlisted;
                plan.WorkerError = null;
                if (isLast) return null;

                first = next;
            }
            else if (ErrorOf(reply) is not { } refusal) return new ClaimLost();
            else if (some is [var refused]) return new AttemptFailed(refused.Event, refusal);
            else isOneByOne = true;   // A refusal does not say which event has caused it.
        }
    }

    private static int CountForOneCommand(List<HandledEvent> handled, int first, bool isOneByOne)
    {
        var edits = 0;
        for (var at = first; at < handled.Count; at++)
        {
            edits += handled[at].ReminderEdits;
            if (edits > JournalLimits.ReminderEditsMax) return at - first;
            if (isOneByOne && handled[at].Effects.Count > 0) return Math.Max(at - first, 1);
        }

        return handled.Count - first;
    }

    private static Exception? ErrorOf(JournalReply reply) => reply switch
    {
        NumbersUsedUp usedUp => new InvalidOperationException(
            $"The handler emits to \"{MessageText.Line(Encoding.UTF8.GetString(usedUp.Id.Span))}\", which "
            + "has no sequence numbers left. Nothing was stored. Emit to another id, or erase that one."),
        IdOfAggregate taken => new InvalidOperationException(
            $"The handler emits to \"{MessageText.Line(Encoding.UTF8.GetString(taken.Id.Span))}\", which "
            + "belongs to an aggregate. Nothing was stored. Emit to an id outside the aggregate's IdPrefix, "
            + "or send the aggregate a message with Send."),
        UnknownRecipient or TooManyReminders => ReminderRefusedException.Of((JournalRefusal)reply),
        _ => null,
    };

    // Sums the additions to each total, so that the servers apply only one per total and command.
    private StoreOffset CommandOf(List<HandledEvent> handled, long offset, ProjectionEffect? note)
    {
        var effects = new List<ProjectionEffect>();
        var totals = NameComparer.NewTable<decimal>();
        var list = new List<HandledOffset>(handled.Count);
        foreach (var one in handled)
        {
            // The servers delete the stored total of an erased id before they add these sums.
            if (one.Event.IsNotice) totals.Dictionary.Remove(one.Event.ReadId());
            var before = effects.Count;
            foreach (var effect in one.Effects)
                if (effect is not AddToTotal(var key, var amount)) effects.Add(effect);
                else totals[key.Span] = totals.TryGetValue(key.Span, out var sum) ? sum + amount : amount;
            var count = effects.Count - before;
            list.Add(new(one.Event.Offset, count, count > 0 ? Slices.Of(one.Event.ReadId()) : 0));
        }

        effects.AddRange(totals.Dictionary.Select(total => new AddToTotal(total.Key, total.Value)));
        if (note is not null) effects.Add(note);

        // Messages need the same feature level as the list of handled events, so include the list: the
        // servers then refuse the command until they adopt that level.
        var lists = claim.ListsHandled || effects.Exists(effect => effect is SendMessages);
        return new(plan.Key, worker, claim.Token, offset, effects) { Handled = lists ? list : null };
    }

    // Retries the same command, because a full disk or an older server can refuse it for a long time.
    // Restarting the worker would repeat the handler's external effects.
    private async Task<JournalReply> InsistAsync(
        StoreOffset store, List<HandledEvent> handled, CancellationToken stop)
    {
        var isReported = handled.Count == 0;
        for (var refusals = 1; ; refusals++)
        {
            try
            {
                return await plan.Client.Journal.ExecuteAsync(store, stop).ConfigureAwait(false);
            }
            catch (CommandNotAppliedException e) when (!stop.IsCancellationRequested)
            {
                plan.WorkerError = ProjectionText.MessageOf(e);
                plan.Log.Warning(
                    LogId.OffsetNotStored, "Worker {0} of the projection {1} waits to store its offset: {2}",
                    worker, plan.Name, ProjectionText.MessageOf(e));
                if (!isReported)
                    isReported = await TryReportAsync(handled[0].Event, e, stop).ConfigureAwait(false);
            }

            // Check the claim separately, because a refused command does not reveal a pause or a successor.
            if (!await claim.BackOffAsync(refusals, stop).ConfigureAwait(false)
                || await claim.IsHeldAsync(stop).ConfigureAwait(false) == false)
                return new NotOwner();
        }
    }

    // Reports the refusal in the status. Servers that refuse the effects still accept an offset without them.
    private async Task<bool> TryReportAsync(PendingEvent first, Exception refusal, CancellationToken stop)
    {
        var status = ProjectionText.ForStatus(
            $"It waits to store the effects from {first} on: {ProjectionText.Of(refusal)}.");
        try
        {
            await plan.Client.Journal.ExecuteAsync(CommandOf([], first.Offset - 1, status), stop)
                .ConfigureAwait(false);
            return true;
        }
        catch (CommandNotAppliedException)
        {
            return false;
        }
    }
}
