using Akka.Actor;
using Akka.Cluster;
using Akka.Cluster.SBR;

namespace RaftAkka.Cluster.Formation;

/// <summary>
/// Akka's Split Brain Resolver with <see cref="RemovalMargins"/> and a <see cref="ResolverMailbox"/>.
/// Applications name this type in their HOCON.
/// </summary>
internal sealed class TakeoverMargin(ActorSystem system, Akka.Cluster.Cluster cluster)
    : SplitBrainResolverProvider(system, cluster), IDowningProvider
{
    private readonly Akka.Cluster.Cluster _cluster = cluster;
    private readonly RemovalMargins _margins = new(system);

    Props IDowningProvider.DowningActorProps => ResolverMailbox.Supervise(DowningActorProps, _cluster);

    TimeSpan IDowningProvider.DownRemovalMargin => _margins.OfCaller(DownRemovalMargin);
}

/// <summary>Another of Akka's downing providers with <see cref="RemovalMargins"/>.</summary>
internal sealed class TakeoverMargin<TProvider>(ActorSystem system, Akka.Cluster.Cluster cluster)
    : IDowningProvider
    where TProvider : IDowningProvider
{
    private readonly TProvider _provider =
        (TProvider)Activator.CreateInstance(typeof(TProvider), system, cluster)!;

    private readonly RemovalMargins _margins = new(system);

    public Props DowningActorProps => _provider.DowningActorProps;

    public TimeSpan DownRemovalMargin => _margins.OfCaller(_provider.DownRemovalMargin);
}
