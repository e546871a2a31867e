using System.Runtime.Serialization;
using Akka.Persistence;
using RaftAkka.Persistence.Wire;

namespace RaftAkka.Persistence.Calls;

/// <summary>
/// Saves, loads and deletes the snapshots of actors, in the order of the calls for each id. A snapshot's
/// bytes are their format, the kind of its timestamp, and what <see cref="Payloads"/> writes.
/// </summary>
internal sealed class SnapshotCalls(Func<JournalClient> client, Payloads payloads)
{
    public const int Format = 1;

    private const int ChunkBytes = JournalLimits.ChunkBytesMax;

    private readonly Turns _turns = new();

    /// <summary>Serializes the snapshot before it returns.</summary>
    public Task SaveAsync(SnapshotMetadata metadata, object? snapshot, CancellationToken token)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(metadata.SequenceNr);
        using var fields = new Packer();
        var payload = payloads.Write(fields.Number(Format).Number((long)metadata.Timestamp.Kind), snapshot);
        var head = fields.ToArray();
        if ((long)head.Length + payload.Length > JournalLimits.SnapshotBytesMax)
            throw new ArgumentException(
                $"The snapshot of \"{metadata.PersistenceId}\" has {payload.Length} bytes; the limit is "
                + $"{JournalLimits.SnapshotBytesMax} (1 GiB), with its manifest. It was not stored.");

