using System.Text;
using RaftAkka.Client;
using RaftAkka.Cluster.Aggregates.Deciding;
using RaftAkka.Cluster.Aggregates.Overload;
using RaftAkka.Cluster.Aggregates.Requests;
using RaftAkka.Cluster.Aggregates.Storing;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;

namespace RaftAkka.Cluster.Aggregates.Calling;

/// <summary>
/// One read of an aggregate's events from the journal, which needs neither the aggregate's home nor its
/// state. It asks for a page only when the one before is consumed.
/// </summary>
/// <param name="services">Those of the aggregate's class.</param>
/// <param name="id">The aggregate's id.</param>
/// <param name="follows">Whether to wait for new events at the end.</param>
/// <param name="token">Ends the read.</param>
internal sealed class HistoryReader(EngineServices services, string id, bool follows, CancellationToken token)
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(500);

    private readonly EventDecoder _decoder = new(services.Instance.Events.Payloads);

    private JournalClient Journal => services.Journal;

    private string Subject => $"The read of the history of the {services.Type.Describe(id)}";

    public IAsyncEnumerable<AggregateEvent> ReadAsync(long after) =>
        follows ? CountFollowerAsync(after) : ReadPagesAsync(after);

    private async IAsyncEnumerable<AggregateEvent> CountFollowerAsync(long after)
    {
        if (!services.Instance.Followers.TryTake(bytes: 0))
            throw Failure(new(
                AggregateFailure.Overloaded,
                $"This instance has {RequestBudget.FollowersMax} followers of histories, which is its limit. "
                + "Dispose each enumerator that you no longer read, or add instances."));

        try
        {
            await foreach (var one in ReadPagesAsync(after).ConfigureAwait(false)) yield return one;
        }
        finally
        {
            services.Instance.Followers.Return(bytes: 0);
        }
    }

    private async IAsyncEnumerable<AggregateEvent> ReadPagesAsync(long after)
    {
        var name = NameOfId();
        var opening = new ReadOutcomes(name, []) { WithNumbering = true };
        var first = await AskAsync(() => Journal.QueryAsync(opening, token)).ConfigureAwait(false);
        if (HistoryFailures.OfVersion(after, first.Highest, first.Numbering) is { } unknown)
            throw Failure(unknown);

        var status = new IdStatus(first.Highest, StoredIds: default, first.Gaps);
        var to = follows ? long.MaxValue : first.Highest;
        while (after < to)
        {
            // New events, an erase and a restore all end the poll. So does the server's time limit.
            if (after >= status.Highest)
            {
                var poll = new PollPage(Source.Id, name, status.Gaps.LastOffset);
                await AskAsync(() => Journal.PollAsync(poll, token)).ConfigureAwait(false);
            }

            // The status comes after the page, so it shows each erase and restore that the page may follow.
            var read = new ReadPage(Source.Id, name, after, to);
            var page = await AskAsync(() => Journal.QueryAsync(read, token)).ConfigureAwait(false);
            status = await ReadStatusAsync(name).ConfigureAwait(false);
            if (!CommittedState.IsSameHistory(status.Gaps, first.Gaps.LastOffset))
                throw Failure(HistoryFailures.Replaced);
            if (page.DeletedTo > after)
                throw Failure(HistoryFailures.OfDeleted(page.DeletedTo, "Pass that as afterVersion."));

            await services.Scheduler.Switch();
            foreach (var (_, record) in page.ReadItems())
            {
                if (token.IsCancellationRequested) throw Cancellation();
                foreach (var one in Open(record.Span)) yield return one;
            }

            after = page.Reached;
        }
    }

    private byte[] NameOfId()
    {
        try
        {
            services.Type.RequireId(id);
            return Encoding.UTF8.GetBytes(services.Type.PersistenceIdOf(id));
        }
        catch (ArgumentException e)
        {
            throw Failure(new(AggregateFailure.Invalid, Outcome.ReasonOf(e)));
        }
    }

    private List<AggregateEvent> Open(ReadOnlySpan<byte> record)
    {
        try
        {
            if (_decoder.Read(record) is not { } stored) return [];

            var time = new DateTimeOffset(stored.Timestamp, TimeSpan.Zero);
            var headers = EventDecoder.HeadersOf(record);
            return [.. services.Instance.Events.PartsOf(stored)
                .Select(part => new AggregateEvent(stored.SequenceNr, time, part, headers))];
        }
        catch (Exception e) when (!MemoryLack.HasCaused(e))
        {
            throw Failure(new(
                AggregateFailure.Faulted,
                $"The read of event {EventDecoder.SequenceNrOf(record)} has thrown {e.GetType().Name}: "
                + Outcome.ReasonOf(e)));
        }
    }

    private Task<IdStatus> ReadStatusAsync(byte[] name) =>
        AskAsync(() => Journal.QueryAsync(new ReadIdStatus(name, default), token));

    // A follower outlasts every outage. Any other read retries each of its steps for the time of a call.
    private async Task<T> AskAsync<T>(Func<Task<T>> ask)
    {
        var deadline = services.Scheduler.Now + services.Type.Options.CallTimeout;
        while (true)
        {
            if (token.IsCancellationRequested) throw Cancellation();

            try
            {
                return await ask().ConfigureAwait(false);
            }
            catch (EventsLostException)
            {
                throw Failure(HistoryFailures.Replaced);
            }
            catch (OperationCanceledException) when (token.IsCancellationRequested)
            {
                throw Cancellation();
            }
            catch (Exception e) when (!MemoryLack.HasCaused(e))
            {
                if (services.OutcomeOf(e) is Failed failed) throw Failure(failed);
                if (e is not RaftClientException || services.Instance.IsStopping()
                    || (!follows && services.Scheduler.Now >= deadline))
                    throw Failure(new(AggregateFailure.Unavailable, Outcome.ReasonOf(e)));
            }

            await Task.Delay(RetryDelay, services.Scheduler.Clock, token)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private AggregateCallException Failure(Failed failed) =>
        new(failed.Failure, $"{Subject} has failed. {failed.Reason}");

    private CallCanceledException Cancellation() =>
        new($"{Subject} was canceled.", outcomeUnknown: false, token);
}
