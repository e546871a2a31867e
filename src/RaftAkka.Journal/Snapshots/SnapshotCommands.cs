using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.State;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.Snapshots;

/// <summary>
/// Applies the commands that store and delete the snapshots of actors. A large snapshot arrives as an upload
/// of chunks, which nobody sees before its last command.
/// </summary>
internal sealed class SnapshotCommands
{
    private const int ChunksMax = JournalLimits.SnapshotBytesMax / JournalLimits.ChunkBytesMax;

    // Limits the bytes per delete step, which reads records that may each be as large as a chunk.
    private const int DeleteBytesMax = 16 * 1024 * 1024;

    private readonly IStateWriter _state;
    private readonly Counters _counters;
    private readonly IdTable _ids;

    // No upload expires before this time.
    private long _nextExpiry;

    public SnapshotCommands(IStateWriter state, Counters counters, IdTable ids) =>
        (_state, _counters, _ids) = (state, counters, ids);

    /// <summary>Deletes the uploads that their clients have abandoned. Call it before each command.</summary>
    /// <param name="now">The command's time, in ticks.</param>
    public void Expire(long now)
    {
        if (now < _nextExpiry) return;

        _nextExpiry = long.MaxValue;
        using var uploads = _state.Scan("U"u8, "V"u8);
        while (uploads.MoveNext())
        {
            var expiry = new Unpacker(uploads.Value).Number() + JournalLimits.UploadTimeout.Ticks;
            if (expiry > now)
            {
                _nextExpiry = Math.Min(_nextExpiry, expiry);
                continue;
            }

            DeleteChunks(Keys.Position(uploads.Key));
            _state.Delete(uploads.Key);
        }
    }

    public JournalReply Stage(StageChunk stage, long now)
    {
        var index = stage.Index;
        if (stage.Chunk.Length != JournalLimits.ChunkBytesMax || index >= ChunksMax
            || (index > 0 && ChunksOf(stage.Upload, stage.Id.Span) != index))
            return new UploadGone();

        var upload = index == 0 ? ++_counters.LastUpload : stage.Upload;
        var keys = new Keys(stackalloc byte[Keys.ShortBytes]);
        using var value = new Packer();
        _state.Put(keys.Upload(upload), value.Number(now).Number(index + 1).Raw(stage.Id.Span).Written);
        _state.Put(keys.Chunk(upload, index), stage.Chunk.Span);
        _nextExpiry = Math.Min(_nextExpiry, now + JournalLimits.UploadTimeout.Ticks);
        return new ChunkStaged(upload);
    }

    public JournalReply SaveAhead(StoreSnapshotAhead save)
    {
        if (_ids.Find(save.Id.Span) is { } id && id.Highest > save.Known)
        {
            using var unknown = id.Record.ScanEvents(_state, save.Known, save.SequenceNr);
            if (id.Record.DeletedTo > save.Known || unknown.MoveNext()) return new WriterConflict(id.Highest);
        }

        return Save(save);
    }

    public JournalReply Save(StoreSnapshot save)
    {
        var chunks = save.Upload == 0 ? 0 : ChunksOf(save.Upload, save.Id.Span);
        if (chunks != save.Chunks) return new UploadGone();

        var keys = new Keys(stackalloc byte[Keys.ShortBytes]);
        if (save.Upload != 0) _state.Delete(keys.Upload(save.Upload));

        var id = _ids.FindOrAdd(save.Id.Span);
        id.SnapshotsFrom = Math.Min(id.SnapshotsFrom, save.SequenceNr);
        if (save.SequenceNr > id.Highest) id.SnapshotAhead = null;
        var key = keys.Snapshot(id.Record.Number, save.SequenceNr);
        if (_state.Find(key) is { } replaced) DeleteChunks(SnapshotHeader.Read(replaced, out _).Upload);

        using var value = new Packer();
        var header = new SnapshotHeader(save.SequenceNr, save.Ticks, save.Upload, chunks);
        _state.Put(key, header.WriteTo(value).Raw(save.LastBytes.Span).Written);
        return Done.Instance;
    }

    /// <summary>
    /// Moves a snapshot to the new number of its event, which has just become the id's last event.
    /// </summary>
    public void Renumber(KnownId id, long former)
    {
        var keys = new Keys(stackalloc byte[Keys.ShortBytes]);
        if (_state.Find(keys.Snapshot(id.Record.Number, former)) is not { } stored) return;

        using var value = new Packer();
        var header = SnapshotHeader.Read(stored, out var length) with { SequenceNr = id.Highest };
        header.WriteTo(value).Raw(stored.AsSpan(stored.Length - length));
        _state.Delete(keys.Snapshot(id.Record.Number, former));
        _state.Put(keys.Snapshot(id.Record.Number, id.Highest), value.Written);
    }

    public JournalReply Delete(RemoveSnapshots delete)
    {
        var range = delete.Range;
        if (range.From > range.To || _ids.Find(delete.Id.Span) is not { } id) return Done.Instance;

        // Raise id.SnapshotsFrom only while no snapshot remains below the scan's position.
        var (from, isFirst) = (Math.Max(range.From, id.SnapshotsFrom), range.From <= id.SnapshotsFrom);
        if (from > range.To) return Done.Instance;

        using var snapshots = id.Record.ScanSnapshots(_state, from, range.To, descending: false);
        for (var (count, bytes) = (0, 0); snapshots.MoveNext(); count++)
        {
            var header = SnapshotHeader.Read(snapshots.Value, out var lastBytes);
            if (isFirst) id.SnapshotsFrom = header.SequenceNr;
            if (count == JournalLimits.DeleteKeysMax || bytes >= DeleteBytesMax)
                return new RemovalContinues(header.SequenceNr);

            bytes += lastBytes;
            var remains = !range.HasTime(header.Ticks);
            isFirst &= !remains;
            if (remains) continue;

            if (header.SequenceNr > id.Highest) id.SnapshotAhead = null;
            DeleteChunks(header.Upload);
            _state.Delete(snapshots.Key);
        }

        if (isFirst) id.SnapshotsFrom = range.To;
        return Done.Instance;
    }

    // Returns -1 if the upload has expired, or belongs to another id.
    private long ChunksOf(long upload, ReadOnlySpan<byte> id)
    {
        if (_state.Find(new Keys(stackalloc byte[Keys.ShortBytes]).Upload(upload)) is not { } stored)
            return -1;

        var fields = new Unpacker(stored);
        var (_, chunks) = (fields.Number(), fields.Number());
        return fields.Rest.SequenceEqual(id) ? chunks : -1;
    }

    public void DeleteUploads(ReadOnlySpan<byte> id)
    {
        // Skip the scan if no upload exists, because the storage engine skips deleted keys slowly.
        if (_nextExpiry == long.MaxValue) return;

        using var uploads = _state.Scan("U"u8, "V"u8);
        while (uploads.MoveNext())
        {
            var upload = Keys.Position(uploads.Key);
            if (ChunksOf(upload, id) < 0) continue;

            DeleteChunks(upload);
            _state.Delete(uploads.Key);
        }
    }

    public void DeleteChunks(long upload)
    {
        if (upload == 0) return;

        _state.DeleteRange(
            new Keys(stackalloc byte[Keys.ShortBytes]).Chunk(upload, 0),
            new Keys(stackalloc byte[Keys.ShortBytes]).Chunk(upload, ChunksMax));
    }
}
