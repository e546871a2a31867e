using Akka.Configuration;
using Akka.Dispatch;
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
    public override void Execute(IRunnable run) => PoolWork.Shared.Run(run, preferLocal: true);

    public override void Shutdown()
    {
        // This executor owns no thread.
    }
}
