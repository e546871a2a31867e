namespace RaftAkka.Log;

/// <summary>
/// A directory of files, and the only way in which the log and snapshots access the disk. Written bytes are
/// durable only after <see cref="IDiskFile.Sync"/>, and created, renamed or deleted names only after <see
/// cref="SyncDirectory"/>. Every method throws a <see cref="DiskException"/> if the disk fails. Several threads may use a
/// disk at the same time, each for its own files.
/// </summary>
internal interface IDisk : IDisposable
{
    /// <summary>The directory's path, for messages.</summary>
    string Location { get; }

    /// <summary>
    /// A problem of this directory that the operator should know about; null if there is none. It may change
    /// after the directory was opened, for example when the directory is moved.
    /// </summary>
    string? Problem => null;

    /// <summary>
    /// Whether <see cref="Location"/> is proven not to lead here. That is then the <see cref="Problem"/>.
    /// </summary>
    bool HasLeftItsPath => false;

    /// <summary>The names of all files, without directories, in ordinal order.</summary>
    IReadOnlyList<string> List();

    /// <summary>Opens an existing file for reading and writing.</summary>
    IDiskFile Open(string name);

    /// <summary>Creates an empty file, or truncates an existing one.</summary>
    IDiskFile Create(string name);

    /// <summary>Renames a file, and replaces a file that already has the new name.</summary>
    void Rename(string from, string to);

    /// <summary>Renames a file, unless another file already has the new name.</summary>
    /// <returns>Whether the file was renamed.</returns>
    bool TryRenameNew(string from, string to)
    {
        if (List().Contains(to)) return false;
        Rename(from, to);
        return true;
    }

    /// <summary>Deletes a file if it exists.</summary>
    void Delete(string name);

    /// <summary>
    /// Deletes a file whose space is not needed at once. The name disappears immediately; the space is freed
    /// in steps after the next <see cref="SyncDirectory"/>.
    /// </summary>
    void DeleteInBackground(string name) => Delete(name);

    /// <summary>
    /// Deletes the files with a prefix that no process is writing, because their process was killed.
    /// </summary>
    void DeleteAbandoned(string prefix)
    {
    }

    /// <summary>Syncs two files, in the time of one if the disk can do that.</summary>
    void SyncTogether(IDiskFile one, IDiskFile other)
    {
        one.Sync();
        other.Sync();
    }

    /// <summary>Makes created, renamed and deleted names durable.</summary>
    void SyncDirectory();
}

/// <summary>An open file of an <see cref="IDisk"/>.</summary>
internal interface IDiskFile : IDisposable
{
    /// <summary>The file's length in bytes.</summary>
    long Length { get; }

    /// <summary>Whether any directory still contains the file.</summary>
    bool HasName => true;

    /// <summary>
    /// Extends the file to <paramref name="length"/> bytes and reserves the space. New bytes are zero.
    /// </summary>
    void Allocate(long length);

    /// <summary>Reads up to the buffer's length.</summary>
    /// <returns>
    /// The number of bytes read, which is less than the buffer's length only at the end of the file.
    /// </returns>
    int Read(long offset, Span<byte> buffer);

    /// <summary>Makes the next reads of the first bytes, or of all, come from the disk, where possible.</summary>
    void Evict(long length = 0)
    {
    }

    /// <summary>Writes all bytes, and extends the file if needed.</summary>
    void Write(long offset, ReadOnlySpan<byte> bytes);

    /// <summary>Makes all written bytes and the file's length durable.</summary>
    void Sync();
}

/// <summary>A disk operation failed.</summary>
/// <param name="message">The operation, the file and the reason, without a full stop.</param>
/// <param name="failure">What the error means for the server.</param>
/// <param name="inner">The cause.</param>
internal sealed class DiskException(string message, DiskFailure failure, Exception? inner = null)
    : IOException(message, inner)
{
    /// <summary>What the error means for the server.</summary>
    public DiskFailure Failure { get; } = failure;

    /// <summary>What the operator can do, in complete sentences.</summary>
    public string Advice { get; init; } = inner is DiskException cause ? cause.Advice : "Check the disk and the kernel's log.";

    /// <summary>Whether no data was lost, and the operation may succeed later.</summary>
    public bool IsTemporary => Failure is DiskFailure.NoSpace or DiskFailure.OutOfResources;
}

/// <summary>What a <see cref="DiskException"/> means for the server.</summary>
internal enum DiskFailure
{
    /// <summary>
    /// The disk is broken, or a sync failed. Final, because after a failed fsync the kernel has dropped the
    /// unwritten pages.
    /// </summary>
    Broken,

    /// <summary>
    /// There is no space, at least for this file. Nothing became durable, and the operation may succeed
    /// later.
    /// </summary>
    NoSpace,

    /// <summary>Another process has locked the directory.</summary>
    Locked,

    /// <summary>
    /// The process or the system has no free file descriptor or memory, or another program holds the file on Windows.
    /// The operation may succeed later.
    /// </summary>
    OutOfResources,

    /// <summary>The file or directory does not exist.</summary>
    NotFound,

    /// <summary>
    /// The system forbids the operation: permissions, a read-only file system, or something other than a file
    /// at the path. The disk is fine, and the operator has to change something.
    /// </summary>
    Refused,
}
