using Akka.Configuration;
using Akka.Dispatch;

namespace RaftAkka.Dispatch;

/// <summary>The name that HOCON written for release aed9852 has in a dispatcher's <c>type</c>.</summary>
internal sealed class HandOnDispatcherConfigurator(Config config, IDispatcherPrerequisites prerequisites)
    : CallerRunsDispatcherConfigurator(config, prerequisites);

/// <inheritdoc cref="HandOnDispatcherConfigurator"/>
internal sealed class OwnThreadDispatcherConfigurator(Config config, IDispatcherPrerequisites prerequisites)
    : BlockingPinnedDispatcherConfigurator(config, prerequisites);
