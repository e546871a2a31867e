using System.Runtime.CompilerServices;
using Akka.Configuration;
using Akka.Dispatch;
using Akka.Dispatch.MessageQueues;
using RaftAkka.AkkaInternals;

namespace RaftAkka.Dispatch;

/// <summary>
/// Creates a dispatcher's <see cref="PoolExecutor"/>; named in <c>reference.conf</c>. If the application has
/// given Akka's default dispatcher another executor, the dispatcher inherits that one, as any other does.
/// </summary>
internal sealed class PoolExecutorConfigurator(Config config, IDispatcherPrerequisites prerequisites)
    : ExecutorConfiguratorBase(config, prerequisites)
{
    public override ExecutorService Produce(string id)
    {
        var inherited = SystemConfig.GetString("akka.actor.default-dispatcher.executor");
        if (inherited is null or "" or "default-executor" or "thread-pool-executor"
            || Type.GetType(inherited) == GetType())
            return new PoolExecutor(id);

        return ProduceOther(inherited, id);
    }
}

/// <summary>Queues an actor on the pool as Akka's own executor does, but as <see cref="PoolWork"/>.</summary>
internal sealed class PoolExecutor(string id) : ExecutorService(id)
{
    private static readonly ConditionalWeakTable<IMessageQueue, object?> Followers = [];

    /// <summary>
    /// From now on, the calling actor may also run on the socket's thread that has sent it a message. It may
    /// still block: it has no <see cref="RunQueue"/> there, so the actors that it tells run elsewhere.
    /// </summary>
    public static void LetCurrentActorFollow() => Followers.TryAdd(CurrentActor.Queue!, null);

    public override void Execute(IRunnable run)
    {
        var mayFollow = SocketThreads.IsCurrent && run is Mailbox mailbox
            && Followers.TryGetValue(mailbox.MessageQueue, out _);
        if (!(mayFollow && SocketThreads.TryFollow(run))) PoolWork.Shared.Run(run, preferLocal: true);
    }

    public override void Shutdown()
    {
        // This executor owns no thread.
    }
}
