using RaftAkka.Protocol;
using RaftAkka.TestKit.Checks;
using RaftAkka.TestKit.Disks;

namespace RaftAkka.TestKit.Users;

/// <summary>Runs a machine on disk without a server, with one batch for each command.</summary>
internal sealed class ReferenceMachine : MachineDecorator
{
    private EntryId _last;

    private ReferenceMachine(IStateMachine machine)
        : base(machine)
    {
        Open(new SimulatedState());
        EndBatch(_last);
    }

    /// <summary>The machine itself, if it is in memory.</summary>
    public static IStateMachine Of(IStateMachine machine) =>
        machine is Protocol.Engines.IDiskStateMachine and not MachineDecorator
            ? new ReferenceMachine(machine)
            : machine;

    public override ReadOnlyMemory<byte> Apply(in CommittedCommand command)
    {
        var result = base.Apply(command);
        EndBatch(_last = new EntryId(new Term(1), command.Index));
        return result;
    }

    public override void Tick(TimeSpan elapsed, DateTimeOffset time)
    {
        base.Tick(elapsed, time);
        EndBatch(_last);
    }
}
