using System.Runtime.CompilerServices;
using RaftAkka.Backups;
using RaftAkka.Dispatch;
using RaftAkka.Hocon;
using RaftAkka.Log;
using RaftAkka.Operations;
using RaftAkka.Snapshots;
using RaftAkka.Targets;
using RaftAkka.Telemetry;
using RaftAkka.Typed.Json;
using RaftAkka.UserCode;

// Releases up to 0.7.0 had these types in this assembly. MovedTypeTests finds those that need a line here.

// Compiled programs name them.
[assembly: TypeForwardedTo(typeof(RaftTelemetry))]

// Settings name them.
[assembly: TypeForwardedTo(typeof(ApplicationScheduler))]
[assembly: TypeForwardedTo(typeof(BlockingPinnedDispatcherConfigurator))]
[assembly: TypeForwardedTo(typeof(CallerRunsDispatcherConfigurator))]
[assembly: TypeForwardedTo(typeof(ForwardingLogger))]
[assembly: TypeForwardedTo(typeof(HandOnDispatcherConfigurator))]
[assembly: TypeForwardedTo(typeof(OwnThreadDispatcherConfigurator))]
[assembly: TypeForwardedTo(typeof(PoolExecutorConfigurator))]
[assembly: TypeForwardedTo(typeof(SilentLogger))]
[assembly: TypeForwardedTo(typeof(SleepingScheduler))]

// Akka sends an exception to another process with the name of its assembly.
[assembly: TypeForwardedTo(typeof(BackupTargetException))]
[assembly: TypeForwardedTo(typeof(DamagedSnapshotException))]
[assembly: TypeForwardedTo(typeof(DiskException))]
[assembly: TypeForwardedTo(typeof(FilesDeclinedException))]
[assembly: TypeForwardedTo(typeof(HoconException))]
[assembly: TypeForwardedTo(typeof(LiveValueException))]
[assembly: TypeForwardedTo(typeof(OperationRefusedException))]
[assembly: TypeForwardedTo(typeof(ReadBackException))]
[assembly: TypeForwardedTo(typeof(UnprintableException))]
[assembly: TypeForwardedTo(typeof(UnusableBackupException))]
[assembly: TypeForwardedTo(typeof(UnusableLogException))]
