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
    private readonly ReminderPace _pace = ReminderPace.Of(context);

    /// <returns>False if the reminder will arrive again, after the commands that wait.</returns>
    public bool TryTakeTurn(Reminder arrived, IStash stash)
    {
        var turn = _pace.Turns.OnArrived(arrived);
        if (turn == ReminderTurns.Turn.AfterCommands) context.Self.Tell(arrived, ActorRefs.NoSender);
        if (turn != ReminderTurns.Turn.Now) return false;

        if (_pace.Turns.TakeNext() is { } next) stash.DeliverNext(next, context.System.DeadLetters);
        return true;
    }

    public async Task HandleAsync(Reminder arrived, Handling handling)
    {
        var began = _pace.Now();
        try
        {
            if (await _inbox.FindNextAsync(arrived).ConfigureAwait(true) is not { } next)
                _pace.Backoff.OnGone(arrived);
            else if (_pace.Backoff.MayRun(next, arrived))
                await HandleAsync(next, arrived, handling).ConfigureAwait(true);
        }
        finally
        {
            _pace.Turns.OnHandled(_pace.Now() - began);
        }
    }

    private async Task HandleAsync(Reminder next, Reminder arrived, Handling handling)
    {
        if (handlers.Find(next.Message) is not { } handler)
        {
            _inbox.WarnOfMissingHandler(next);
            return;
        }

        var began = _pace.Now();
        try
        {
            await RunHandlerAsync(handler, next, handling).ConfigureAwait(true);
        }
        catch (Exception e)
        {
            _inbox.WarnOfFailure(next, e);
            RaftReminders.Get(context.System).Work.OnEntityFailed(next);
            throw;
        }
        finally
        {
            if (handling.IsStashed) _pace.Backoff.Unblock(arrived);
            else _pace.Backoff.OnRun(next, arrived, _pace.Now() - began);
        }

        if (handling.Write is { } write)
        {
            // On a slow disk, the write keeps the entity busy for longer than the handler does.
            var sent = _pace.Now();
            Action onStored = () => _pace.Turns.OnHandled(_pace.Now() - sent);
            if (!handling.IsStashed) onStored += OnAcknowledged;
            handling.Write = write with { OnStored = onStored + write.OnStored };
            writer.Persist(handling);
        }
        else if (!handling.IsStashed && await replies.TryConfirmAsync(handling).ConfigureAwait(true))
        {
            // A stale entity might have ignored a reminder whose event it lacks.
            if (await _inbox.TryAcknowledgeAsync(next).ConfigureAwait(true)) OnAcknowledged();
        }

        // Later messages of the same sender may have arrived, and the last of them brings the others along.
        void OnAcknowledged()
        {
            var last = _pace.Backoff.Unblock(arrived);
            if (last.Id != next.Id) context.Self.Tell(last, ActorRefs.NoSender);
        }
    }

    // Akka would send the write of a handler that throws after Store, and the acknowledgement with it.
    private async Task RunHandlerAsync(Func<object, Task> handler, Reminder reminder, Handling handling)
    {
        handling.MessageType = reminder.Message.GetType();
        handling.HoldsWrite = true;
        try
        {
            using var watch = SlowHandlers.Of(context.System).Watch(handling);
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
