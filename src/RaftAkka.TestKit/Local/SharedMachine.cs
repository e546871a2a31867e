using RaftAkka.Machine;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.TestKit.Local;

/// <summary>A server's state machine, which a test may read between two commands.</summary>
internal sealed class SharedMachine<TMachine>(TMachine machine)
    : IDiskStateMachine, IMachineWrapper, ILongPolling, ITimedMachine, IReadViews, IStateDigest
    where TMachine : class, IStateMachine
{
    private readonly Lock _lock = new();

    public IStateMachine Inner => machine;

    public TimeSpan? NextTick => Read(static inner => (inner as ITimedMachine)?.NextTick);

    public string? DigestFormat => Read(static inner => ((IStateDigest)inner).DigestFormat);

    public ISnapshotSource CaptureDigest() => Read(static inner => ((IStateDigest)inner).CaptureDigest());

    public bool NeedsSweep => Read(static inner => ((IReadViews)inner).NeedsSweep);

    public T Read<T>(Func<TMachine, T> read)
    {
        lock (_lock) return read(machine);
    }

    public ReadOnlyMemory<byte> Apply(in CommittedCommand command)
    {
        lock (_lock) return machine.Apply(command);
    }

    public void Tick(TimeSpan elapsed, DateTimeOffset time)
    {
        lock (_lock) (machine as ITimedMachine)?.Tick(elapsed, time);
    }

    public void Sweep(TimeSpan elapsed)
    {
        lock (_lock) ((IReadViews)machine).Sweep(elapsed);
    }

    public RequestCost CostOf(ReadOnlySpan<byte> request)
    {
        lock (_lock) return ((IReadViews)machine).CostOf(request);
    }

    public Func<ReadOnlyMemory<byte>> Capture(ReadOnlyMemory<byte> query)
    {
        lock (_lock) return ((IReadViews)machine).Capture(query);
    }

    public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query)
    {
        lock (_lock) return machine.Query(query);
    }

    public ISnapshotSource CaptureSnapshot()
    {
        lock (_lock) return machine.CaptureSnapshot();
    }

    public void Restore(Stream snapshot)
    {
        lock (_lock) machine.Restore(snapshot);
    }

    public ILongPoll? BeginPoll(ReadOnlyMemory<byte> query, Action wake)
    {
        lock (_lock) return (machine as ILongPolling)?.BeginPoll(query, wake) is { } poll ? new SharedPoll(_lock, poll) : null;
    }

    public IStorageEngine CreateEngine(string directory) => ((IDiskStateMachine)machine).CreateEngine(directory);

    public void Open(IStateWriter state)
    {
        lock (_lock) ((IDiskStateMachine)machine).Open(state);
    }

    public void EndBatch(EntryId last)
    {
        lock (_lock) ((IDiskStateMachine)machine).EndBatch(last);
    }

    public bool NeedsView(ReadOnlySpan<byte> query)
    {
        lock (_lock) return ((IDiskStateMachine)machine).NeedsView(query);
    }

    public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query, IStateReader view) =>
        ((IDiskStateMachine)machine).Query(query, view);

    private sealed class SharedPoll(Lock gate, ILongPoll poll) : ILongPoll
    {
        public bool TryAnswer(out ReadOnlyMemory<byte> answer)
        {
            lock (gate) return poll.TryAnswer(out answer);
        }

        public ReadOnlyMemory<byte> Answer()
        {
            lock (gate) return poll.Answer();
        }

        public void Dispose()
        {
            lock (gate) poll.Dispose();
        }
    }
}
