using System.Text;
using Akka.Actor;
using RaftAkka.Cluster.Erasing;
using RaftAkka.Cluster.Reminders;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Connections;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Settings;

namespace RaftAkka.Cluster.Aggregates.Sharding;

/// <summary>
/// Keeps the erase of the order <c>line-7</c> from deleting the entity <c>order-line-7</c>. The journal does
/// not store who has an id, so only an entity that has recovered with that id proves the mistake.
/// </summary>
internal sealed class ForeignIdGuard(ActorSystem system, AggregateType type)
{
    private readonly RaftReminders _reminders = RaftReminders.Get(system);

    private JournalConnection Journal => JournalConnection.Of(system, _reminders.Settings.Journal);

    /// <exception cref="AggregateCallException">An entity has the aggregate's persistence id.</exception>
    public async Task RequireOwnAsync(string id, CancellationToken token)
    {
        if (await FindOwnerAsync(id, token).ConfigureAwait(false) is not { } owner) return;

        throw new AggregateCallException(
            AggregateFailure.Invalid,
            $"The {type.Describe(id)} was not erased, because its persistence id "
            + $"\"{MessageText.Line(type.PersistenceIdOf(id))}\" belongs to the entity "
            + $"\"{MessageText.Line(owner.ToString())}\". To erase that entity, call "
            + "RaftPersistence.EraseAsync with the persistence id.");
    }

    private async Task<EntityRecipient?> FindOwnerAsync(string id, CancellationToken token)
    {
        var persistenceId = type.PersistenceIdOf(id);
        var known =
            await IdOwnerRelay.AskAllAsync(system, Journal, persistenceId, token).ConfigureAwait(false);
        if (known.Running.FindAll(IsForeign) is [var running, ..]) return running;

        var named = EntityRecipient.CandidatesFor(persistenceId).Concat(EntityRecipient.CandidatesFor(id))
            .Where(one => _reminders.Recipients.FindRoute(one.ShardType) is not null);
        var candidates = known.Candidates.Union(named).Where(IsForeign).ToList();
        if (candidates is [] || !await HasOnlyActorsEventsAsync(persistenceId, token).ConfigureAwait(false))
            return null;

        foreach (var candidate in candidates)
            if (await Journal.AskEntity!(candidate, token).ConfigureAwait(false) == persistenceId)
                return candidate;

        return null;
    }

    // The aggregate takes over the entities of its own Region.
    private bool IsForeign(EntityRecipient entity) => entity.ShardType != type.Options.Region;

    // The question starts the entity, which would then confirm even an id that it has never used.
    private async Task<bool> HasOnlyActorsEventsAsync(string persistenceId, CancellationToken token) =>
        await Journal.Client.QueryAsync(new ReadOutcomes(Encoding.UTF8.GetBytes(persistenceId), []), token)
            .ConfigureAwait(false) is { Revision: 0, Highest: > 0 };
}
