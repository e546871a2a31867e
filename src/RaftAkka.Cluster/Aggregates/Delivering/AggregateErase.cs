using RaftAkka.Cluster.Aggregates.Deciding;
using RaftAkka.Cluster.Reminders;
using RaftAkka.Persistence.Calls;

namespace RaftAkka.Cluster.Aggregates.Delivering;

/// <summary>Gives an erase the recipient and the options of a class of aggregates.</summary>
/// <param name="services">Those of the class in this process.</param>
/// <param name="store">Has the clock for all waits, which a test does not stop.</param>
internal sealed class AggregateErase(EngineServices services, ReminderStore store)
{
    /// <returns>Null unless this class has the persistence id.</returns>
    public EraseOptions? OptionsOf(string persistenceId) =>
        services.Type.Naming.OwnerOf(persistenceId) is not { } owner ? null : new()
        {
            Aggregate = owner.ToString(),
            DropsMessages = !services.Type.Options.FailEraseIfMessagesPending,
            Timeout = services.Type.Options.CallTimeout,
            Handler = HandlerRun.FindCurrent(services, owner.EntityId),
            Clock = store.Clock,
            DelayAsync = store.DelayAsync,
        };
}
