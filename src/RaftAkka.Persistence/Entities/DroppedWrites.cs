using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Event;
using Akka.Persistence;
using RaftAkka.Telemetry;

namespace RaftAkka.Persistence.Entities;

/// <summary>
/// Keeps the writes of an erased state from a journal during a <see cref="ResultDelivery"/>. The servers
/// would refuse them, which would stop the entity with all its commands.
/// </summary>
internal sealed class DroppedWrites(IActorRef journal, ILoggingAdapter log)
{
    // An entity may stop before End, so the table must not keep it.
    private readonly ConditionalWeakTable<IActorRef, StrongBox<bool>> _hasWritten = [];

    public void Begin(IActorRef entity) => _hasWritten.AddOrUpdate(entity, new StrongBox<bool>());

    /// <summary>The journal calls this for each write.</summary>
    public bool TryDrop(WriteMessages write)
    {
        if (write.PersistentActor is not { } entity || !_hasWritten.TryGetValue(entity, out var hasWritten))
            return false;

        hasWritten.Value = true;
        log.Warning(
            LogId.WriteOfErasedState,
            "{0} has erased itself, and has begun a write in the handler of the result. Nothing is stored. "
            + "Unless the entity stops first, it restarts and gets the result again. To avoid that, let the "
            + "handler send the entity a command that stores the event.",
            entity.Path);
        return true;
    }

    /// <summary>Ends when the journal has seen all writes that were sent before the call.</summary>
    public Task AwaitJournalAsync() =>
        journal.Ask<ActorIdentity>(new Identify(null), Timeout.InfiniteTimeSpan);

    /// <returns>Whether a write was dropped.</returns>
    public bool End(IActorRef entity) => _hasWritten.Remove(entity, out var hasWritten) && hasWritten.Value;
}
