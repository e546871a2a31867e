using Akka.Actor;
using RaftAkka.Dispatch;

namespace RaftAkka.Machine;

/// <summary>Lets the machine free its old views on time. The log's clock may stand still.</summary>
internal sealed class ViewSweeper(
    IReadViews? machine, IActorContext host, MachineGate gate, Subscriptions subscriptions)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private ICancelable? _timer;

    // Not a repeating timer, whose messages would pile up behind a long command, and age its changes at once.
    public void Schedule()
    {
        if (machine is not null) _timer = host.System.Scheduler.TellAfter(Interval, host.Self, Due.Instance);
    }

    public void OnDue()
    {
        Schedule();
        if (machine!.NeedsSweep) gate.RunLong(() => machine.Sweep(Interval), then: subscriptions.AskWoken);
    }

    public void Stop() => _timer?.Cancel();

    /// <summary>The interval is over.</summary>
    internal sealed class Due
    {
        public static readonly Due Instance = new();
    }
}
