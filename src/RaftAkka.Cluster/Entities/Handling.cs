using Akka.Actor;
using Akka.Event;
using Akka.Persistence;
using RaftAkka.Cluster.Reminders;

namespace RaftAkka.Cluster.Entities;

/// <summary>One command or reminder, from its arrival until its last write and callback have ended.</summary>
internal sealed class Handling(CommandSender? caller, RequestProgress request)
{
    public CommandSender? Caller => caller;

    public RequestProgress Request => request;

    /// <summary>The type of the command, or of the reminder's message.</summary>
    public Type MessageType { get; set; } = typeof(RecoveryCompleted);

    /// <summary>Whether the message is a command with an id that has not been looked up.</summary>
    public bool MayBeDuplicate { get; set; }

    /// <summary>Whether an answer has left that a later write can no longer replace.</summary>
    public bool HasReleasedAnswer { get; set; }

    /// <summary>The write that has begun, and has no outcome yet.</summary>
    public EntityWrite? Write { get; set; }

    /// <summary>Set while a reminder's handler runs, whose write waits for that handler's end.</summary>
    public bool HoldsWrite { get; set; }

    /// <summary>Set while Akka reports a write. A task cannot begin there, so it is postponed.</summary>
    public bool IsInWriteCallback { get; private set; }

    /// <summary>What the next <see cref="Continuation"/> runs, in turn.</summary>
    public List<Func<Task>> Postponed { get; } = [];

    /// <summary>The results of <c>Send</c>; null if there is none.</summary>
    public List<ReminderChange>? Messages { get; set; }

    public bool HasStored { get; set; }

    public bool IsStashed { get; private set; }

    public bool HasErasedEntity { get; set; }

    /// <summary>False after one report, and after a stop, which leaves its tasks unfinished.</summary>
    public bool MayBeReportedAsSlow { get; set; } = true;

    public bool IsRefused { get; set; }

    /// <summary>Whether the request has an open or a stored write. Another thread can ask.</summary>
    public bool HasWritten => Write is not null || request.HasStored;

    /// <summary>Call it when the application's code has returned, before Akka sends its write.</summary>
    public void OnCodeEnded() => Write?.AtCall.TakeLaterAssignments();

    public void OnStash()
    {
        // Akka would stash the journal's reply, and take that for the outcome of a later write.
        if (HasStored)
            throw new InvalidOperationException(
                "A message cannot be stashed once its events are stored. Call Stash in its handler.");

        IsStashed = true;
    }

    /// <summary>Runs a callback after the present write and the callbacks before it.</summary>
    public void Defer(Action callback)
    {
        if (Write is { } write) write.Deferred.Add(callback);
        else if (IsInWriteCallback) Postpone(callback);
        else callback();
    }

    /// <summary>Runs callbacks until one begins a task. The others are postponed behind that task.</summary>
    public void RunWriteCallbacks(ReadOnlySpan<Action> callbacks)
    {
        IsInWriteCallback = true;
        try
        {
            foreach (var callback in callbacks)
            {
                if (Postponed is []) callback();
                else Postpone(callback);
            }
        }
        finally
        {
            IsInWriteCallback = false;
            OnCodeEnded();
        }
    }

    public async Task RunPostponedAsync(HandlerTasks tasks)
    {
        var all = Postponed.ToArray();
        Postponed.Clear();
        foreach (var work in all) await tasks.RunAsync(work).ConfigureAwait(true);
    }

    public void Postpone(Action callback) => Postponed.Add(() =>
    {
        callback();
        return Task.CompletedTask;
    });
}

/// <summary>The events of one call of <c>StoreAll</c>.</summary>
/// <param name="Events">The events, with their changes of reminders.</param>
/// <param name="AtCall">What they were before <c>Apply</c>.</param>
/// <param name="Commit">Makes their state the entity's.</param>
/// <param name="OnStored">Runs after that.</param>
internal sealed record EntityWrite(PreparedWrite Events, ValuesAtCall AtCall, Action Commit, Action OnStored)
{
    /// <summary>The handlers of <c>DeferAsync</c>, which run last.</summary>
    public List<Action> Deferred { get; } = [];
}

/// <summary>
/// An entity sends this to itself, to continue a handling. It has no effect once that is over, as after a
/// restart.
/// </summary>
internal sealed record Continuation(Handling Handling)
    : INoSerializationVerificationNeeded, IDeadLetterSuppression;
