using Akka.Configuration;
using Akka.Dispatch;

namespace RaftAkka.Dispatch;

/// <summary>
/// Creates a dispatcher's <see cref="PoolExecutor"/>; named in <c>reference.conf</c>. If the application has
/// given Akka's default dispatcher another executor, the dispatcher inherits that one, as any other does.
/// </summary>
internal sealed class PoolExecutorConfigurator(Config config, IDispatcherPrerequisites prerequisites)
    : ExecutorServiceConfigurator(config, prerequisites)
{
    public override ExecutorService Produce(string id)
    {
        var inherited = Prerequisites.Settings.Config.GetString("akka.actor.default-dispatcher.executor");
        if (inherited is null or "" or "default-executor" or "thread-pool-executor"
            || Type.GetType(inherited) == GetType())
            return new PoolExecutor(id);

        var section = ConfigurationFactory.ParseString($"executor = \"{inherited}\"").WithFallback(Config);
        return new ExecutorByName(section, Prerequisites).Produce(id);
    }

    // Akka resolves an executor's name only for a subclass.
    private sealed class ExecutorByName(Config section, IDispatcherPrerequisites prerequisites)
        : MessageDispatcherConfigurator(section, prerequisites)
    {
        public ExecutorService Produce(string id) => ConfigureExecutor().Produce(id);

        public override MessageDispatcher Dispatcher() => throw new NotSupportedException();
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
