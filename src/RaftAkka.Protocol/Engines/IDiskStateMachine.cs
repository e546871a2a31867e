namespace RaftAkka.Protocol.Engines;

/// <summary>
/// A state machine whose state is sorted keys and values on disk, so it can be larger than memory. The server
/// keeps the state in an <see cref="IStorageEngine"/>, and takes care of checkpoints, transfers, backups and
/// digests. Commands apply exactly once, also across a power cut: a start opens the checkpoint that belongs
/// to the server's sessions, and applies the log from there.
/// </summary>
/// <remarks>
/// The rules of <see cref="IStateMachine"/> hold, and the only I/O is through the state. Fields of the
/// machine may only cache what the state contains. A <see cref="StorageException"/> stops this server alone,
/// even if the machine catches it. Servers compare all keys and values, unless the machine is an
/// <see cref="IStateDigest"/>, so every version of a program must write the same ones.
/// </remarks>
public interface IDiskStateMachine : IStateMachine
{
    /// <summary>The maximum size of a key, in bytes: 64 KiB.</summary>
    const int KeyBytesMax = 64 * 1024;

    /// <summary>The maximum size of a value, in bytes: 16 MiB.</summary>
    const int ValueBytesMax = 16 * 1024 * 1024;

    /// <summary>Creates the engine, once. The simulator uses its own engine instead.</summary>
    /// <param name="directory">A directory for the engine alone. It may not exist yet.</param>
    IStorageEngine CreateEngine(string directory);

    /// <summary>
    /// Gives the machine its state: before the first command or query, and again whenever a snapshot from
    /// another server replaces it. Forget whatever is cached from an earlier state.
    /// </summary>
    /// <param name="state">The state, for the thread that applies commands.</param>
    void Open(IStateWriter state);

    /// <summary>
    /// Called after a run of log entries, with or without commands. Write here what the commands have only
    /// changed in memory, because views, checkpoints and digests see the state alone. Each server ends its
    /// runs at other entries, so the state must not depend on where they end. Also called right after
    /// <see cref="Open"/>, with the last entry in that state.
    /// </summary>
    /// <param name="last">The last applied entry.</param>
    void EndBatch(EntryId last)
    {
    }

    /// <summary>
    /// Answers a query from a view, on another thread and beside later commands, so a read from disk delays
    /// no write. Use nothing but the arguments. Limits and exceptions are those of
    /// <see cref="IStateMachine.Query"/>.
    /// </summary>
    /// <param name="query">The client's bytes.</param>
    /// <param name="view">The state at one entry. It is only valid during the call.</param>
    ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query, IStateReader view);

    /// <summary>
    /// Whether a query gets a view, as by default. Otherwise <see cref="IStateMachine.Query"/> answers it
    /// between two commands, which is faster for what the machine has in memory.
    /// </summary>
    /// <param name="query">The client's bytes, which may be invalid.</param>
    bool NeedsView(ReadOnlySpan<byte> query) => true;

    /// <inheritdoc/>
    ReadOnlyMemory<byte> IStateMachine.Query(ReadOnlyMemory<byte> query) =>
        throw new NotSupportedException("this state machine answers queries only from views");

    /// <inheritdoc/>
    ISnapshotSource IStateMachine.CaptureSnapshot() =>
        throw new NotSupportedException("the server captures the state of a machine on disk by itself");

    /// <inheritdoc/>
    void IStateMachine.Restore(Stream snapshot) =>
        throw new NotSupportedException("the server restores the state of a machine on disk by itself");
}
