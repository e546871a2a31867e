using Akka.Actor;
using Akka.Cluster;

namespace RaftAkka.Cluster.Aggregates.Sharding;

/// <summary>
/// Where this instance's messages enter a class's sharding. Akka stops a region as soon as its own shards
/// have left, but the handlers of other classes may still call it. So from the beginning of its stop, an
/// instance uses the region of another. Thread-safe.
/// </summary>
internal sealed class RegionEntry(ActorSystem system, AkkaRegion own)
{
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(1);

    private readonly Akka.Cluster.Cluster _cluster = Akka.Cluster.Cluster.Get(system);
    private volatile IActorRef _region = own.Actor;

    public IActorRef Region => _region;

    public bool IsOwn => ReferenceEquals(_region, own.Actor);

    /// <summary>Takes the region of another instance, unless it has one that still answers.</summary>
    /// <returns>Whether it has changed.</returns>
    public async Task<bool> ChangeAsync()
    {
        if (!IsOwn && await FindAtAsync(_region.Path.Address).ConfigureAwait(false) is not null) return false;

        var answers = _cluster.State.Members
            .Where(member => member.Status == MemberStatus.Up && member.Address != _cluster.SelfAddress)
            .Where(own.HasRole).Select(member => FindAtAsync(member.Address));
        await foreach (var answer in Task.WhenEach(answers).ConfigureAwait(false))
        {
            if (await answer.ConfigureAwait(false) is not { } other) continue;

            _region = other;
            return true;
        }

        // The last instance to stop may still have its own region.
        var wasOwn = IsOwn;
        _region = own.Actor;
        return !wasOwn;
    }

    private async Task<IActorRef?> FindAtAsync(Address member) =>
        (await new MemberActors(system, member, AnswerTimeout).IdentifyAsync(own.Path).ConfigureAwait(false))
        ?.Subject;
}
