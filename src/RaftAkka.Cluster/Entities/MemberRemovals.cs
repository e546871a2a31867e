using Akka.Actor;
using Akka.Cluster;
using RaftAkka.AkkaInternals;

namespace RaftAkka.Cluster.Entities;

/// <summary>
/// Tells open requests that the cluster has removed a member. Until then, regions forward to a dead member,
/// and those requests are lost without a word. It is thread-safe.
/// </summary>
internal sealed class MemberRemovals : ActorlessRef, IExtension
{
    // Regions learn of a removal a moment after this does. Most requests are also answered by then.
    private static readonly TimeSpan Delay = TimeSpan.FromMilliseconds(250);

    private TaskCompletionSource _next = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile bool _hasStopped;

    private MemberRemovals(ExtendedActorSystem system)
    {
        Provider = system.Provider;
        Path = system.Provider.TempPath();
        system.EventStream.Subscribe(this, typeof(ClusterEvent.MemberRemoved));
        _ = CancelAtEndAsync(system);
    }

    public override ActorPath Path { get; }

    public override IActorRefProvider Provider { get; }

    /// <summary>Ends shortly after the next removal. It is canceled once this node has stopped.</summary>
    public Task Next =>
        _hasStopped ? Task.FromCanceled(new(canceled: true)) : Volatile.Read(ref _next).Task;

    public static MemberRemovals Of(ActorSystem system) =>
        system.TryGetExtension<MemberRemovals>(out var known)
            ? known
            : (MemberRemovals)system.RegisterExtension(new Registration());

    protected override void TellInternal(object message, IActorRef sender) => _ = AnnounceAsync();

    // A request that is sent during the first delay may be lost, too. The second spares it a needless twin.
    private async Task AnnounceAsync()
    {
        await Task.Delay(Delay).ConfigureAwait(false);
        var open = Interlocked.Exchange(ref _next, new(TaskCreationOptions.RunContinuationsAsynchronously));
        await Task.Delay(Delay).ConfigureAwait(false);
        open.TrySetResult();
    }

    // The web server of a downed node waits for its open requests, which would delay its restart.
    private async Task CancelAtEndAsync(ExtendedActorSystem system)
    {
        await ActorTree.SystemGuardianOf(system).WatchAsync().ConfigureAwait(false);
        _hasStopped = true;
        Volatile.Read(ref _next).TrySetCanceled();
    }

    private sealed class Registration : ExtensionIdProvider<MemberRemovals>
    {
        public override MemberRemovals CreateExtension(ExtendedActorSystem system) => new(system);
    }
}
