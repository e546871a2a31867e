using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using RaftAkka.Client;
using RaftAkka.Cluster.Aggregates;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Erasing;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;
using RaftAkka.Protocol;
using RaftAkka.Typed;
using static RaftAkka.Cluster.Aggregates.AggregateFailure;

namespace RaftAkka.Cluster.Tests.Aggregates.Engine;

public enum Replacement
{
    Erase,
    RestoreThatLosesEvents,
    RestoreThatLosesNone,
}

public sealed class HistoryTests : CartTest
{
    private readonly List<AggregateEvent> _seen = [];

    public HistoryTests()
    {
        Start<SignedCart>();
        Caller = NewCaller<SignedCart>();
    }

    private IEnumerable<string> Seen => _seen.Select(one => $"{one.Version} {((Added)one.Event).Items[0]}");

    [Fact]
    public void The_history_has_the_events_as_Apply_gets_them()
    {
        AddEach("a");
        Pass(seconds: 5);
        Execute(new AddPair("b", "c"));
        StoreUnreadable(number: 3, format: EventEncoder.Format);
        AddEach("d");

        End(ReadInto(_seen));

        Assert.Equal(["1 a", "2 b", "2 c", "4 d"], Seen);
        Assert.Equal(ItemsOf(), _seen.SelectMany(one => ((Added)one.Event).Items));
        Assert.Equal(
            [Clock.GetUtcNow() - Seconds(5), Clock.GetUtcNow()], _seen[..2].Select(one => one.Timestamp));
        Assert.All(_seen, one => Assert.Empty(one.Headers));
    }

    [Fact]
    public void A_read_begins_after_any_version_that_the_aggregate_has_had()
    {
        AddEach("a", "b");

        Assert.Equal([2], End(ReadInto([], after: 1)).Select(one => one.Version));
        Assert.Empty(End(ReadInto([], after: 2)));
        Assert.Empty(HistoryOf("nobody"));
        Fails(ReadInto([], after: 3), Invalid, "version 3, but the aggregate's versions go from 0 to 2");
        Fails(ReadInto([], after: 3, follows: true), Invalid);
        Fails(ReadInto([], after: -1), Invalid);
        Fails(ReadInto([], id: ""), Invalid, "The id is empty.");
    }

    [Fact]
    public void A_read_of_many_pages_ends_where_the_history_ended_at_its_start()
    {
        AddPages(3);
        var page = Link.HoldNext<ReadPage>();
        var reading = ReadInto(_seen);
        AddEach("late");

        Do(page);

        Assert.Equal([1, 2, 3], End(reading).Select(one => one.Version));
    }

    [Fact]
    public void An_unreadable_event_fails_the_read_after_the_events_before_it()
    {
        AddEach("a");
        StoreUnreadable(number: 2, format: 9);

        Fails(ReadInto(_seen), Faulted, "Event 2 of \"cart-ann\" cannot be deserialized: It has format 9");
        Fails(At(2, new GetItems()), Faulted, "The replay of event 2");

        Assert.Equal(["1 a"], Seen);
        Assert.Equal(["a"], End(At(1, new GetItems())));
    }

    [Fact]
    public void A_follower_gets_each_new_event_once_and_asks_nothing_meanwhile()
    {
        using var stop = new CancellationTokenSource();
        var following = ReadInto(_seen, follows: true, token: stop.Token);

        AddEach("a", "b");
        End(Send(new Add("other"), id: "bob"));
        End(Send(new AddEvents(["c", "d"])));

        Assert.Equal(["1 a", "2 b", "3 c", "4 d"], Seen);
        Assert.Equal("", RequestsOf(() => Pass(seconds: 100)));
        Do(stop.Cancel);
        var canceled = Assert.Throws<CallCanceledException>(() => End(following));
        Assert.Equal(stop.Token, canceled.CancellationToken);
    }

    [Fact]
    public void An_instance_has_10000_followers_at_most_and_still_reads()
    {
        var services = ServicesOf<SignedCart>();
        Caller = NewCaller(services, () => false);
        for (var other = 1; other < 10_000; other++) services.Instance.Followers.TryTake(bytes: 0);
        using var stop = new CancellationTokenSource();
        var last = ReadInto([], follows: true, token: stop.Token);
        AddEach("a");

        Fails(ReadInto([], follows: true), Overloaded, "has 10000 followers");
        Assert.Single(HistoryOf());
        Do(stop.Cancel);
        Assert.Throws<CallCanceledException>(() => End(last));
        var next = ReadInto(_seen, follows: true);
        Pass(seconds: 0);

        Assert.Equal(("1 a", false), (Seen.Single(), next.IsCompleted));
    }

