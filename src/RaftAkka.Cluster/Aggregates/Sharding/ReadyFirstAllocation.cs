using System.Collections.Immutable;
using Akka.Actor;
using Akka.Cluster.Sharding;
using Allocations = System.Collections.Immutable.IImmutableDictionary<
    Akka.Actor.IActorRef, System.Collections.Immutable.IImmutableList<string>>;

namespace RaftAkka.Cluster.Aggregates.Sharding;

/// <summary>
/// Lets Akka's strategy choose only among the instances whose start has come furthest. The handlers of
/// a starting instance may lack what they need, such as a view that is still being built.
/// </summary>
internal sealed class ReadyFirstAllocation(
    IShardAllocationStrategy akkas, Func<Address, StartStage> stageOf, Func<bool> hasClosedConnection)
    : IActorSystemDependentAllocationStrategy
{
    public void Start(ActorSystem system) =>
        (akkas as IActorSystemDependentAllocationStrategy)?.Start(system);

    public Task<IActorRef> AllocateShard(
        IActorRef requester, string shardId, Allocations currentShardAllocations) =>
        akkas.AllocateShard(requester, shardId, EligibleIn(currentShardAllocations));

    public Task<IImmutableSet<string>> Rebalance(
        Allocations currentShardAllocations, IImmutableSet<string> rebalanceInProgress)
    {
        // A move waits for each member's consent, and Akka only learns of a crash seconds later.
        if (hasClosedConnection()) return Task.FromResult<IImmutableSet<string>>([]);

        // In a cold start, an instance may get shards before any is ready, and then stay unready for long.
        var eligible = EligibleIn(currentShardAllocations);
        var misplaced = currentShardAllocations.RemoveRange(eligible.Keys).Values.SelectMany(shards => shards)
            .Except(rebalanceInProgress).ToImmutableHashSet();
        return misplaced.IsEmpty
            ? akkas.Rebalance(eligible, rebalanceInProgress)
            : Task.FromResult<IImmutableSet<string>>(misplaced);
    }

    private Allocations EligibleIn(Allocations all) => all.GroupBy(region => stageOf(region.Key.Path.Address))
        .MaxBy(stage => stage.Key)?.ToImmutableDictionary() ?? all;
}
