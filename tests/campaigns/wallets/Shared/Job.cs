using System.Diagnostics;
using Akka.Actor;

namespace Wallets;

/// <summary>A singleton or a daemon's worker. Its work is to print who it is, and the time.</summary>
internal sealed class Job(string name) : UntypedActor, IWithTimers
{
    private const string Tick = "tick";

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);

    private readonly Guid _instance = Guid.NewGuid();

    public ITimerScheduler Timers { get; set; } = null!;

    public static Props Create(string name) => Props.Create(() => new Job(name));

    protected override void PreStart() => Timers.StartPeriodicTimer(Tick, Tick, TimeSpan.Zero, Interval);

    // All processes of a machine share the clock of Stopwatch.
    protected override void OnReceive(object message)
    {
        if (message is Tick)
            Console.WriteLine($"work {name} {_instance} {Stopwatch.GetElapsedTime(0).Ticks}");
        else if (message is Locate)
            Sender.Tell(Environment.ProcessId);
    }
}
