using RaftAkka.TestKit.Checks;
using RaftAkka.TestKit.Worlds;

namespace RaftAkka.Simulation.Breaks;

/// <summary>Ticks claim more time than has passed. The model gets the same ticks, so only the true time shows it.</summary>
internal sealed class FastTicks : Breakage
{
    public override IStateMachine Machine(IStateMachine machine) => new Hurried(machine);

    private sealed class Hurried(IStateMachine machine) : MachineDecorator(machine)
    {
        public override void Tick(TimeSpan elapsed, DateTimeOffset time) => base.Tick(elapsed * 2, time);
    }
}
