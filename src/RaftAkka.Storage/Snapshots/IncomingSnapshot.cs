using System.Buffers.Binary;
using RaftAkka.Log;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;

namespace RaftAkka.Snapshots;

/// <summary>A snapshot that is being received. <see cref="IncomingSnapshot"/> describes the members.</summary>
internal interface IIncomingSnapshot : IDisposable
{
    StoredSnapshot Announced { get; }

    long NextOffset { get; }

    bool IsComplete { get; }

    void Write(long offset, ReadOnlySpan<byte> bytes);

    StoredSnapshot Finish(Configuration? known);
}

/// <summary>
/// Stores the bytes of a snapshot that another server sends, in order. <see cref="Finish"/> verifies all of
/// them, and only then is the snapshot used. If the object is disposed earlier, the bytes remain, and the
/// next attempt with the same snapshot resumes there.
/// </summary>
internal sealed class IncomingSnapshot : IIncomingSnapshot
{
    private const long SyncEveryBytes = 8 * 1024 * 1024;   // For the same reason as in SnapshotFileWriter.
    private const int CopyBytes = 1024 * 1024;

    private readonly IDisk _disk;
    private readonly LogIdentity _identity;
    private readonly string _name;
    private readonly SnapshotFileErrors _errors;
    private readonly FinishedSnapshots _finished;
    private readonly IDiskFile _file;
    private long _synced;

    public IncomingSnapshot(
        IDisk disk, LogIdentity identity, StoredSnapshot announced, string name, bool isThere,
        SnapshotFileErrors errors, FinishedSnapshots finished)
    {
        (_disk, _identity, Announced, _name, _errors) = (disk, identity, announced, name, errors);
        _finished = finished;
        _file = isThere ? disk.Open(name) : disk.Create(name);
        Reserve();
        if (isThere) Resume();
    }

    /// <summary>The snapshot that the sender has announced.</summary>
    public StoredSnapshot Announced { get; }

    /// <summary>The number of stored bytes, and so the offset of the next ones.</summary>
    public long NextOffset { get; private set; }

    /// <summary>Whether all bytes are stored. Then call <see cref="Finish"/>.</summary>
    public bool IsComplete => NextOffset == Announced.Bytes;

    /// <summary>Stores the next bytes. They are durable only after <see cref="Finish"/>.</summary>
    /// <param name="offset">The offset of the bytes, which must be <see cref="NextOffset"/>.</param>
    /// <param name="bytes">Bytes of the file, within its announced length.</param>
    /// <exception cref="ArgumentException">
    /// The offset is not the next one, or the bytes exceed the announced length.
    /// </exception>
    public void Write(long offset, ReadOnlySpan<byte> bytes)
    {
        if (offset != NextOffset || bytes.Length > Announced.Bytes - offset)
            throw new ArgumentException(
                $"{bytes.Length} bytes at {offset} do not fit the {Announced}, whose next offset is {NextOffset}");

        _file.Write(offset, bytes);
        NextOffset += bytes.Length;
        if (NextOffset - _synced < SyncEveryBytes) return;

        _file.Sync();
        _synced = NextOffset;
    }

    /// <summary>
    /// Verifies all bytes, makes them durable, and gives the file its final name. A damaged file is deleted,
    /// so that the next attempt starts over.
    /// </summary>
    /// <param name="known">A configuration that the receiver knows to be committed; null if it knows none.</param>
    /// <returns>The snapshot, with its configuration; the earlier one if its entry already has one.</returns>
    /// <exception cref="DamagedSnapshotException">The file is damaged, or is not the announced snapshot.</exception>
    /// <exception cref="UnusableLogException">
    /// The file is valid, but belongs to another cluster, group or format, or its members cannot be those of
    /// this cluster.
    /// </exception>
    public StoredSnapshot Finish(Configuration? known = null)
    {
        Invariant.Holds(IsComplete, "a snapshot is finished after all of it was received");
        var snapshot = VerifyOrDelete(known);
        _file.Sync();
        _file.Dispose();
        if (_finished.NameReceived(_disk, _name, snapshot) is { } earlier) return DiscardFor(earlier);

        _disk.SyncDirectory();
        return snapshot;
    }

    /// <summary>Deletes the received bytes if their entry already has a snapshot.</summary>
    /// <returns>That snapshot; null if there is none.</returns>
    public StoredSnapshot? DiscardIfDuplicate() =>
        _finished.Find(_disk, Announced.Last) is { } earlier ? DiscardFor(earlier) : null;

    /// <inheritdoc/>
    public void Dispose() => _file.Dispose();

