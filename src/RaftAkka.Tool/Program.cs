using RaftAkka.Hosting.Plans;
using RaftAkka.Platform;
using RaftAkka.Tool;
using RaftAkka.Tool.Bench;
using RaftAkka.Tool.Cli;
using RaftAkka.Tool.Cluster;
using RaftAkka.Tool.Guarding;
using RaftAkka.Tool.Node;
using RaftAkka.Tool.Up;
using RaftAkka.Tool.Verbs;

if (args is [WatchdogProcess.Argument, var mark]) return WatchdogProcess.Run(mark);
if (NativeLimits.IsNative) NativeHeapLimit.Apply();

NodeProgram.TuneProcess(args);

// A client command ends before code that is generated at run time pays off. Without it, .NET interprets regular expressions
// and expression trees, which saves a seventh of the command's CPU time.
const string DynamicCode = "System.Runtime.CompilerServices.RuntimeFeature.IsDynamicCodeSupported";
if (args is not ["node" or "up" or "bench", ..]) AppContext.SetSwitch(DynamicCode, false);

// A program inherits the signals that this process ignores.
var runsProgram = args is ["lock" or "elect", ..];
if (runsProgram) ProgramSignals.LetProgramsDieOfBrokenPipes();
else UnixSignals.IgnoreFileSize();

// The handlers are installed first, so that a server that is stopped during startup also stops cleanly. A
// cancelled client call reports what is known about its outcome. Other verbs end at once.
using var signals = CommandLine.HandlesCancellation(args) ? new StopSignals() : null;
var stop = signals?.Token ?? CancellationToken.None;

if (NodeProgram.OpenConsole("raftakka", args) is not { } console) return ExitCode.Usage;

var services = new Services(
    target => RaftCommands.ConnectAsync(target, console.Warn),
    new NodeRunner(console, stop).RunAsync,
    new UpRunner(console, RaftCommands.ConnectAsync).RunAsync,
    new BenchRunner(console).RunAsync);
var status = await new CommandLine(console, services).RunAsync(args, stop);
if (runsProgram && status == 128 + ProgramSignals.Interrupt && status == signals!.ExitStatus) ProgramSignals.DieOfInterrupt();
return status;

// Otherwise, ASP.NET Core's build would make this class public.
internal partial class Program;
