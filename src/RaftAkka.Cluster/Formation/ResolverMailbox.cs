using Akka.Actor;
using Akka.Configuration;
using Akka.Dispatch;
using Akka.Dispatch.MessageQueues;
using Akka.Pattern;
using AkkaSettings = Akka.Actor.Settings;

namespace RaftAkka.Cluster.Formation;

/// <summary>
/// Akka's Split Brain Resolver times its waits with the wall clock. If that clock jumps ahead while a member
/// is unreachable, the resolver decides at once, before the link can heal or the store can evict one end. So
/// this mailbox stops the resolver when the clock jumps, and a new resolver restarts the wait.
/// </summary>
internal sealed class ResolverMailbox(AkkaSettings settings, Config config)
    : MailboxType(settings, config), IProducesMessageQueue<UnboundedDequeMessageQueue>
{
    private const string Id = "akka.cluster.raft-resolver-mailbox";

    private static readonly TimeSpan StepMin = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RestartDelay = TimeSpan.FromMilliseconds(100);

    /// <summary>Runs the resolver with this mailbox, and restarts it after a clock jump.</summary>
    public static Props Supervise(Props resolver, Akka.Cluster.Cluster cluster) =>
        BackoffSupervisor.Props(Backoff.OnStop(
            resolver.WithMailbox(Id).WithDispatcher(cluster.Settings.UseDispatcher), "resolver", RestartDelay,
            RestartDelay, randomFactor: 0, maxNrOfRetries: -1));

    public override IMessageQueue Create(IActorRef owner, ActorSystem system) => new Queue(system.Scheduler);

    private sealed class Queue(ITimeProvider time)
        : DequeWrapperMessageQueue(new UnboundedMessageQueue()), IMessageQueue,
            IUnboundedDequeBasedMessageQueueSemantics
    {
        // The wall-clock time at which the monotonic clock started. Only a clock jump changes it.
        private DateTimeOffset _origin = time.Now - time.MonotonicClock;

        bool IMessageQueue.TryDequeue(out Envelope envelope)
        {
            if (!TryDequeue(out envelope)) return false;

            (var before, _origin) = (_origin, time.Now - time.MonotonicClock);
            if ((_origin - before).Duration() >= StepMin)
                envelope = new Envelope(PoisonPill.Instance, ActorRefs.NoSender);
            return true;
        }
    }
}