    /// <summary>Verifies a complete snapshot by reading all of it.</summary>
    /// <exception cref="DamagedSnapshotException">The file is damaged.</exception>
    /// <exception cref="UnusableLogException">The file belongs to another cluster, group or format.</exception>
    public static StoredSnapshot Verify(IDiskFile file, LogIdentity identity, SnapshotFileErrors errors)
    {
        var blocks = new SnapshotFileBlocks(file, identity, errors);
        UInt128? start = null;
        while (blocks.ReadNext())   // Reading a block verifies it.
            if (blocks is { Section: SnapshotSection.Machine, Content.Length: >= 16 })
                start ??= BinaryPrimitives.ReadUInt128LittleEndian(blocks.Content.Span);

        return new StoredSnapshot(blocks.Header.Head, file.Length, blocks.Checksum) { StateStart = start ?? 0 };
    }

    /// <summary>Reads the list of files in the complete snapshot of a checkpoint.</summary>
    public CheckpointManifest ReadManifest()
    {
        using var reader = new SnapshotFileReader(_disk.Open(_name), _identity, Announced, _errors);
        return CheckpointManifest.Read(reader.Open(SnapshotSection.Machine));
    }

    /// <summary>The first step of <see cref="Finish"/>, with the same exceptions.</summary>
    public StoredSnapshot VerifyOrDelete(Configuration? known)
    {
        try
        {
            var snapshot = Verify(_file, _identity, _errors);
            if (snapshot.Last != Announced.Last || snapshot.Bytes != Announced.Bytes || snapshot.Checksum != Announced.Checksum)
                throw _errors.Damaged(0, $"it is the {snapshot}, but the {Announced} was announced");
            Check(snapshot.Head, known);
            return snapshot;
        }
        catch (Exception e) when (e is DamagedSnapshotException or UnusableLogException)
        {
            _file.Dispose();
            _disk.Delete(_name);
            throw;
        }
    }

    private StoredSnapshot DiscardFor(StoredSnapshot earlier)
    {
        _file.Dispose();
        _disk.Delete(_name);
        _disk.SyncDirectory();   // The earlier snapshot's name may not be durable yet.
        return earlier;
    }

    // This check comes before the file gets its name, because a restart loads every named snapshot. Without a
    // configuration, the snapshot comes from a cluster that has only ever had the members in its settings.
    private void Check(SnapshotHead head, Configuration? known)
    {
        if (head.CheckpointBytes != Announced.Head.CheckpointBytes)
            throw new UnusableLogException("it does not contain the state, but names a checkpoint of its sender");
        if (head.Configuration.IsEmpty && known is null) return;
        if (!ConfigurationCodec.TryDecode(head.Configuration.Span, out var members) || members.IsEmpty)
            throw new UnusableLogException("it does not contain the members of the cluster");
        if (known is not null && !members.CanFollow(known))
            throw new UnusableLogException(
                $"its members are {members}, without servers that never left {known}, so it belongs to another "
                    + "cluster of the same name");
    }

    // Without a reservation, a snapshot that does not fit would fill the disk, and the log needs space, too.
    private void Reserve()
    {
        try
        {
            _file.Allocate(Announced.Bytes);
        }
        catch (DiskException)
        {
            _file.Dispose();
            _disk.Delete(_name);
            throw;
        }
    }

    private void Resume()
    {
        try
        {
            Rewrite(ValidBytes());
        }
        catch
        {
            _file.Dispose();
            throw;
        }
    }

    // The earlier attempt may have ended with a failed sync. The kernel then treats the pages as written
    // although the disk does not have them: they can be read, but no later sync writes them, and a power
    // failure loses them. So this attempt writes all of the bytes again.
    private void Rewrite(long bytes)
    {
        var buffer = new byte[CopyBytes];
        while (NextOffset < bytes)
        {
            var chunk = buffer.AsSpan(0, (int)Math.Min(buffer.Length, bytes - NextOffset));
            Write(NextOffset, chunk[.._file.Read(NextOffset, chunk)]);
        }
    }

    // The size of the valid blocks from an earlier attempt. The bytes after them may be incomplete.
    private long ValidBytes()
    {
        var validEnd = 0L;
        try
        {
            var blocks = new SnapshotFileBlocks(_file, _identity, _errors);
            validEnd = blocks.Position;
            while (blocks.ReadNext()) validEnd = blocks.Position;
            // Valid, but not the announced snapshot: start over.
            return _file.Length == Announced.Bytes ? Announced.Bytes : 0;
        }
        catch (DamagedSnapshotException)
        {
            return validEnd < Announced.Bytes ? validEnd : 0;
        }
        catch (UnusableLogException)
        {
            return 0;
        }
    }
}
