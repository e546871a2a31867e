using RaftAkka.Persistence.Storage;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Cluster.Tests.Together;

/// <summary>The journal's machine, for a simulation that only changes how commands are applied.</summary>
internal abstract class WrappedJournal : IDiskStateMachine, ILongPolling
{
    protected JournalMachine Machine { get; } = new() { Feed = new ReplicaFeed() };

    protected IStateWriter State { get; private set; } = null!;

    public IStorageEngine CreateEngine(string directory) => Machine.CreateEngine(directory);

    public void Open(IStateWriter state) => Machine.Open(State = state);

    public void EndBatch(EntryId last) => Machine.EndBatch(last);

    public bool NeedsView(ReadOnlySpan<byte> query) => Machine.NeedsView(query);

    public virtual ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query, IStateReader view) =>
        Machine.Query(query, view);

    public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) => Machine.Query(query);

    public ILongPoll? BeginPoll(ReadOnlyMemory<byte> query, Action wake) => Machine.BeginPoll(query, wake);

    public abstract ReadOnlyMemory<byte> Apply(in CommittedCommand command);
}