    [Fact]
    public void A_follower_outlasts_an_outage_that_fails_a_read()
    {
        AddEach("a");
        Link.BeforeEach = _ => throw new QueryFailedException("No server answers.");
        var (following, reading) = (ReadInto(_seen, follows: true), ReadInto([]));

        Pass(seconds: 60);
        Assert.True(Fails(reading, Unavailable, "No server answers.").IsTransient);
        Link.BeforeEach = _ => Task.CompletedTask;
        Pass(seconds: 1);
        Assert.Equal(["1 a"], Seen);

        IsStopping = true;
        Link.BeforeNext<PollPage>(() => throw new QueryFailedException("Stopped.") { IsFinal = true });
        AddEach("b");
        Fails(following, Unavailable, "Stopped.");
    }

    [Theory]
    [InlineData(Replacement.Erase), InlineData(Replacement.RestoreThatLosesEvents)]
    [InlineData(Replacement.RestoreThatLosesNone)]
    public void An_erase_or_a_restore_ends_a_follower_without_a_further_event(Replacement way)
    {
        var replace = Prepare(way);
        var following = ReadInto(_seen, follows: true);
        Pass(seconds: 0);

        Do(replace);

        Assert.False(Fails(following, HistoryReplaced).IsTransient);
        Assert.Equal(3, _seen.Count);
    }

    [Theory]
    [InlineData(Replacement.Erase), InlineData(Replacement.RestoreThatLosesEvents)]
    public void No_read_and_no_query_mixes_two_histories(Replacement way)
    {
        var replace = Prepare(way);

        // Each page waits for its own task, because a task continues its second waiter on the thread pool.
        List<TaskCompletionSource> pages = [];
        Link.BeforeEach = request =>
        {
            if (request is not ReadPage { After: 1 }) return Task.CompletedTask;

            pages.Add(new());
            return pages[^1].Task;
        };
        var (reading, asking) = (ReadInto(_seen), At(2, new GetItems()));
        Pass(seconds: 0);
        Assert.Equal(2, pages.Count);
        Link.BeforeEach = _ => Task.CompletedTask;

        replace();
        AddEach("a", "b", "c");
        pages.ForEach(page => Do(page.SetResult));

        Fails(reading, HistoryReplaced);
        Fails(asking, HistoryReplaced);
        Assert.Single(_seen);
    }

    [Fact]
    public void A_query_gets_the_state_and_the_version_that_it_names()
    {
        AddEach("a", "b", "c", "d");

        Assert.Equal(
            ["", "a", "ab", "abc", "abcd"],
            Enumerable.Range(0, 5).Select(version => string.Concat(End(At(version, new GetItems())))));
        Assert.Equal("nobody at 2", End(At(2, new Sign([]))));
        Fails(At(5, new GetItems()), Invalid, "versions go from 0 to 4");
        Fails(At(-1, new GetItems()), Invalid);
        Fails(At(0, new GetFirstLetter()), Faulted, "ArgumentOutOfRangeException");
        Assert.False(Services.Instance.Loads.HasLoads);
    }

    [Fact]
    public void A_query_at_a_version_begins_with_no_snapshot_of_other_code()
    {
        AddEach("a", "b", "c", "d");
        Caller = NewCaller<LoudCartOfVersion2>();

        Assert.Equal(["A", "B", "C", "D"], End(At(4, new GetItems())));
    }

    [Fact]
    public void What_needs_deleted_events_fails_by_name_and_all_else_works()
    {
        AddEach("a", "b", "c", "d");
        Journal.Apply(new DeleteEvents(Ann, To: 3));

        Fails(ReadInto([], after: 2), EventsDeleted, "none up to version 3");
        Fails(ReadInto([], follows: true), EventsDeleted);
        Fails(At(2, new GetItems()), EventsDeleted);

        Assert.Single(End(ReadInto([], after: 3)));
        Assert.Equal([0, 3, 4], new[] { 0, 3, 4 }.Select(one => End(At(one, new GetItems())).Count));
    }

