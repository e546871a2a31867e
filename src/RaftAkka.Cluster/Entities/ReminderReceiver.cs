using Akka.Actor;
using Akka.Event;
using RaftAkka.Cluster.Reminders;

namespace RaftAkka.Cluster.Entities;

/// <summary>
/// Handles an entity's reminders. It acknowledges one only when its handler has ended well and has not
/// stashed it: in the handler's write, or else on its own.
/// </summary>
internal sealed class ReminderReceiver<TState>(
    IActorContext context, ReminderHandlers handlers, HandlerTasks tasks, EntityWriter<TState> writer,
    EntityReplies replies)
    where TState : notnull
{
    private readonly Inbox _inbox = new(context.System, context.GetLogger());

    public async Task HandleAsync(Reminder arrived, Handling handling)
    {
        if (await _inbox.FindNextAsync(arrived).ConfigureAwait(true) is not { } next) return;
        if (handlers.Find(next.Message) is not { } handler)
        {
            _inbox.WarnOfMissingHandler(next);
            return;
        }

        await RunHandlerAsync(handler, next, handling).ConfigureAwait(true);
        if (handling.Write is { } write)
        {
            if (!handling.IsStashed)
                handling.Write = write with { OnStored = OnAcknowledged + write.OnStored };
            writer.Persist(handling);
        }
        else if (!handling.IsStashed && await replies.TryConfirmAsync(handling).ConfigureAwait(true))
        {
            // A stale entity might have ignored a reminder whose event it lacks.
            if (await _inbox.TryAcknowledgeAsync(next).ConfigureAwait(true)) OnAcknowledged();
        }

        // The reminder that has arrived may be a later message of the same sender.
        void OnAcknowledged()
        {
            if (next.Id != arrived.Id) context.Self.Tell(arrived, ActorRefs.NoSender);
        }
    }

    // Akka would send the write of a handler that throws after Store, and the acknowledgement with it.
    private async Task RunHandlerAsync(Func<object, Task> handler, Reminder reminder, Handling handling)
    {
        handling.HoldsWrite = true;
        try
        {
            await tasks.RunAsync(() => handler(reminder.Message)).ConfigureAwait(true);
            if (!handling.IsStashed) handling.Write?.Events.Acknowledge(reminder);
        }
        catch (Exception) when (handling.Write is not null)
        {
            writer.Discard(handling);
            throw;
        }
        finally
        {
            handling.HoldsWrite = false;
        }
    }
}
