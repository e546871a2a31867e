using Akka.Dispatch;
using RaftAkka.Machine;
using RaftAkka.TestKit.Chance;

namespace RaftAkka.TestKit.Engine;

/// <summary>Runs a machine's long work as a turn of its own, after a delay in which the actors run.</summary>
internal sealed class SimulatedExecutor(Host host) : IMachineExecutor
{
    private static readonly TimeSpan Usual = TimeSpan.FromMicroseconds(200);
    private static readonly TimeSpan Slow = TimeSpan.FromMilliseconds(20);

    private readonly Dice _dice = host.Loop.Dice.Fork($"executor {host.Name}");

    public int ReadersMax => 2;

    // As in `raftakka node`.
    public bool SharesThreads(MessageDispatcher dispatcher) => true;

    public void Run(Action work)
    {
        var delay = _dice.Between(TimeSpan.Zero, _dice.Chance(0.05) ? Slow : Usual);
        host.Loop.Agenda.Plan(host.Now + delay, host, () => host.Submit(new ActionRunnable(work)));
    }
}
