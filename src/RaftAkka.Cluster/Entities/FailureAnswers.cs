using Akka.Pattern;
using Akka.Persistence;
using RaftAkka.Client;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Erasing;
using RaftAkka.Settings;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Cluster.Entities;

/// <summary>Decides what each failure of an entity means for a command, and words it.</summary>
internal sealed class FailureAnswers(string persistenceId)
{
    private const string Repeat = "The command has stored nothing, and is safe to repeat.";
    private const string Nothing = "Nothing was stored.";
    private const string Partial = "An earlier write of the command is stored.";

    private string Entity => $"The entity \"{MessageText.Line(persistenceId)}\"";

    public EntityException OfUnhandled(object command) => new(
        EntityFailure.Rejected,
        $"{Entity} has no handler for a {command.GetType().Display()} in its state.", Nothing);

    public EntityException OfPipedFailure(Exception cause) => new(
        EntityFailure.Faulted,
        $"{Entity} has no handler for the Status.Failure of this request, which holds "
        + $"{Unwrap(cause).GetType().Name}: {Reason(cause)} The command may have stored events.");

    public EntityException OfRejectedWrite(Exception cause, bool hasStored) => new(
        hasStored ? EntityFailure.Faulted : EntityFailure.Rejected,
        $"{Entity} has made a write that the journal rejects: {Reason(cause)}",
        hasStored ? Partial : "The command has stored nothing.");

    public EntityException OfFailedWrite(Exception cause, bool hasStored)
    {
        var facts = $"{Entity} has made a write that has failed: {Reason(cause)}";
        if (hasStored) return new(EntityFailure.OutcomeUnknown, $"{facts} {Partial}");

        return Unwrap(cause) switch
        {
            NotPermittedException or CommandNotAppliedException { Kind: FailureKind.Permanent } =>
                new(EntityFailure.Faulted, facts, "The command has stored nothing."),
            CommandNotAppliedException or WriterConflictException or OpenCircuitException =>
                new(EntityFailure.Unavailable, facts, Repeat),
            _ => new(EntityFailure.OutcomeUnknown, $"{facts} The write may be stored."),
        };
    }

    public EntityException OfHandler(Exception cause, bool hasWritten) => new(
        EntityFailure.Faulted,
        $"{Entity} has thrown {Unwrap(cause).GetType().Name}: {Reason(cause)}",
        $"The command {(hasWritten ? "may have stored events" : "has stored no event")}.");

    public EntityException OfRecovery(Exception cause) => IsTemporary(cause)
        ? new(EntityFailure.Unavailable, $"{Entity} cannot read its events now: {Reason(cause)}", Repeat)
        : new(EntityFailure.Faulted, $"{Entity} cannot recover: {Reason(cause)}", Nothing);

    /// <param name="outage">Null if the journal has answered that the entity is behind.</param>
    /// <param name="hasWritten">Whether the request has a write beside that answer.</param>
    public EntityException OfUnconfirmedAnswer(Exception? outage, bool hasWritten)
    {
        var facts = outage is null
            ? $"{Entity} has withheld its answer, because the journal has other events. It recovers now."
            : $"{Entity} has withheld its answer, which the journal does not confirm: {Reason(outage)}";
        return hasWritten
            ? new(EntityFailure.OutcomeUnknown, facts, "The command may have stored events.")
            : new(EntityFailure.Unavailable, facts, Repeat);
    }

    public EntityException OfWriteBesideErase() => new(
        EntityFailure.Faulted,
        $"{Entity} stores events and erases itself in one handler, so it is unknown whether they remain. To "
        + "store first, await the erase in the callback of StoreAll. To store afterwards, use a later "
        + "command.");

    public EntityException OfOtherJournal(string plugin) => new(
        EntityFailure.Rejected,
        $"{Entity} uses the journal {plugin}, which cannot store a command's id. Use RaftAkka's journal, or "
        + "send the command without an id.", Nothing);

    public EntityException OfStart() => new(
        EntityFailure.Faulted,
        $"{Entity} has thrown an exception while it started; its node's log has that.", Nothing);

    public EntityException OfStop() =>
        new(EntityFailure.Unavailable, $"{Entity} has stopped before it got the command.", Repeat);

    public EntityException OfStopDuringWrite() =>
        new(EntityFailure.OutcomeUnknown, $"{Entity} has stopped during a write, which may be stored.");

    public EntityException OfInterruption() =>
        new(EntityFailure.OutcomeUnknown, $"{Entity} has stopped before the command's handler had ended.");

    /// <summary>Corrects a failure of a later message of a request that has stored events.</summary>
    public static EntityException AfterEarlierWrite(EntityException failure) => new(
        failure.Failure == EntityFailure.Unavailable ? EntityFailure.OutcomeUnknown : EntityFailure.Faulted,
        failure.Reason, Partial);

    /// <summary>Whether a recovery has failed for a cause that says nothing about the events.</summary>
    public static bool IsTemporary(Exception cause) => Unwrap(cause) switch
    {
        _ when MemoryLack.HasCaused(cause) => true,
        NotPermittedException or QueryFailedException { IsFinal: true } => false,
        RaftClientException call => call.Kind != FailureKind.Permanent,
        { InnerException: IdErasedException } => true,
        var other => other is RecoveryTimedOutException or OpenCircuitException or EventsLostException
            or TimeoutException or OperationCanceledException,
    };

    private static Exception Unwrap(Exception cause) =>
        cause is AggregateException { InnerExceptions: [var only] } ? Unwrap(only) : cause;

    public static string Reason(Exception cause) =>
        $"{MessageText.Line(Unwrap(cause).Message.ReplaceLineEndings(" ")).TrimEnd('.')}.";
}
