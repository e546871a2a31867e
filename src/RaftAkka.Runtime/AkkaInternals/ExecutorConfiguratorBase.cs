using Akka.Configuration;
using Akka.Dispatch;

namespace RaftAkka.AkkaInternals;

/// <summary>The base of a class that a dispatcher's setting <c>executor</c> can name.</summary>
internal abstract class ExecutorConfiguratorBase(Config config, IDispatcherPrerequisites prerequisites)
    : ExecutorServiceConfigurator(config, prerequisites)
{
    protected Config SystemConfig => Prerequisites.Settings.Config;

    public abstract override ExecutorService Produce(string id);

    /// <summary>Creates the executor that another value of the setting would give the dispatcher.</summary>
    protected ExecutorService ProduceOther(string executor, string id)
    {
        var section = ConfigurationFactory.ParseString($"executor = \"{executor}\"").WithFallback(Config);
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
