using RaftAkka.TestKit.Checks;
using RaftAkka.TestKit.Worlds;

namespace RaftAkka.Simulation.Breaks;

/// <summary>Every tenth command of a session is applied again, as if the retry of it had not been recognized.</summary>
internal sealed class DoubleApply : Breakage
{
    public override IStateMachine Machine(IStateMachine machine) => new Forgetful(machine);

    private sealed class Forgetful(IStateMachine machine) : MachineDecorator(machine)
    {
        public override ReadOnlyMemory<byte> Apply(in CommittedCommand command)
        {
            var result = base.Apply(command);
            return command.Sequence.Value % 10 == 0 ? base.Apply(command) : result;
        }
    }
}
