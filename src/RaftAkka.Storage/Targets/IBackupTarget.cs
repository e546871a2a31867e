namespace RaftAkka.Targets;

/// <summary>
/// Where backups are kept: a store of named objects that appear whole or not at all. A name consists of
/// parts that <c>/</c> separates; see <see cref="ObjectNames"/>.
/// </summary>
/// <remarks>
/// Like a disk, a target blocks its caller, so an actor that uses one needs a thread of its own. Several
/// threads may use it at once. Every method, and every stream and upload that it returns, throws a
/// <see cref="BackupTargetException"/> if the target fails, and an <see cref="OperationCanceledException"/>
/// after the token was cancelled.
/// </remarks>
internal interface IBackupTarget : IDisposable
{
    /// <summary>The path or address, for messages. It contains no secret.</summary>
    string Location { get; }

    /// <summary>
    /// Lists the objects below a folder at any depth, with their full names, in ordinal order. A folder
    /// without objects yields an empty list, not an error.
    /// </summary>
    /// <param name="folder">A name followed by <c>/</c>, or an empty text for all objects.</param>
    /// <param name="cancellation">Ends the call.</param>
    IReadOnlyList<TargetObject> List(string folder, CancellationToken cancellation);

    /// <summary>Opens an object, to read it once from its start.</summary>
    Stream Open(string name, CancellationToken cancellation);

    /// <summary>
    /// Begins an object of any size. When it is committed, it replaces one of the same name.
    /// </summary>
    IUpload Begin(string name, CancellationToken cancellation);

    /// <summary>
    /// Begins a full backup. <c>storedBytes</c> is the compressed size of its state on disk.
    /// </summary>
    IUpload BeginLarge(string name, long storedBytes, CancellationToken cancellation) =>
        Begin(name, cancellation);

    /// <summary>Deletes an object if it exists.</summary>
    void Delete(string name, CancellationToken cancellation);

    /// <summary>Frees the space of the uploads below a folder whose process has died.</summary>
    void DeleteAbandoned(string folder, CancellationToken cancellation);
}

/// <summary>
/// An object that is being written. Disposing it before the commit discards it, and never throws.
/// </summary>
internal interface IUpload : IDisposable
{
    /// <summary>Adds the next bytes.</summary>
    void Write(ReadOnlySpan<byte> bytes);

    /// <summary>
    /// Makes the object durable and visible. After a failure, it is either whole or absent.
    /// </summary>
    void Commit();
}

/// <summary>An entry of a listing.</summary>
internal readonly record struct TargetObject(string Name);

/// <summary>An operation on a backup target failed.</summary>
/// <param name="message">The operation, the object and the reason, in sentences and without secrets.</param>
/// <param name="inner">The cause, if its text contains no secret.</param>
internal sealed class BackupTargetException(string message, Exception? inner = null)
    : IOException(message, inner)
{
    /// <summary>Whether the target answered that the object does not exist.</summary>
    public bool IsNotFound { get; init; }
}
