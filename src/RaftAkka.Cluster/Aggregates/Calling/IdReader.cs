using System.Runtime.CompilerServices;
using System.Text;
using RaftAkka.Client;
using RaftAkka.Cluster.Aggregates.Deciding;
using RaftAkka.Cluster.Aggregates.Requests;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Queries;

namespace RaftAkka.Cluster.Aggregates.Calling;

/// <summary>Lists the aggregates of one class from the journal's list of all persistence ids.</summary>
internal sealed class IdReader(EngineServices services)
{
    private const int QueriesAtOnce = 64;

    private AggregateType Type => services.Type;

    public async IAsyncEnumerable<string> ReadAsync([EnumeratorCancellation] CancellationToken token)
    {
        var batches = new Feed(services.Journal, Source.Ids, [], isLive: false)
            .ReadAsync(after: 0, long.MaxValue, token)
            .Select(item => Type.Naming.OwnerOf(Encoding.UTF8.GetString(item.Bytes.Span))?.EntityId)
            .OfType<string>().Chunk(QueriesAtOnce).GetAsyncEnumerator(token);
        await using (batches.ConfigureAwait(false))
            while (await ReadNextAsync(batches, token).ConfigureAwait(false) is { } ids)
                foreach (var id in ids) yield return id;
    }

    // The journal also lists ids whose commands were all refused. Skip them, so that a script that sends a
    // command to every id does not create them.
    private async Task<IEnumerable<string>?> ReadNextAsync(
        IAsyncEnumerator<string[]> batches, CancellationToken token)
    {
        try
        {
            if (!await batches.MoveNextAsync().ConfigureAwait(false)) return null;

            var ids = batches.Current;
            var statuses = await Task.WhenAll(ids.Select(id => services.Journal.QueryAsync(
                new ReadOutcomes(Encoding.UTF8.GetBytes(Type.PersistenceIdOf(id)), []), token)))
                .ConfigureAwait(false);
            return ids.Where((_, at) => statuses[at] is { Highest: > 0 } or { HasOnlySnapshots: true });
        }
        catch (Exception e) when (e is RaftClientException or EventsLostException)
        {
            var failure = e is EventsLostException
                ? AggregateFailure.HistoryReplaced
                : (services.OutcomeOf(e) as Failed)?.Failure ?? AggregateFailure.Unavailable;
            throw new AggregateCallException(
                failure, $"The list of the ids of '{Type.Name}' is incomplete. {Outcome.ReasonOf(e)}");
        }
    }
}
