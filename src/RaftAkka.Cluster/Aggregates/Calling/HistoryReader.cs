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
/// One read of an aggregate's events from the journal. It needs neither the aggregate's home nor its state,
/// and requests a page only when the previous page has been consumed.
/// </summary>
/// <param name="services">The services of the aggregate's class.</param>
/// <param name="polls">The long polls shared by the class's readers that follow new events.</param>
/// <param name="id">The aggregate's id.</param>
/// <param name="follows">Whether to wait for new events at the end.</param>
/// <param name="token">Ends the read.</param>
internal sealed class HistoryReader(
    EngineServices services, SharedPolls polls, string id, bool follows, CancellationToken token)
{
    // The size limit of a page that a poll delivers, because all readers that follow an id decode it at once.
    // A larger page is read again through the load limiter.
    private const int PushedBytesMax = 4096;

    // Keep the first page small: many readers want only a few events, and when thousands start at once, each
    // gets its first events soon.
    private const int FirstPageEventsMax = 100;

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

        var (to, began) = (follows ? long.MaxValue : first.Highest, first.Gaps.LastOffset);

        // The offset up to which this reader has all events of the id; null while it is behind.
        long? currentAt = after >= first.Highest ? began : null;
        for (var pageTo = Math.Min(to, after + FirstPageEventsMax); after < to; pageTo = to)
        {
            (var page, currentAt) = currentAt is { } offset
                ? await PollAsync(offset, after).ConfigureAwait(false)
                : await ReadPageAsync(new(Source.Id, name, after, pageTo), began).ConfigureAwait(false);
            foreach (var (_, record) in page.ReadItems())
            {
                if (token.IsCancellationRequested) throw Cancellation();
                foreach (var one in Open(record.Span)) yield return one;
            }

            after = page.Reached;
        }
    }

    // A poll returns only events since the last erase or restore. If one has happened, the page is empty and
    // ends before the journal's head, and the next ordinary read detects the cause.
    private async Task<(Page Page, long? CurrentAt)> PollAsync(long offset, long after)
    {
        var persistenceId = services.Type.PersistenceIdOf(id);
        var page = await AskAsync(() => polls.PollAsync(persistenceId, offset, token)).ConfigureAwait(false);
        if ((page.Items.IsEmpty && page.Reached < page.Head) || page.Items.Length > PushedBytesMax)
            return (page with { Reached = after, Items = default }, null);

        // Convert the position: a poll uses journal offsets, but a read uses versions.
        foreach (var (_, record) in page.ReadItems()) after = EventDecoder.SequenceNrOf(record.Span);
        return (page with { Reached = after }, page.Reached);
    }

    private async Task<(Page Page, long? CurrentAt)> ReadPageAsync(ReadPage read, long began)
    {
        var (page, status) = await AskAsync(() => ReadAsLoadAsync(read)).ConfigureAwait(false);
        if (!CommittedState.IsSameHistory(status.Gaps, began)) throw Failure(HistoryFailures.Replaced);
        if (page.DeletedTo > read.After)
            throw Failure(HistoryFailures.OfDeleted(page.DeletedTo, "Pass that as afterVersion."));

        return (page, page.Reached >= status.Highest ? status.Gaps.LastOffset : null);
    }

    // Thousands of concurrent pages would fill the client's queue, the heap and the thread pool, and delay
    // commands. So a page holds a load ticket until its reader has a thread. Each retry queues again.
    private async Task<(Page Page, IdStatus Status)> ReadAsLoadAsync(ReadPage read)
    {
        using var ticket = new LoadLimiter.Ticket(services.Instance.Loads);
        await WaitAsync(ticket).ConfigureAwait(false);

        // Read the status after the page, so that it reveals any erase or restore that affected the page.
        var page = await Journal.QueryAsync(read, token).ConfigureAwait(false);
        var status = await Journal.QueryAsync(new ReadIdStatus(read.Name, default), token)
            .ConfigureAwait(false);
        await services.Scheduler.Switch();
        return (page, status);
    }

    // Pages queue as the longest possible loads, in a lane that no real load uses. Finite reads take priority
    // over reads that follow new events.
    private async Task WaitAsync(LoadLimiter.Ticket ticket)
    {
        if (!follows) ticket.OnCaller();
        var timeout = follows ? Timeout.InfiniteTimeSpan : services.Type.Options.CallTimeout;
        var start = ticket.WaitAsync(weight: 1, events: long.MaxValue)
            .WaitAsync(timeout, services.Scheduler.Clock, token);
        await start.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (token.IsCancellationRequested) throw Cancellation();
        if (!start.IsCompletedSuccessfully)
            throw Failure(new(
                AggregateFailure.Unavailable,
                FormattableString.Invariant($"It has waited {timeout.TotalSeconds} s for the other reads ")
                + "and loads of this instance. Try again, or read fewer histories at once."));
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

    // A read that follows new events retries through any outage. Other reads retry each step for CallTimeout.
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
            catch (Exception e) when (e is not AggregateCallException && !MemoryLack.HasCaused(e))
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
