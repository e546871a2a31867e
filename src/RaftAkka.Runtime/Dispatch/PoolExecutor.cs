using System.Runtime.CompilerServices;
using Akka.Configuration;
using Akka.Dispatch;
using Akka.Dispatch.MessageQueues;
using RaftAkka.AkkaInternals;

namespace RaftAkka.Dispatch;

/// <summary>
/// Creates a dispatcher's <see cref="PoolExecutor"/>; named in <c>reference.conf</c>. If the application has
/// configured another executor for Akka's default dispatcher, uses that executor, like any other dispatcher.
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
    /// Allows the calling actor to run on the socket thread that sent it a message. The actor may still
    /// block: that thread has no <see cref="RunQueue"/> at the time, so the actors that it tells run on other
    /// threads.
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
