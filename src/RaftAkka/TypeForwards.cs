using System.Runtime.CompilerServices;
using RaftAkka.Dispatch;
using RaftAkka.Telemetry;

// The template and the settings reference refer to these types with the assembly name RaftAkka.
[assembly: TypeForwardedTo(typeof(ApplicationScheduler))]
[assembly: TypeForwardedTo(typeof(BlockingPinnedDispatcherConfigurator))]
[assembly: TypeForwardedTo(typeof(CallerRunsDispatcherConfigurator))]
[assembly: TypeForwardedTo(typeof(ForwardingLogger))]
[assembly: TypeForwardedTo(typeof(PoolExecutorConfigurator))]
[assembly: TypeForwardedTo(typeof(SilentLogger))]
[assembly: TypeForwardedTo(typeof(SleepingScheduler))]
