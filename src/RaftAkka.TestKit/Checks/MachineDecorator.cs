using RaftAkka.Protocol;

namespace RaftAkka.TestKit.Checks;

/// <summary>Forwards every call to a state machine, also the calls of its optional interfaces.</summary>
internal abstract class MachineDecorator(IStateMachine machine)
    : IStateMachine, ICommandValidator, IFeatureLevels, ILongPolling, ITimedMachine
{
    public TimeSpan? NextTick => (machine as ITimedMachine)?.NextTick;

    /// <summary>Whether the innermost machine uses ticks.</summary>
    protected bool IsTimed => machine is MachineDecorator inner ? inner.IsTimed : machine is ITimedMachine;

    protected IStateMachine Inner => machine;

    public virtual ReadOnlyMemory<byte> Apply(in CommittedCommand command) => machine.Apply(command);

    public virtual void Tick(TimeSpan elapsed, DateTimeOffset time) => (machine as ITimedMachine)?.Tick(elapsed, time);

    public virtual ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) => machine.Query(query);

    public virtual ISnapshotSource CaptureSnapshot() => machine.CaptureSnapshot();

    public virtual void Restore(Stream snapshot) => machine.Restore(snapshot);

    public string? Validate(ReadOnlySpan<byte> command) => (machine as ICommandValidator)?.Validate(command);

    public byte FeatureLevelOf(ReadOnlySpan<byte> command) => (machine as IFeatureLevels)?.FeatureLevelOf(command) ?? 0;

    public virtual ILongPoll? BeginPoll(ReadOnlyMemory<byte> query, Action wake) => (machine as ILongPolling)?.BeginPoll(query, wake);

    /// <summary>Whether the innermost machine validates commands.</summary>
    public static bool Validates(IStateMachine outer) =>
        outer is MachineDecorator decorator ? Validates(decorator.Inner) : outer is ICommandValidator;
}
