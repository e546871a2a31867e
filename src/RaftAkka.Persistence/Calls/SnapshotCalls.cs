using System.Runtime.Serialization;
using Akka.Persistence;
using RaftAkka.Client;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Snapshots;

namespace RaftAkka.Persistence.Calls;

/// <summary>
/// Saves, loads and deletes the snapshots of actors, in call order for each id. A stored snapshot consists of
/// the format number, the timestamp's <c>DateTimeKind</c> packed with the <see cref="SnapshotLabel"/>, and
/// the output of <see cref="Payloads"/>.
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
        using var head = new Packer();
        head.Number(Format).Number(SnapshotLabel.None.PackWith(metadata.Timestamp.Kind));
        var payload = payloads.Write(head, snapshot);
        RequireFits(metadata.PersistenceId, head.Length, payload.Length);
        payloads.RequireReadable(snapshot, payload);

        byte[] bytes = [.. head.Written, .. payload];
        return _turns.RunAsync(
            metadata.PersistenceId, () => SaveBytesAsync(client(), metadata, bytes, token));
    }

    public static async Task SaveBytesAsync(
        JournalClient client, SnapshotMetadata metadata, byte[] bytes, CancellationToken token,
        long? knownOffset = null)
    {
        var name = NameOf(metadata.PersistenceId);
        var (actor, number) = (ActorHistory.Of(client, name), metadata.SequenceNr);
        actor?.OnSnapshot(metadata.Timestamp.Ticks);
        var (upload, chunks) = (0L, (bytes.Length - 1) / ChunkBytes);
        for (var index = 0; index < chunks; index++)
        {
            var stage = new StageChunk(name, upload, index, bytes.AsMemory(index * ChunkBytes, ChunkBytes))
            {
                Known = Math.Min(number, actor?.Highest ?? number),
                RemainingBytes = bytes.Length - (index * ChunkBytes),
            };
            var reply = await client.ExecuteAsync(stage, token).ConfigureAwait(false);
            upload = reply is ChunkStaged staged ? staged.Upload : throw UploadIsGone(metadata);
        }

        var store = new StoreSnapshot(
            name, number, metadata.Timestamp.Ticks, bytes.AsMemory(chunks * ChunkBytes))
        {
            Upload = upload,
            Chunks = chunks,
            KnownOffset = knownOffset,
        };
        var known = actor?.Known ?? number;
        var saving = actor?.LoneSnapshot?.SaveAsync(store, token)
            ?? client.ExecuteAsync(known < number ? new StoreSnapshotAhead(store, known) : store, token);
        var stored = await saving.ConfigureAwait(false);

        // Retry if the actor has since written a later event, which proves that no other writer has used the
        // sequence numbers in between.
        if (stored is WriterConflict && actor?.Known > number)
            stored = await client.ExecuteAsync(store, token).ConfigureAwait(false);
        if (stored is WriterConflict conflict)
            throw new WriterConflictException(metadata.PersistenceId, known, conflict.Highest);
        if (stored is not Done) throw UploadIsGone(metadata);
    }

    public async Task<SelectedSnapshot?> LoadAsync(
        string id, SnapshotSelectionCriteria criteria, CancellationToken token)
    {
        await _turns.EndedAsync(id).WaitAsync(token).ConfigureAwait(false);
        var found = await LoadBytesAsync(client(), id, criteria, token).ConfigureAwait(false);
        var actor = ActorHistory.Of(client(), NameOf(id));
        var snapshot = found is { } stored ? Decode(id, stored.Header, stored.Bytes) : null;
        actor?.OnLoaded();
        return snapshot;
    }

    public static async Task<(SnapshotHeader Header, ReadOnlyMemory<byte> Bytes)?> LoadBytesAsync(
        JournalClient client, string id, SnapshotSelectionCriteria criteria, CancellationToken token)
    {
        var name = NameOf(id);
        if (criteria.MaxSequenceNr < 0) return null;

        var actor = ActorHistory.Of(client, name);
        var readsAhead = actor?.IsFirstRecovery == true;

        // Request the events for every recovery, not only the first: the page shows whether the id has any.
        var extras = actor is null ? SnapshotExtras.LastOffset : SnapshotExtras.LastOffsetAndEvents;
        var query = new FindSnapshot(name, RangeOf(criteria), extras);
        while (true)
        {
            if (readsAhead) client.ReadAhead.Expect(name, actor!);
            var found = await client.QueryAsync(query, token).ConfigureAwait(false);
            if (readsAhead && found.Events is { } events)
                client.ReadAhead.Keep(name, actor!, found.Header?.SequenceNr ?? 0, events);
            if (found.Header is not { } header) return null;

            actor?.OnSnapshot(header.Ticks);
            if (actor is not null && found.LastOffset is { } known)
            {
                var highest = header.Chunks == 0
                    ? found.Events?.Head
                    : await TryReadHighestAsync(client, name, token).ConfigureAwait(false);
                actor.Loaded = new(client, known, highest);
            }

            // If the snapshot is deleted while its chunks are read, loop to find the newest remaining one.
            var whole = await ReadAsync(one => client.QueryAsync(one, token), name, header, found.LastBytes)
                .ConfigureAwait(false);
            if (whole is { } bytes) return (header, bytes);
        }
    }

    public Task DeleteAsync(string id, SnapshotSelectionCriteria criteria, CancellationToken token)
    {
        var name = NameOf(id);
        return criteria.MaxSequenceNr < 0 ? Task.CompletedTask : _turns.RunAsync(id, async () =>
        {
            foreach (var range in await LimitAsync(id, RangeOf(criteria), token).ConfigureAwait(false))
            {
                var step = new RemoveSnapshots(name, range);
                while (await client().ExecuteAsync(step, token).ConfigureAwait(false)
                    is RemovalContinues more)
                    step = step with { Range = range with { From = more.From } };
            }
        });
    }

    // Limits a delete to the snapshots that this actor may have seen. A delete from a partitioned node can
    // arrive after the actor has moved, and must keep the successor's snapshots, which start at the actor's
    // last event. A snapshot beyond that event can be the actor's own, because a rejected event uses up a
    // sequence number, but only if the journal has no later events.
    private async Task<SnapshotRange[]> LimitAsync(string id, SnapshotRange range, CancellationToken token)
    {
        var (journal, name) = (client(), NameOf(id));
        var actor = ActorHistory.Of(journal, name);
        if (actor?.Highest is not { } last || range.To < last) return [range];

        SnapshotRange[] older = range.From < last ? [range with { To = last - 1 }] : [];
        var newer = range with { From = Math.Max(range.From, last) };
        var found = await journal.QueryAsync(new FindSnapshot(name, newer), token).ConfigureAwait(false);
        if (found.Header is not { } newest) return older;

        if (newest.SequenceNr > last
            && await journal.ReadAsync(Source.Id, name, 0, 0, token).ConfigureAwait(false) is var page
            && page.Head > actor.Highest)
            throw new WriterConflictException(id, last, page.Head);
        if (newest.Ticks > actor.SnapshotTicks)
            throw WriterConflictException.AfterOtherSnapshot(id, newest.SequenceNr);

        var latest = Math.Min(newer.LatestTicks, actor.SnapshotTicks);
        return [.. older, newer with { To = newest.SequenceNr, LatestTicks = latest }];
    }

    // A chunked snapshot comes without a page of events, so this reads the highest sequence number
    // separately. An erasure before this read also removes the chunks, which restarts the load. Returns null
    // during an unfinished import, which rejects this read but not the load.
    private static async Task<long?> TryReadHighestAsync(
        JournalClient client, byte[] name, CancellationToken token)
    {
        try
        {
            return (await client.QueryAsync(new ReadPage(Source.Id, name, 0, 0), token).ConfigureAwait(false))
                .Head;
        }
        catch (QueryFailedException e) when (e.IsFinal)
        {
            return null;
        }
    }

    private static void RequireFits(string id, long headBytes, long payloadBytes)
    {
        if (headBytes + payloadBytes > JournalLimits.SnapshotBytesMax)
            throw new ArgumentException(
                $"The snapshot of \"{id}\" has {payloadBytes} bytes; the limit is "
                + $"{JournalLimits.SnapshotBytesMax} (1 GiB), with its manifest. It was not stored.");
    }

    private static byte[] NameOf(string id) => Packer.Name(id, "persistence id", JournalLimits.IdBytesMax);

    private static SnapshotRange RangeOf(SnapshotSelectionCriteria criteria) => new(
        Math.Max(criteria.MinSequenceNr, 0), criteria.MaxSequenceNr, criteria.MinTimestamp?.Ticks ?? 0,
        criteria.MaxTimeStamp.Ticks);

    private static TimeoutException UploadIsGone(SnapshotMetadata metadata) => new(
        $"The snapshot of \"{metadata.PersistenceId}\" was not stored: the id was erased, or by the leader's "
        + $"clock more than {JournalLimits.UploadTimeout.TotalMinutes} minutes passed between two of its "
        + "chunks.");

    /// <returns>All bytes of a snapshot; null if it is deleted meanwhile.</returns>
    public static async Task<ReadOnlyMemory<byte>?> ReadAsync(
        Func<ReadChunk, Task<ReadOnlyMemory<byte>>> read, byte[] name, SnapshotHeader header,
        ReadOnlyMemory<byte> last)
    {
        if (header.Chunks == 0) return last;

        var bytes = new byte[(header.Chunks * ChunkBytes) + last.Length];
        for (var index = 0; index < header.Chunks; index++)
        {
            var query = new ReadChunk(name, header.SequenceNr, header.Upload, index);
            var chunk = await read(query).ConfigureAwait(false);
            if (chunk.IsEmpty) return null;

            chunk.CopyTo(bytes.AsMemory(index * ChunkBytes));
        }

        last.CopyTo(bytes.AsMemory(bytes.Length - last.Length));
        return new ReadOnlyMemory<byte>(bytes);
    }

    private SelectedSnapshot Decode(string id, SnapshotHeader header, ReadOnlyMemory<byte> bytes)
    {
        try
        {
            var reader = new Unpacker(bytes.Span);
            if (reader.Number() is var format and not Format)
                throw new InvalidDataException($"It has format {format}: upgrade RaftAkka.Persistence.");

            var kind = SnapshotLabel.Unpack(reader.Number()).Kind;
            return new SelectedSnapshot(
                new SnapshotMetadata(id, header.SequenceNr, new DateTime(header.Ticks, kind)),
                new UnreadSnapshot(reader.RestOf(bytes), payloads).Read());
        }
        catch (Exception e)
        {
            throw new SerializationException(
                $"Snapshot {header.SequenceNr} of \"{id}\" cannot be deserialized: {e.Message} Deploy a "
                + "release that reads it. If the id has all its events, its actor can instead recover with "
                + "SnapshotSelectionCriteria.None.", e);
        }
    }
}
