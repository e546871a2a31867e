using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Persistence;
using RaftAkka.AkkaInternals;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Entities;

namespace RaftAkka.Cluster.Reminders;

/// <summary>
/// Finds the persistence id of a sharded entity on this node: the id that its recovery has read from the
/// journal. The entity's handlers get no message, so this works for every persistent actor.
/// </summary>
/// <param name="system">The node.</param>
/// <param name="reminders">Its reminders.</param>
/// <param name="journal">Only an id in this journal counts.</param>
internal sealed class LocalEntities(
    ExtendedActorSystem system, RaftReminders reminders, JournalClient journal)
{
    /// <summary>An entity has so long to start, and to read its first events.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    // Akka tells nobody that a recovery has begun.
    private static readonly TimeSpan RecoveryCheckInterval = TimeSpan.FromMilliseconds(10);

    private readonly ShardingPaths _paths = new(system.Settings);
    private readonly ConcurrentDictionary<string, IActorRef> _testRegions = new(StringComparer.Ordinal);

    /// <summary>Adds an actor that takes a <see cref="ShardingEnvelope"/> in place of a region.</summary>
    public void AddTestRegion(string shardType, IActorRef region) => _testRegions[shardType] = region;

    /// <summary>Starts the entity unless it runs.</summary>
    /// <returns>Null if it runs elsewhere, does not start in time, or has no id or several.</returns>
    public async Task<string?> FindIdAsync(Recipient recipient)
    {
        using var deadline = new CancellationTokenSource(Timeout);
        var token = deadline.Token;
        try
        {
            // An entity that awaits the erase takes no message, not even Identify.
            var found = _paths.FindEntity(system, recipient.Name, recipient.EntityId!)
                ?? await StartAsync(recipient, token).ConfigureAwait(false);
            return found is { } entity && ActorTree.IsLocalActor(entity)
                && await FindPersistentActorsAsync(entity, token).ConfigureAwait(false) is [var only]
                ? await AwaitIdAsync(only, token).ConfigureAwait(false)
                : null;
        }
        catch (Exception e) when (e is OperationCanceledException or AskTimeoutException)
        {
            return null;
        }
    }

    // An entity that is not persistent stands for the actors below it, as a BackoffSupervisor does.
    private static async Task<List<IActorRef>> FindPersistentActorsAsync(
        IActorRef actor, CancellationToken token)
    {
        if (typeof(Eventsourced).IsAssignableFrom(ActorTree.PropsOf(actor)?.Type)) return [actor];

        // An actor answers after its start has created its children. One that has children is not asked,
        // because it may be awaiting this very erase.
        if (!ActorTree.ChildrenOf(actor).Any())
            await actor.Ask<ActorIdentity>(new Identify(null), token).ConfigureAwait(false);

        var below = new List<IActorRef>();
        foreach (var child in ActorTree.ChildrenOf(actor).Where(ActorTree.IsLocalActor))
            below.AddRange(await FindPersistentActorsAsync(child, token).ConfigureAwait(false));
        return below;
    }

    private async Task<IActorRef?> StartAsync(Recipient entity, CancellationToken token)
    {
        var envelope = new ShardingEnvelope(entity.EntityId!, new Identify(null));
        if (_testRegions.TryGetValue(entity.Name, out var region))
            return (await region.Ask<ActorIdentity>(envelope, token).ConfigureAwait(false)).Subject;

        if (reminders.Recipients.FindRoute(entity.Name) is not { IsProxy: false } route) return null;

        // A reminder without a message only passes an extractor that takes the shard from the id alone.
        var reminder = await reminders.FindFirstAsync(entity, "", token).ConfigureAwait(false)
            ?? new Reminder(new(entity.ToString(), Key: ""), reminders.Store);
        return await route.IdentifyAsync(reminder, token).ConfigureAwait(false);
    }

    private async Task<string?> AwaitIdAsync(IActorRef actor, CancellationToken token)
    {
        while (ActorHistory.OfActor(actor)?.Offset is null && !ActorTree.HasStopped(actor))
            await Task.Delay(RecoveryCheckInterval, token).ConfigureAwait(false);
        return ActorHistory.OfActor(actor)?.IdIn(journal);
    }
}
