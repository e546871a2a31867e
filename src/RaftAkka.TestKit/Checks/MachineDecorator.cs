using RaftAkka.Machine;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Engines;
using RaftAkka.Snapshots;
using RaftAkka.TestKit.Disks;

namespace RaftAkka.TestKit.Checks;

/// <summary>Forwards the calls that a derived class may intercept to a state machine.</summary>
internal abstract class MachineDecorator(IStateMachine machine)
    : IDiskStateMachine, IMachineWrapper, ILongPolling, ITimedMachine
{
    private readonly MachineFeatures _inner = new(machine);
    private IStateWriter? _state;

    public TimeSpan? NextTick => _inner.Timed?.NextTick;

    public IStateMachine Inner => machine;

    /// <summary>Whether the innermost machine uses ticks.</summary>
    protected bool IsTimed => _inner.Timed is not null;

    public virtual ReadOnlyMemory<byte> Apply(in CommittedCommand command) => machine.Apply(command);

    public virtual void Tick(TimeSpan elapsed, DateTimeOffset time) => _inner.Timed?.Tick(elapsed, time);

    public virtual ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) =>
        _state is not null && NeedsView(query.Span) ? Query(query, _state) : machine.Query(query);

    public virtual ISnapshotSource CaptureSnapshot() =>
        _inner.Disk is null ? machine.CaptureSnapshot() : new AllPairs(_state ?? new SimulatedState());

    public virtual void Restore(Stream snapshot) => machine.Restore(snapshot);

    public virtual ILongPoll? BeginPoll(ReadOnlyMemory<byte> query, Action wake) =>
        _inner.Polling?.BeginPoll(query, wake);

    public IStorageEngine CreateEngine(string directory) => _inner.Disk!.CreateEngine(directory);

    public virtual void Open(IStateWriter state) => _inner.Disk!.Open(_state = state);

    public virtual void EndBatch(EntryId last) => _inner.Disk!.EndBatch(last);

    public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query, IStateReader view) => _inner.Disk!.Query(query, view);

    public bool NeedsView(ReadOnlySpan<byte> query) => _inner.Disk!.NeedsView(query);

    // Only checks capture a machine on disk, and they write it at once.
    private sealed class AllPairs(IStateReader state) : ISnapshotSource
    {
        public void WriteTo(Stream destination) => StatePairs.WriteAll(state, destination);

        public void Dispose()
        {
        }
    }
}
