using Akka.Actor;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Entries;
using RaftAkka.Protocol.Membership;
using RaftAkka.Protocol.Sessions;
using RaftAkka.Snapshots;

namespace RaftAkka.Machine;

/// <summary>
/// The server sends the machine committed entries, in order and without gaps. Answered with <see cref="Applied"/>.
/// </summary>
/// <param name="Entries">The entries.</param>
/// <param name="Waiters">
/// The clients' sessions that wait for one of the entries, in the same order. Only a leader has any.
/// </param>
internal sealed record ApplyEntries(LogSlice Entries, IReadOnlyList<Waiter> Waiters)
    : INoSerializationVerificationNeeded
{
    /// <summary>The feature level that all members are known to have.</summary>
    public byte SharedLevel { get; init; }

    /// <summary>
    /// Whether this server's own disk has synced the entries. Faster servers may have committed them first.
    /// </summary>
    public bool AreDurableHere { get; init; }
}

/// <summary>A client's session that waits for an entry to be applied.</summary>
internal readonly record struct Waiter(LogIndex Index, IActorRef From, long Batch);

/// <summary>The machine has applied everything up to an index.</summary>
/// <param name="Through">The index.</param>
/// <param name="Sessions">The state of the sessions at this index.</param>
/// <param name="WantsSnapshot">Whether a machine on disk would gain from a checkpoint now.</param>
internal sealed record Applied(LogIndex Through, SessionsNow Sessions = default, bool WantsSnapshot = false)
{
    /// <summary>Whether these entries have turned <see cref="IGuardedMachine.RequiresLogin"/> on.</summary>
    public bool TurnsLoginOn { get; init; }
}

/// <summary>
/// The machine does not know a committed command, and applies nothing more: see <see cref="UnknownCommandException"/>.
/// </summary>
/// <param name="Reason">What is unknown, and what to do.</param>
internal sealed record MachineSuspended(string Reason);

/// <summary>The machine cannot serve these clients. The server refuses their requests.</summary>
/// <param name="Commands">The clients' sessions that wait for an entry to be applied.</param>
/// <param name="Queries">The queries.</param>
internal sealed record ClientsNotServed(IReadOnlyList<Waiter> Commands, IReadOnlyList<QueuedRead> Queries)
    : INoSerializationVerificationNeeded;

/// <summary>The state of the sessions after the applied entries.</summary>
/// <param name="Count">The number of sessions.</param>
/// <param name="Time">The cluster time.</param>
/// <param name="NextTick">How long after that time the state machine needs a tick; null if it needs none.</param>
internal readonly record struct SessionsNow(int Count, TimeSpan Time, TimeSpan? NextTick = null);

/// <summary>A proposal's entry is committed and applied.</summary>
/// <param name="Batch">The proposal's number.</param>
/// <param name="Index">The entry's index, which is also the id of a session that it registered.</param>
/// <param name="Results">The results of the entry's commands, in order.</param>
internal sealed record ProposalApplied(long Batch, LogIndex Index, IReadOnlyList<CommandResult> Results)
    : INoSerializationVerificationNeeded;

/// <summary>
/// The server asks the machine to answer queries, after it has sent all entries that they must reflect.
/// </summary>
/// <param name="At">The index that the answers must reflect; 0 for any.</param>
/// <param name="Reads">The queries, with their senders.</param>
/// <param name="Quota">The quota charged for the queries' bytes until they are answered.</param>
internal sealed record AnswerQueries(LogIndex At, IReadOnlyList<QueuedRead> Reads, ReadQuota Quota)
    : INoSerializationVerificationNeeded;

/// <summary>A batch of waiting queries, with its sender.</summary>
internal readonly record struct QueuedRead(IActorRef From, long Batch, ReadOnlyMemory<byte> Payload)
{
    /// <summary>
    /// The quota charged for a long poll until it is answered (<see cref="BytesOfPoll"/>); null for other
    /// queries.
    /// </summary>
    public ReadQuota? Polls { get; init; }

    /// <summary>Gets the answer in place of <see cref="From"/>; null if the read needs no more confirmation.</summary>
    public HeldAnswer? Held { get; init; }

    /// <summary>The servers that must confirm the answer to the client; null if the server confirms it.</summary>
    public ReadQuorum? Quorum { get; init; }

    /// <summary>The memory that a waiting poll takes, in bytes: its payload, and about half a KiB of objects.</summary>
    public static int BytesOfPoll(int payload) => payload + 512;
}