    [Fact]
    public void A_query_at_a_version_retries_until_its_timeout_or_its_cancellation()
    {
        AddEach("a");
        using var stop = new CancellationTokenSource();
        Link.BeforeEach = _ => throw new QueryFailedException("No server answers.");
        var (late, canceled) = (At(1, new GetItems()), At(1, new GetItems(), stop.Token));

        Do(stop.Cancel);
        Assert.Throws<CallCanceledException>(() => End(canceled));
        Pass(seconds: 20);
        var lucky = At(1, new GetItems());
        Pass(seconds: 11);
        Fails(late, Unavailable, "no answer within 30 s. No server answers.");
        Link.BeforeEach = _ => Task.CompletedTask;
        Pass(seconds: 1);

        Assert.Equal(["a"], End(lucky));
    }

    [Fact]
    public async Task A_client_that_was_written_for_an_earlier_release_names_what_it_lacks()
    {
        IAggregateClient<Cart> client = new EarlierClient();

        var failure = Assert.Throws<NotSupportedException>(() => client.ReadEventsAsync("ann"));

        Assert.StartsWith("EarlierClient does not implement ReadEventsAsync.", failure.Message);
        Assert.Throws<NotSupportedException>(() => client.FollowEventsAsync("ann"));
        await Assert.ThrowsAsync<NotSupportedException>(
            () => client.QueryAtVersionAsync("a", 1, new GetItems()));
    }

    [Fact]
    public async Task A_generated_mock_of_the_client_gets_old_and_new_calls()
    {
        var client = DispatchProxy.Create<IAggregateClient<Cart>, Mock>();

        await client.EraseAsync("ann");

        Assert.Empty(await client.ReadEventsAsync("ann").ToListAsync());
    }

    private async Task<T> At<T>(long version, IQuery<T> query, CancellationToken token = default)
    {
        await Services.Scheduler.Switch();
        return await Caller.QueryAtAsync<T>("ann", version, query, token).ConfigureAwait(false);
    }

    private void AddPages(int count) =>
        End(Send(new AddEvents([.. Enumerable.Repeat(new string('x', 39_000), count)])));

    // Stores three events, each of which fills a page.
    private Action Prepare(Replacement way)
    {
        var restore = Journal.Backup();
        AddPages(3);
        if (way == Replacement.RestoreThatLosesNone) restore = Journal.Backup();
        if (way == Replacement.Erase) return () => Journal.Apply(new EraseId(Ann));

        return () =>
        {
            restore();
            Journal.Machine.Apply(new CommittedCommand { LossTime = 1L << 51 });
        };
    }

    // The instance's mender drops an event whose serializer is unknown.
    private void StoreUnreadable(long number, int format)
    {
        using Packer content = new(), events = new();
        content.Number(format).Number(1).Text("entity").Text("").Number(999).Text("Gone");
        EventFields.Write(events, number, [], content.Written);
        Assert.IsType<Done>(Journal.Apply(new WriteEvents(Ann, Known: number - 1, events.ToArray())));
    }

    [SuppressMessage("Performance", "CA1852", Justification = "DispatchProxy derives from it.")]
    private class Mock : DispatchProxy
    {
        protected override object Invoke(MethodInfo? targetMethod, object?[]? args) =>
            targetMethod!.ReturnType == typeof(Task)
                ? Task.CompletedTask
                : AsyncEnumerable.Empty<AggregateEvent>();
    }

    private sealed class EarlierClient : IAggregateClient<Cart>
    {
        public Task<TAnswer> ExecuteAsync<TAnswer>(
            string id, ICommand<TAnswer> command, string? idempotencyKey,
            CancellationToken cancellationToken) =>
            Task.FromResult<TAnswer>(default!);

        public Task ExecuteAsync(
            string id, ICommand command, string? idempotencyKey, CancellationToken cancellationToken) =>
            Task.CompletedTask;

        public Task<TAnswer> QueryAsync<TAnswer>(
            string id, IQuery<TAnswer> query, CancellationToken cancellationToken) =>
            Task.FromResult<TAnswer>(default!);

        public Task EraseAsync(string id, CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
