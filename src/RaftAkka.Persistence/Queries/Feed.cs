using System.Runtime.CompilerServices;
using RaftAkka.Client;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;

namespace RaftAkka.Persistence.Queries;

/// <summary>
/// The pages of one query. The feed holds the position, so any server can continue it, and nothing is
/// skipped or repeated. It asks for a page only when the one before is consumed.
/// </summary>
/// <param name="client">The journal.</param>
/// <param name="source">What to read.</param>
/// <param name="name">The id or tag.</param>
/// <param name="isLive">Whether to wait for more at the end.</param>
internal sealed class Feed(JournalClient client, Source source, byte[] name, bool isLive)
{
    /// <summary>
    /// For an id, the offset of the reader's last event. It is 0 if the reader's sequence number is up to
    /// date, and null if that is unknown.
    /// </summary>
    public long? LastOffset { get; init; } = 0;

    /// <summary>
    /// Returns the offset just before the last <c>count</c> events, and the journal's current head.
    /// </summary>
    public async Task<(long After, long Head)> RewindAsync(long count, CancellationToken token)
    {
        var end = await AskAsync(() => client.ReadAsync(source, name, 0, 0, token)).ConfigureAwait(false);
        var step = new Rewound(end.Head, Passed: 0, IsFinished: false);
        while (!step.IsFinished)
        {
            count -= step.Passed;
            var query = new Rewind(source, name, step.After, count);
            step = await AskAsync(() => client.QueryAsync(query, token)).ConfigureAwait(false);
        }

        return (step.After, end.Head);
    }

    /// <summary>The items after one position and up to another, each with its offset or position.</summary>
    public async IAsyncEnumerable<(long Position, ReadOnlyMemory<byte> Bytes)> ReadAsync(
        long after, long to, [EnumeratorCancellation] CancellationToken token)
    {
        // Reads continue from the last item, so they fail only if the journal has lost something that the
        // consumer has seen. Where positions are not offsets, `known` is the offset used for that check.
        var known = LastOffset ?? 0;
        for (var isFirst = true; after < to || (isFirst && after == long.MaxValue); isFirst = false)
        {
            var page = await AskAsync(() => client.ReadAsync(source, name, after, to, token, known))
                .ConfigureAwait(false);
            if (isFirst && after > 0) await CheckStartAsync(after, page, token).ConfigureAwait(false);
            if (source == Source.Ids && !page.Items.IsEmpty) known = page.LastOffset;
            if (isFirst && source == Source.Id && page.Head > 0 && (!isLive || (after > 0 && known == 0)))
                known = page.LastOffset;
            if (!isLive) to = Math.Min(to, page.Head);
            foreach (var item in page.ReadItems())
                if (Take(item)) yield return item;

            if (page.Reached < page.Head || page.Reached >= to)
            {
                after = page.Reached;
                continue;
            }

            // At the head, servers push events from memory. A poll uses offsets even for an id's events.
            for (var seen = source == Source.Id ? page.LastOffset : page.Reached; after < to;)
            {
                if (await PollAsync(seen, token).ConfigureAwait(false) is not { } pushed) break;

                foreach (var item in pushed.ReadItems())
                    if (Take(item)) yield return item;

                seen = pushed.Reached;
                if (pushed.Items.IsEmpty && pushed.Reached < pushed.Head) break;
            }
        }

        bool Take((long Position, ReadOnlyMemory<byte> Bytes) item)
        {
            var position = source == Source.Id ? EventDecoder.SequenceNrOf(item.Bytes.Span) : item.Position;
            var isNew = position > after && position <= to;
            after = Math.Max(after, position);
            if (source == Source.Id) known = Math.Max(known, item.Position);
            return isNew;
        }
    }

    private Task<bool> CheckStartAsync(long after, Page first, CancellationToken stop) => AskAsync(async () =>
    {
        if (source != Source.Id)
            QueryStart.CheckOffset(after, first.Head);
        else
            await QueryStart.CheckNumberAsync(client, name, after, first, LastOffset is null, stop)
                .ConfigureAwait(false);
        return true;
    });

    // Returns null after data loss, instead of failing: the lost events may all be ones that the query
    // skipped.
    private Task<Page?> PollAsync(long seen, CancellationToken token) => AskAsync<Page?>(async () =>
    {
        try
        {
            return await client.PollAsync(new PollPage(source, name, seen), token).ConfigureAwait(false);
        }
        catch (EventsLostException)
        {
            return null;
        }
    });

    /// <summary>
    /// For a live query, retries through any outage. Each attempt uses the client's full timeout.
    /// </summary>
    public async Task<T> AskAsync<T>(Func<Task<T>> ask)
    {
        while (true)
        {
            try
            {
                return await ask().ConfigureAwait(false);
            }
            catch (QueryFailedException e) when (isLive && e.Kind == FailureKind.Unavailable)
            {
                continue;   // The client has logged the outage.
            }
        }
    }
}
