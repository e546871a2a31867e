using Akka.Persistence;
using Akka.Persistence.Journal;
using Akka.Persistence.Query;
using RaftAkka.Client;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Wire;

namespace RaftAkka.Persistence.Copying;

/// <summary>
/// Copies another journal. Only its queries have the order of all events and their tags, and only its
/// replays have the manifests of event adapters. So it reads both.
/// </summary>
internal sealed class JournalCopy(
    SourceJournal source, JournalClient target, IOrderingClient raft, Payloads payloads)
{
    private const int ReadersMax = 16;

    private static readonly TimeSpan WriteTimeout = TimeSpan.FromMinutes(5);

    private readonly EventEncoder _encoder = new(payloads, () => DateTimeOffset.UtcNow);
    private readonly SnapshotCalls _snapshots = new(() => target, payloads);
    private readonly CommandOrder _order = new();

    /// <summary>The number of events that <see cref="CopyEventsAsync"/> takes at once.</summary>
    public int EventsMax => Math.Clamp(raft.CallsMax / 4, 1, 1000);

    /// <summary>Copies the next events in their order, except those that the target has.</summary>
    /// <returns>The number of copied events.</returns>
    public async Task<int> CopyEventsAsync(IEnumerable<EventEnvelope> next, CancellationToken token)
    {
        var envelopes = next.ToList();
        var ids = envelopes.GroupBy(envelope => envelope.PersistenceId).ToList();
        var commands = ids.ToDictionary(id => id.Key, _ => new Queue<(long SequenceNr, byte[] Bytes)>());
        await Parallel.ForEachAsync(
            ids, new ParallelOptions { MaxDegreeOfParallelism = ReadersMax, CancellationToken = token },
            (id, cancel) => EncodeAsync(id, commands[id.Key], cancel)).ConfigureAwait(false);

        var writes = new List<(string Id, Task<ReadOnlyMemory<byte>> Result)>();
        foreach (var envelope in envelopes)
            for (var queue = commands[envelope.PersistenceId];
                queue.TryPeek(out var command) && command.SequenceNr <= envelope.SequenceNr; queue.Dequeue())
                writes.Add((envelope.PersistenceId, raft.ExecuteAsync(command.Bytes, WriteTimeout, _order)));

        await Task.WhenAll(writes.Select(write => write.Result)).ConfigureAwait(false);
        foreach (var (id, result) in writes)
            if (Result.Decode((await result.ConfigureAwait(false)).Span).Status != Status.Done)
                throw new InvalidOperationException(
                    $"Another writer has stored events of \"{id}\" during the copy. Stop the "
                    + "application, and copy into an empty journal.");
        return writes.Count;
    }

    /// <summary>
    /// Checks that an id has all its events, and copies its highest number and newest snapshot.
    /// </summary>
    /// <returns>Whether there is a snapshot.</returns>
    public async Task<bool> FinishAsync(string id, CancellationToken token)
    {
        var copied = await HighestAsync(id, token).ConfigureAwait(false);
        await RequireSameAsync(id, copied, token).ConfigureAwait(false);
        var (missing, highest) = await source.ReplayAsync(id, copied + 1, long.MaxValue, 1)
            .ConfigureAwait(false);
        if (missing.Count > 0) throw NotInQuery(missing[0]);
        if (highest > copied)
        {
            var advance = new JournalCall(CallKind.Advance, NameOf(id)) { To = highest }.Encode();
            await target.ExecuteAsync(advance, token).ConfigureAwait(false);
        }

        if (await source.LoadNewestAsync(id, token).ConfigureAwait(false) is not { } newest) return false;

        await _snapshots.SaveAsync(newest.Metadata, newest.Snapshot, token).ConfigureAwait(false);
        return true;
    }

    private static byte[] NameOf(string id) => Packer.Name(id, "persistence id", JournalLimits.IdBytesMax);

    private static InvalidOperationException NotInQuery(IPersistentRepresentation missing) => new(
        $"The source replays event {missing.SequenceNr} of \"{missing.PersistenceId}\", but its query of all "
        + "events did not have it in that place. The copy is incomplete. Stop all writers of the source, "
        + "and run the copy again: it continues where it has stopped.");

    private async Task<long> HighestAsync(string id, CancellationToken token) =>
        (await target.ReadAsync(Source.Id, NameOf(id), 0, 0, token).ConfigureAwait(false)).Head;

    // The target's last event must be from an earlier run, not from an application that has started too soon.
    private async Task RequireSameAsync(string id, long last, CancellationToken token)
    {
        if (last == 0) return;

        var page = await target.ReadAsync(Source.Id, NameOf(id), last - 1, last, token).ConfigureAwait(false);
        var (originals, highest) = await source.ReplayAsync(id, last, last, 1).ConfigureAwait(false);
        var decoder = new EventDecoder(payloads);
        var writers = page.ReadItems().Select(item => decoder.Read(item.Bytes.Span).WriterGuid);
        if (highest < last || !writers.SequenceEqual(originals.Select(stored => stored.WriterGuid ?? "")))
            throw new InvalidOperationException(
                $"The target has event {last} of \"{id}\", which is not from the source. The copy is "
                + "incomplete. Stop the application, and copy into an empty journal.");
    }

    private async ValueTask EncodeAsync(
        IGrouping<string, EventEnvelope> id, Queue<(long, byte[])> commands, CancellationToken token)
    {
        var envelopes =
            id.DistinctBy(envelope => envelope.SequenceNr).ToDictionary(envelope => envelope.SequenceNr);
        var (last, to) = (await HighestAsync(id.Key, token).ConfigureAwait(false), envelopes.Keys.Max());
        if (last >= to) return;

        await RequireSameAsync(id.Key, last, token).ConfigureAwait(false);
        var (events, _) = await source.ReplayAsync(id.Key, last + 1, to, envelopes.Count + 1)
            .ConfigureAwait(false);
        var name = NameOf(id.Key);
        using var data = new Packer();
        foreach (var stored in events)
        {
            var envelope = envelopes.GetValueOrDefault(stored.SequenceNr) ?? throw NotInQuery(stored);
            _encoder.Write(data.Clear(), [
                new Persistent(
                    new Tagged(stored.Payload, envelope.Tags), stored.SequenceNr, id.Key, stored.Manifest,
                    writerGuid: stored.WriterGuid, timestamp: envelope.Timestamp),
            ]);

            // Each write needs exactly the one before, so a lost one leaves no hole.
            var write = new JournalCall(CallKind.Write, name) { From = last, To = last, Data = data.Written };
            commands.Enqueue((last = stored.SequenceNr, write.Encode()));
        }
    }
}
