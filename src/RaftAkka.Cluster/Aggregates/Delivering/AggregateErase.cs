using RaftAkka.Cluster.Aggregates.Deciding;
using RaftAkka.Cluster.Reminders;
using RaftAkka.Persistence.Calls;

namespace RaftAkka.Cluster.Aggregates.Delivering;

/// <summary>Supplies the recipient and the options for erasing an aggregate of one class.</summary>
/// <param name="services">The services of the class in this process.</param>
/// <param name="store">Provides the clock for all waits, which keeps running in tests.</param>
internal sealed class AggregateErase(EngineServices services, ReminderStore store)
{
    /// <returns>Null unless the persistence id belongs to this class.</returns>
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