        byte[] bytes = [.. head, .. payload];
        return _turns.RunAsync(
            metadata.PersistenceId, () => SaveBytesAsync(client(), metadata, bytes, token));
    }

    public static async Task SaveBytesAsync(
        JournalClient client, SnapshotMetadata metadata, byte[] bytes, CancellationToken token)
    {
        var name = NameOf(metadata.PersistenceId);
        var (actor, number) = (ActorHistory.Of(client, name), metadata.SequenceNr);
        actor?.OnSnapshot(metadata.Timestamp.Ticks);
        var (upload, chunks) = (0L, (bytes.Length - 1) / ChunkBytes);
        for (var index = 0; index <= chunks; index++)
        {
            // After a rejected event, the snapshot would hide a successor's event with that number.
            var (start, last) = (index * ChunkBytes, Math.Min(number, actor?.Highest ?? number));
            if (index == chunks && last < number
                && await client.ReadAsync(Source.Id, name, last, number, token, knownOffset: 0)
                    .ConfigureAwait(false) is var page
                && (!page.Items.IsEmpty || page.DeletedTo > last) && actor?.Highest == last)
                throw new WriterConflictException(metadata.PersistenceId, last, page.Head);

            var command = new JournalCall(index == chunks ? CallKind.SaveSnapshot : CallKind.Stage, name)
            {
                From = index,
                To = index == chunks ? number : last,
                Earliest = index == chunks ? 0 : bytes.Length - start,
                Latest = metadata.Timestamp.Ticks,
                Upload = upload,
                Data = bytes.AsSpan(start, Math.Min(ChunkBytes, bytes.Length - start)),
            }.Encode();
            var outcome = await client.ExecuteAsync(command, token).ConfigureAwait(false);
            upload = outcome.Status == Status.Done ? outcome.Value : throw new TimeoutException(
                $"The snapshot of \"{metadata.PersistenceId}\" was not stored: the id was erased, or by "
                + $"the leader's clock more than {JournalLimits.UploadTimeout.TotalMinutes} minutes passed "
                + "between two of its chunks.");
        }
    }

    public async Task<SelectedSnapshot?> LoadAsync(
        string id, SnapshotSelectionCriteria criteria, CancellationToken token)
    {
        await _turns.EndedAsync(id).WaitAsync(token).ConfigureAwait(false);
        return await LoadBytesAsync(client(), id, criteria, token).ConfigureAwait(false) is { } stored
            ? Decode(id, stored.Header, stored.Bytes.Span)
            : null;
    }

    public static async Task<(SnapshotHeader Header, ReadOnlyMemory<byte> Bytes)?> LoadBytesAsync(
        JournalClient client, string id, SnapshotSelectionCriteria criteria, CancellationToken token)
    {
        var name = NameOf(id);
        if (criteria.MaxSequenceNr < 0) return null;

        var actor = ActorHistory.Of(client, name);
        var wanted = actor?.IsFirstRecovery == true ? LoadedSnapshot.WithEvents : LoadedSnapshot.WithOffset;
        var query = Within(CallKind.LoadSnapshot, name, criteria, criteria.MinSequenceNr, wanted);
        while (true)
        {
            if (wanted == LoadedSnapshot.WithEvents) client.ReadAhead.Expect(name, actor!);
            var (offset, events, record) =
                LoadedSnapshot.Decode(await client.QueryAsync(query, token).ConfigureAwait(false));
            var lastBytes = 0;
            var header = record.IsEmpty ? default : SnapshotHeader.Read(record.Span, out lastBytes);
            if (!events.IsEmpty) client.ReadAhead.Keep(name, actor!, header.SequenceNr, events.Span);
            if (record.IsEmpty) return null;

            actor?.OnSnapshot(header.Ticks);
            if (offset is { } known) actor?.Loaded = (client, known);

            // If the snapshot goes while its chunks are read, another one is the newest.
            var last = record[^lastBytes..];
            if (await ReadAsync(client, name, header, last, token).ConfigureAwait(false) is { } bytes)
                return (header, bytes);
        }
    }

    public Task DeleteAsync(string id, SnapshotSelectionCriteria criteria, CancellationToken token)
    {
        var name = NameOf(id);
        return criteria.MaxSequenceNr < 0 ? Task.CompletedTask : _turns.RunAsync(id, async () =>
        {
            foreach (var known in await LimitAsync(id, criteria, token).ConfigureAwait(false))
                for (var step = new Result(Status.More, known.MinSequenceNr); step.Status == Status.More;)
                    step = await client()
                        .ExecuteAsync(Within(CallKind.DeleteSnapshots, name, known, step.Value), token)
                        .ConfigureAwait(false);
        });
    }

    // The delete of a node that is cut off can arrive after its actor has moved, and must spare the new
    // snapshots, which begin at the actor's last event. One beyond it can only be its own if the journal has
    // no other events: a rejected event uses up its number.
    private async Task<SnapshotSelectionCriteria[]> LimitAsync(
        string id, SnapshotSelectionCriteria criteria, CancellationToken token)
    {
        var (journal, name) = (client(), NameOf(id));
        var actor = ActorHistory.Of(journal, name);
        if (actor?.Highest is not { } last || criteria.MaxSequenceNr < last) return [criteria];

        var (from, until) = (Math.Max(criteria.MinSequenceNr, 0), criteria.MaxTimeStamp);
        SnapshotSelectionCriteria[] older =
            from < last ? [new(last - 1, until, from, criteria.MinTimestamp)] : [];
        from = Math.Max(from, last);
        var found = await journal.QueryAsync(Within(CallKind.LoadSnapshot, name, criteria, from), token)
            .ConfigureAwait(false);
        if (found.IsEmpty) return older;

        var newest = SnapshotHeader.Read(found.Span, out _);
        if (newest.SequenceNr > last
            && await journal.ReadAsync(Source.Id, name, 0, 0, token).ConfigureAwait(false) is var page
            && page.Head > actor.Highest)
            throw new WriterConflictException(id, last, page.Head);
        if (newest.Ticks > actor.SnapshotTicks)
            throw WriterConflictException.AfterOtherSnapshot(id, newest.SequenceNr);

        until = new DateTime(Math.Min(until.Ticks, actor.SnapshotTicks));
        return [.. older, new(newest.SequenceNr, until, from, criteria.MinTimestamp)];
    }

    private static byte[] NameOf(string id) => Packer.Name(id, "persistence id", JournalLimits.IdBytesMax);

    private static byte[] Within(
        CallKind kind, byte[] name, SnapshotSelectionCriteria criteria, long from, long upload = 0) =>
        new JournalCall(kind, name)
        {
            From = Math.Max(from, 0),
            To = criteria.MaxSequenceNr,
            Earliest = criteria.MinTimestamp?.Ticks ?? 0,
            Latest = criteria.MaxTimeStamp.Ticks,
            Upload = upload,
        }.Encode();

    private static async Task<ReadOnlyMemory<byte>?> ReadAsync(
        JournalClient client, byte[] name, SnapshotHeader header, ReadOnlyMemory<byte> last,
        CancellationToken token)
    {
        if (header.Chunks == 0) return last;

        var bytes = new byte[(header.Chunks * ChunkBytes) + last.Length];
        for (var index = 0; index < header.Chunks; index++)
        {
            var query = new JournalCall(CallKind.ReadChunk, name)
            {
                From = index,
                To = header.SequenceNr,
                Upload = header.Upload,
            }.Encode();
            var chunk = await client.QueryAsync(query, token).ConfigureAwait(false);
            if (chunk.IsEmpty) return null;

            chunk.CopyTo(bytes.AsMemory(index * ChunkBytes));
        }

        last.CopyTo(bytes.AsMemory(bytes.Length - last.Length));
        return new ReadOnlyMemory<byte>(bytes);
    }

    private SelectedSnapshot Decode(string id, SnapshotHeader header, ReadOnlySpan<byte> bytes)
    {
        try
        {
            var manifest = default(RepeatedText);
            var reader = new Unpacker(bytes);
            if (reader.Number() is var format and not Format)
                throw new InvalidDataException($"It has format {format}: upgrade RaftAkka.Persistence.");

            var time = new DateTime(header.Ticks, (DateTimeKind)reader.Number());
            return new SelectedSnapshot(
                new SnapshotMetadata(id, header.SequenceNr, time), payloads.Read(reader, ref manifest));
        }
        catch (Exception e)
        {
            throw new SerializationException(
                $"Snapshot {header.SequenceNr} of \"{id}\" cannot be deserialized: {e.Message}", e);
        }
    }
}