/// <summary>The answer to a batch of queries.</summary>
/// <param name="Batch">The session's number for the batch.</param>
/// <param name="Results">
/// The results, in the order of the queries. If not all fit into one answer, only the first ones, but at
/// least one.
/// </param>
/// <param name="Bytes">The size of the results.</param>
/// <param name="Quota">The quota charged for the answer until it is serialized; null for none.</param>
/// <param name="Quorum">As <see cref="QueuedRead.Quorum"/>.</param>
internal sealed record QueriesAnswered(
    long Batch, IReadOnlyList<CommandResult> Results, int Bytes = 0, AnswerQuota? Quota = null,
    ReadQuorum? Quorum = null)
    : INoSerializationVerificationNeeded;

/// <summary>
/// The node tells the machine whether its server knows a leader. Without a leader, the state gets no updates.
/// </summary>
internal sealed record LeaderKnown(bool IsKnown);

/// <summary>The server has fallen behind, so the machine answers its polls now.</summary>
internal sealed record EndPolls;

/// <summary>The machine may answer queries again: see <see cref="AnswerQuota.IsExhausted"/>.</summary>
internal sealed class AnswersSent
{
    public static readonly AnswersSent Instance = new();
}

/// <summary>
/// A <c>ClientSession</c> reports an event of its session. Not answered, and lost if this server does not lead or
/// stops leading. The leader asks its machine whether the session exists, because any client can send any id.
/// </summary>
internal abstract record SessionEvent(SessionId Session) : INoSerializationVerificationNeeded;

/// <summary>
/// The client of a session is alive and keeps using it. This event is also lost if the server stops leading
/// before its next clock tick; the client repeats it every few seconds.
/// </summary>
internal sealed record SessionAlive(SessionId Session) : SessionEvent(Session);

/// <summary>The client of a session has disconnected.</summary>
internal sealed record SessionLeft(SessionId Session) : SessionEvent(Session);

/// <summary>The machine confirms that the session in a <see cref="SessionEvent"/> exists.</summary>
internal sealed record SessionConfirmed(SessionEvent Event) : INoSerializationVerificationNeeded;

/// <summary>
/// The server asks the machine for a snapshot of the applied state. Answered with <see
/// cref="SnapshotWritten"/> when the snapshot is durable, otherwise with <see cref="SnapshotNotWritten"/>.
/// Only one at a time.
/// </summary>
internal sealed record CaptureSnapshot
{
    public static readonly CaptureSnapshot Instance = new();
}

/// <summary>
/// The server asks the machine to restore a snapshot from disk. Answered with <see cref="SnapshotRestored"/>.
/// The next entries to apply are those after the snapshot. A failure stops the node.
/// </summary>
internal sealed record RestoreSnapshot(StoredSnapshot Snapshot) : INoSerializationVerificationNeeded;

/// <summary>The machine has the snapshot's state.</summary>
internal sealed record SnapshotRestored(LogIndex Through, SessionsNow Sessions = default);

/// <summary>
/// The machine asks a <see cref="SnapshotRestorer"/> to load a snapshot. Answered with <see
/// cref="RestoreEnded"/>.
/// </summary>
internal sealed record LoadSnapshot(StoredSnapshot Snapshot) : INoSerializationVerificationNeeded;

/// <summary>The machine has the snapshot's state; or restoring failed, and its state may be incomplete.</summary>
/// <param name="Restored">The snapshot's head and sessions; null after a failure.</param>
/// <param name="Failure">The cause of a failure.</param>
internal sealed record RestoreEnded((SnapshotHead Head, SessionTable Sessions)? Restored, Exception? Failure)
    : INoSerializationVerificationNeeded;

/// <summary>
/// A starting server waits for its state machine. Answered with <see cref="MachineCreated"/>.
/// </summary>
internal sealed record AskMachineCreated;

/// <summary>The state machine's constructor has returned.</summary>
internal sealed record MachineCreated;
