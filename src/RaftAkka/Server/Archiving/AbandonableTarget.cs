using RaftAkka.Log;
using RaftAkka.Peers;
using RaftAkka.Targets;

namespace RaftAkka.Server.Archiving;

/// <summary>
/// Runs each call of a target on a thread of its own, which the caller leaves behind when its token is
/// cancelled. Nothing interrupts a system call on a hung network mount, and a server that waited for it could
/// neither stop nor heal.
/// </summary>
internal sealed class AbandonableTarget(IBackupTarget target) : IBackupTarget
{
    public string Location => target.Location;

    /// <summary>Opens the target of a setting. Calls to an address end with their token anyway.</summary>
    public static IBackupTarget At(string location, BackupFolderNote seen) =>
        BackupTargets.IsAddress(location)
            ? BackupTargets.At(location)
            : new AbandonableTarget(new FolderTarget(location) { HadBackups = seen.Names });

    public IReadOnlyList<TargetObject> List(string folder, CancellationToken cancellation) =>
        Run(() => target.List(folder, cancellation), cancellation);

    public Stream Open(string name, CancellationToken cancellation) =>
        new Content(Run(() => target.Open(name, cancellation), cancellation), cancellation);

    public IUpload Begin(string name, CancellationToken cancellation) =>
        new Upload(Run(() => target.Begin(name, cancellation), cancellation), cancellation);

    public void Delete(string name, CancellationToken cancellation) =>
        Run(() => target.Delete(name, cancellation), cancellation);

    public void DeleteAbandoned(string folder, CancellationToken cancellation) =>
        Run(() => target.DeleteAbandoned(folder, cancellation), cancellation);

    public void Dispose() => target.Dispose();

    private static T Run<T>(Func<T> call, CancellationToken cancellation)
    {
        var result = default(T);
        Run(() => { result = call(); }, cancellation);
        return result!;
    }

    private static void Run(Action call, CancellationToken cancellation)
    {
        var task = new Task(call);
        new Thread(task.RunSynchronously) { Name = "raft.backup", IsBackground = true }.UnsafeStart();
        task.WaitAsync(cancellation).GetAwaiter().GetResult();
    }

    private static void Close(IDisposable resource, CancellationToken cancellation)
    {
        try
        {
            Run(resource.Dispose, cancellation);
        }
        catch (Exception e) when (e is OperationCanceledException or OutOfMemoryException)
        {
            // The thread finishes alone, or could not start. A later leader deletes what an upload leaves.
        }
    }

    // Both copy the bytes, because an abandoned call may outlive its caller's buffer.
    private sealed class Content(Stream content, CancellationToken cancellation) : ReadOnlyStream
    {
        private byte[] _bytes = [];

        public override int Read(Span<byte> buffer)
        {
            var length = buffer.Length;
            if (_bytes.Length < length) _bytes = new byte[length];
            var count = Run(() => content.Read(_bytes, 0, length), cancellation);
            _bytes.AsSpan(0, count).CopyTo(buffer);
            return count;
        }

        protected override void Dispose(bool disposing)
        {
            if (disposing) AbandonableTarget.Close(content, cancellation);
            base.Dispose(disposing);
        }
    }

    private sealed class Upload(IUpload upload, CancellationToken cancellation) : IUpload
    {
        private byte[] _bytes = [];

        public void Write(ReadOnlySpan<byte> bytes)
        {
            var length = bytes.Length;
            if (_bytes.Length < length) _bytes = new byte[length];
            bytes.CopyTo(_bytes);
            Run(() => upload.Write(_bytes.AsSpan(0, length)), cancellation);
        }

        public void Commit() => Run(upload.Commit, cancellation);

        public void Dispose() => Close(upload, cancellation);
    }
}
