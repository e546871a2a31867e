namespace RaftAkka.Protocol;

/// <summary>
/// An <see cref="IStateMachine"/> that describes its state canonically: equal states give equal bytes.
/// Servers compare a hash of these bytes at the same log index. A server that a majority outvotes stops
/// answering until it is repaired. Without this interface, servers compare the bytes of their snapshots, and
/// only report a difference.
/// </summary>
public interface IStateDigest
{
    /// <summary>
    /// Names the format of <see cref="CaptureDigest"/>, such as <c>orders/2</c>. Only servers with the same
    /// format are compared, so change it whenever a new version writes other bytes for the same state. Null
    /// if the machine has no canonical format; it then counts as a machine without this interface.
    /// </summary>
    string? DigestFormat { get; }

    /// <summary>
    /// Captures the state for a comparison, between two commands. Like <see
    /// cref="IStateMachine.CaptureSnapshot"/> it should return at once. It may be called while a snapshot is
    /// being written, but never while its own last capture is. An exception only fails this comparison.
    /// </summary>
    /// <returns>
    /// A source that the server hashes in the background, and then disposes. It writes the whole state in a
    /// fixed order, or just a hash of it, such as one that the commands keep up to date. The bytes must not
    /// depend on the process, or on whether the state was restored from a snapshot.
    /// </returns>
    ISnapshotSource CaptureDigest();
}
