using RaftAkka.Machine;
using RaftAkka.Protocol;

namespace RaftAkka.TestKit.Checks;

/// <summary>Forwards the calls that a derived class may intercept to a state machine.</summary>
internal abstract class MachineDecorator(IStateMachine machine)
    : IStateMachine, IMachineWrapper, ILongPolling, ITimedMachine
{
    private readonly MachineFeatures _inner = new(machine);

    public TimeSpan? NextTick => _inner.Timed?.NextTick;

    public IStateMachine Inner => machine;

    /// <summary>Whether the innermost machine uses ticks.</summary>
    protected bool IsTimed => _inner.Timed is not null;

    public virtual ReadOnlyMemory<byte> Apply(in CommittedCommand command) => machine.Apply(command);

    public virtual void Tick(TimeSpan elapsed, DateTimeOffset time) => _inner.Timed?.Tick(elapsed, time);

    public virtual ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) => machine.Query(query);

    public virtual ISnapshotSource CaptureSnapshot() => machine.CaptureSnapshot();

    public virtual void Restore(Stream snapshot) => machine.Restore(snapshot);

    public virtual ILongPoll? BeginPoll(ReadOnlyMemory<byte> query, Action wake) =>
        _inner.Polling?.BeginPoll(query, wake);
}
