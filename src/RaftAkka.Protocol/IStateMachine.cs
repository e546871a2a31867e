namespace RaftAkka.Protocol;

/// <summary>
/// The state machine that a cluster replicates. Every server applies the same commands in the same order to
/// its own instance, so it must be deterministic: the same commands lead to the same results and state, on
/// every server and in every program version of the cluster. It must not use a clock, random numbers or I/O,
/// or the order of a dictionary or set, which differs between servers.
/// Only one thread calls it at a time, but not always the same one.
/// </summary>
/// <remarks>
/// <para>
/// Exceptions: an exception from <see cref="Apply"/> stops the server, because its state may be inconsistent.
/// It also stops all other servers, because they apply the same command. The cluster only continues when its
/// servers run a version that can handle the command. So report invalid input as a result, not as an
/// exception. An exception from <see cref="Query"/> only fails that query, and one from <see
/// cref="CaptureSnapshot"/> or <see cref="ISnapshotSource"/> only that snapshot; the server continues. An
/// exception from <see cref="Restore"/> stops the server.
/// </para>
/// <para>
/// A stack overflow, for example from recursion as deep as a client's input, and running out of memory
/// elsewhere end the process, because no code can catch them. Limit the cost of queries.
/// </para>
/// <para>
/// Duration: while a command, query or capture runs, no other one does, and their clients wait. Elections,
/// heartbeats and the log continue, as long as <c>raft.machine-dispatcher</c> has its default value.
/// </para>
/// </remarks>
public interface IStateMachine
{
    /// <summary>The maximum size of the result of a command or query, in bytes: 2 MiB and 64 KiB.</summary>
    const int ResultBytesMax = (2048 + 64) * 1024;

    /// <summary>Applies a committed command.</summary>
    /// <returns>
    /// The result for the client. The session table keeps it until the client has acknowledged it, so keep it
    /// small. Its bytes must not change afterwards, because other threads read them.
    /// </returns>
    ReadOnlyMemory<byte> Apply(in CommittedCommand command);

    /// <summary>Answers a query from the current state, without changing it.</summary>
    /// <remarks>
    /// An exception of any type only fails this query. The client gets its type and the first 1,000
    /// characters of its text in a <c>QueryFailedException</c>, and does not ask another server. The server
    /// logs it at most once per minute. So the text must not contain anything that a client may not see.
    /// </remarks>
    /// <returns>
    /// The answer. If it is larger than <see cref="ResultBytesMax"/>, the query fails. Its bytes must not change afterwards,
    /// because other threads read them.
    /// </returns>
    ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query);

    /// <summary>
    /// Captures the current state, so that it can be written while commands continue to change it. No command
    /// is applied before this method returns, so it must not copy the state; use persistent data structures,
    /// copy-on-write or sealed generations. It is called between two commands, when the snapshot policy or an
    /// operator requires a snapshot, but never while an earlier capture is still being written.
    /// </summary>
    /// <returns>The captured state, which later commands do not change. The caller disposes it.</returns>
    /// <remarks>
    /// An exception is logged at most once per minute, and reported to an operator who requested the
    /// snapshot. No snapshot is created. The server continues, and tries again after 10 seconds or on
    /// request. A machine without snapshots may throw a <see cref="NotSupportedException"/>. Its log then
    /// keeps growing, and every start reads all of it.
    /// </remarks>
    ISnapshotSource CaptureSnapshot();

    /// <summary>
    /// Replaces the whole state with a snapshot. Called between two commands, or before the first: at most
    /// once at a start, and later each time the server is so far behind that it gets a snapshot instead of
    /// commands. The next command is the one after the snapshot's last. A capture that is still being written
    /// keeps its state. The method runs on its own thread and may take any time: meanwhile the server votes
    /// and stores the leader's entries, but answers no queries.
    /// </summary>
    /// <param name="snapshot">
    /// The output of <see cref="ISnapshotSource.WriteTo"/>, from this server or another one, in this version
    /// of the program or an older one. So start it with a version number, and reject unknown versions. The
    /// stream is read sequentially and ends where the source stopped writing. Its checksums are verified
    /// before each byte is returned, and it is buffered, so that small reads are cheap. <see
    /// cref="Stream.Length"/> and <see cref="Stream.Position"/> are not supported. It is only valid during
    /// the call.
    /// </param>
    /// <exception cref="InvalidDataException">
    /// The snapshot has an unknown version, or does not belong to this machine. Like any other exception it
    /// stops the server, because the state may be inconsistent, and the log no longer contains the entries
    /// for it.
    /// </exception>
    void Restore(Stream snapshot);
}

/// <summary>
/// A state captured by <see cref="IStateMachine.CaptureSnapshot"/>. One thread at a time uses it, in parallel
/// with the thread that applies commands and answers queries.
/// </summary>
public interface ISnapshotSource : IDisposable
{
    /// <summary>
    /// Writes the state. Called at most once, in the background, and may take any time. Equal states must
    /// produce equal bytes on every server (sort unordered data), so that a server can continue with another
    /// sender after receiving a part of a snapshot.
    /// </summary>
    /// <param name="destination">
    /// Accepts any number of bytes, and is written sequentially. It is buffered, so that small writes are
    /// cheap, and never contains the whole snapshot. Disposing or flushing it has no effect. It is only valid
    /// during the call.
    /// </param>
    /// <exception cref="IOException">
    /// <paramref name="destination"/> throws it when the disk fails. Do not catch it. Any other exception
    /// from the source is logged, no snapshot is created, and the server continues.
    /// </exception>
    void WriteTo(Stream destination);
}

/// <summary>A committed command. It is applied once, regardless of the client's retries.</summary>
/// <param name="Index">The index of its log entry. All commands of a client's batch share one entry.</param>
/// <param name="Session">The client's session.</param>
/// <param name="Sequence">The command's number within the session.</param>
/// <param name="Body">The client's bytes. They are only valid during the call, so copy what you keep.</param>
public readonly record struct CommittedCommand(
    LogIndex Index, SessionId Session, SequenceNumber Sequence, ReadOnlyMemory<byte> Body)
{
    /// <summary>
    /// The time at which the leader wrote the command to its log, in UTC, in whole milliseconds. It is in the
    /// log, so it is the same on every server and after a restart. Use it instead of a clock. The leader's
    /// clock decides: the time steps back if that clock is set back, or if the next leader's clock is behind.
    /// The default value, in the year 1, if the command is from a log from before times existed.
    /// </summary>
    public DateTimeOffset Time { get; init; }

    /// <summary>
    /// The highest feature level among the commands of this log entry that the leader knew: see <see cref="IFeatureLevels"/>.
    /// It is the same on every server. 0 if the leader's state machine has no levels.
    /// </summary>
    public byte FeatureLevel { get; init; }

    /// <summary>
    /// Null, except in the notice that an <see cref="ILossAware"/> machine gets: there it is the leader's
    /// time in microseconds since 1970. It is in the log, so it is the same on every server.
    /// </summary>
    public long? LossTime { get; init; }

    /// <summary>Whether the body is a <c>LeaderCommand</c>, which has no session. No client can send one.</summary>
    internal bool IsFromLeader { get; init; }

    /// <summary>Whether release aed9852 logged the command, so that its limits decide the effect.</summary>
    internal bool IsFromFirstRelease { get; init; }
}
