using Akka.Configuration;
using Akka.Dispatch;

namespace RaftAkka.Dispatch;

/// <summary>Creates a dispatcher's <see cref="PoolExecutor"/>; named in <c>reference.conf</c>.</summary>
internal sealed class PoolExecutorConfigurator(Config config, IDispatcherPrerequisites prerequisites)
    : ExecutorServiceConfigurator(config, prerequisites)
{
    public override ExecutorService Produce(string id) => new PoolExecutor(id);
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
