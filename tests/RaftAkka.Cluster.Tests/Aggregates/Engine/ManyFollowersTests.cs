using System.Collections.Immutable;
using RaftAkka.Client;
using RaftAkka.Cluster.Aggregates;
using RaftAkka.Persistence.Erasing;
using RaftAkka.Persistence.Events;
using static RaftAkka.Cluster.Aggregates.AggregateFailure;

namespace RaftAkka.Cluster.Tests.Aggregates.Engine;

/// <summary>What many readers of histories cost the journal, and the other calls of their instance.</summary>
public sealed class ManyFollowersTests : CartTest
{
    private const int Many = 50;

    private readonly List<TaskCompletionSource> _heldPages = [];

    public ManyFollowersTests()
    {
        Start<SignedCart>();
        Caller = NewCaller<SignedCart>();
    }

    [Fact]
    public void An_event_costs_one_request_for_all_followers_of_its_id()
    {
        var early = Follow(Many);
        End(Send(new Add("other"), id: "bob"));
        var late = Follow(Many);
        AddEach("a");

        Assert.Equal("StoreDecisions PollPage", RequestsOf(() => AddEach("b")));

        Assert.All([.. early, .. late], seen => Assert.Equal([1, 2], seen.Select(one => one.Version)));
    }

    [Fact]
    public void A_canceled_follower_leaves_the_poll_to_the_others()
    {
        using var stop = new CancellationTokenSource();
        var first = ReadInto([], follows: true, token: stop.Token);
        Pass(seconds: 0);
        var second = Follow(1)[0];

        Do(stop.Cancel);
        AddEach("a");

        Assert.Throws<CallCanceledException>(() => End(first));
        Assert.Single(second);
    }

    [Fact]
    public void Large_events_arrive_once_and_in_order_between_small_ones()
    {
        var seen = Follow(1)[0];

        AddEach("a");
        End(Send(new AddEvents([new string('x', 39_000), new string('y', 39_000), "d"])));
        AddEach("e");

        Assert.Equal([1, 2, 3, 4, 5], seen.Select(one => one.Version));
    }

    [Fact]
    public void A_follower_gets_no_event_that_follows_an_erase_between_two_polls()
    {
        List<AggregateEvent> seen = [];
        var following = ReadInto(seen, follows: true);
        Pass(seconds: 0);
        var nextPoll = Link.HoldNext<PollPage>();
        AddEach("a");

        Do(() => Journal.Apply(new EraseId(Ann)));
        AddEach("b");
        Do(nextPoll);

        Fails(following, HistoryReplaced);
        Assert.Single(seen);
    }

    [Fact]
    public void Followers_that_catch_up_read_few_pages_at_once_and_hold_up_no_other_call()
    {
        AddEach("a");
        End(Send(new Add("other"), id: "bob"));
        HoldPagesOfAnn();

        var followers = Follow(Many);
        var reading = ReadInto([], id: "bob");
        Pass(seconds: 0);

        Assert.Equal(VirtualInstance.LoadsMax / 4, _heldPages.Count);
        Assert.Single(End(Caller.QueryAtAsync<ImmutableList<string>>("bob", 1, new GetItems(), default)));
        Do(_heldPages[0].SetResult);
        Assert.Single(End(reading));
        Assert.Equal(1, followers.Sum(seen => seen.Count));

        Link.BeforeEach = _ => Task.CompletedTask;
        _heldPages[1..].ForEach(page => Do(page.SetResult));
        Assert.All(followers, seen => Assert.Single(seen));
    }

    [Fact]
    public void Followers_that_wait_to_retry_hold_up_no_other_read()
    {
        AddEach("a");
        End(Send(new Add("other"), id: "bob"));
        Link.BeforeEach = request => request is ReadPage read && read.Name.Span.SequenceEqual(Ann)
            ? Task.FromException(new QueryFailedException("No leader is known."))
            : Task.CompletedTask;

        var followers = Follow(Many);
        var reading = ReadInto([], id: "bob");
        Pass(seconds: 0);

        Assert.True(reading.IsCompletedSuccessfully);
        Link.BeforeEach = _ => Task.CompletedTask;
        Pass(seconds: 1);
        Assert.All(followers, seen => Assert.Single(seen));
    }

    [Fact]
    public void Each_follower_gets_a_short_first_page_before_any_gets_the_rest()
    {
        End(Send(new AddEvents([.. Enumerable.Repeat("a", 150)])));

        var followers = Follow(Many);

        Assert.Equal(
            [.. Enumerable.Repeat(0L, Many), .. Enumerable.Repeat(100L, Many)],
            Link.Requests.OfType<ReadPage>().TakeLast(2 * Many).Select(read => read.After));
        Assert.All(followers, seen => Assert.Equal(150, seen.Count));
    }

    [Fact]
    public void A_read_that_waits_for_other_reads_ends_at_its_timeout_or_its_cancellation()
    {
        AddEach("a");
        HoldPagesOfAnn();
        using var stop = new CancellationTokenSource();
        var reads = Enumerable.Range(0, Many).Select(_ => ReadInto([])).ToList();
        Pass(seconds: 0);
        var (late, canceled) = (ReadInto([]), ReadInto([], token: stop.Token));
        Pass(seconds: 0);

        Do(stop.Cancel);
        Assert.Throws<CallCanceledException>(() => End(canceled));
        Pass(seconds: 31);

        Fails(late, Unavailable, "It has waited 30 s for the other reads");
        Assert.Contains(reads, read => !read.IsCompleted);
    }

    private List<List<AggregateEvent>> Follow(int count)
    {
        var followers = Enumerable.Range(0, count).Select(_ => new List<AggregateEvent>()).ToList();
        followers.ForEach(seen => _ = ReadInto(seen, follows: true));
        Pass(seconds: 0);
        return followers;
    }

    private void HoldPagesOfAnn() => Link.BeforeEach = request =>
    {
        if (request is not ReadPage read || !read.Name.Span.SequenceEqual(Ann)) return Task.CompletedTask;

        _heldPages.Add(new());
        return _heldPages[^1].Task;
    };
}
