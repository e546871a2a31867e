using System.Runtime.CompilerServices;
using RaftAkka.Client;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Wire;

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
    /// <summary>Gets the head of the first page.</summary>
    public Action<long>? OnHead { get; init; }

    /// <summary>The offset before the last events, and the journal's end at that time.</summary>
    public async Task<(long After, long Head)> RewindAsync(long count, CancellationToken token)
    {
        var end = await AskAsync(() => client.ReadAsync(source, name, 0, 0, token)).ConfigureAwait(false);
        var step = new Result(Status.More, end.Head);
        while (step.Status == Status.More)
        {
            count -= step.Count;
            var query = new JournalCall(CallKind.Rewind, name)
            {
                Source = source,
                From = count,
                To = step.Value,
            }.Encode();
            step = Result.Decode(
                (await AskAsync(() => client.QueryAsync(query, token)).ConfigureAwait(false)).Span);
        }

        return (step.Value, end.Head);
    }

    /// <summary>The items after one position and up to another, each with its offset or position.</summary>
    public async IAsyncEnumerable<(long Position, ReadOnlyMemory<byte> Bytes)> ReadAsync(
        long after, long to, [EnumeratorCancellation] CancellationToken token)
    {
        for (var isFirst = true; after < to; isFirst = false)
        {
            var page = await AskAsync(() => client.ReadAsync(source, name, after, to, token))
                .ConfigureAwait(false);
            if (isFirst) OnHead?.Invoke(page.Head);
            if (!isLive) to = Math.Min(to, page.Head);
            foreach (var item in page.ReadItems()) yield return item;

            after = page.Reached;
            if (after < page.Head) continue;

            // At the head, servers push events from memory. Polls of an id count in offsets, too.
            for (var seen = source == Source.Id ? page.LastOffset : after; after < to; seen = page.Reached)
            {
                page = await client.PollAsync(source, name, seen, token).ConfigureAwait(false);
                foreach (var item in page.ReadItems())
                {
                    var position = source == Source.Id
                        ? EventDecoder.SequenceNrOf(item.Bytes.Span)
                        : item.Position;
                    if (position > after && position <= to) yield return item;
                    after = Math.Max(after, position);
                }

                if (source != Source.Id) after = page.Reached;
                if (page.Items.IsEmpty && page.Reached < page.Head) break;
            }
        }
    }

    // A live query outlasts every outage. Each try takes the client's whole timeout.
    private async Task<T> AskAsync<T>(Func<Task<T>> ask)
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
