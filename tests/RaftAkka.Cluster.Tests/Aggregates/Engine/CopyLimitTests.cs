using RaftAkka.Cluster.Aggregates;
using RaftAkka.Cluster.Aggregates.Deciding;
using RaftAkka.Cluster.Aggregates.Overload;
using RaftAkka.Cluster.Aggregates.Storing;
using RaftAkka.Persistence.Snapshots;
using RaftAkka.Telemetry;

namespace RaftAkka.Cluster.Tests.Aggregates.Engine;

/// <summary>The memory of copies, and the limits and timeouts of their queries.</summary>
public sealed class CopyLimitTests : CopyTest
{
    private const int BytesMax = 16 << 10;

    [Fact]
    public void A_full_table_keeps_its_copies_and_takes_others_when_those_are_idle()
    {
        StartReader<Cart>(BytesMax);
        var ids = Enumerable.Range(0, 10).Select(number => $"c{number}").ToList();
        ids.ForEach(id => Fill(id, length: 600));

        ids.ForEach(id => End(AskHere(new GetItems(), id)));

        Assert.InRange(Local.Table.Bytes, BytesMax / 2, BytesMax);
        Assert.InRange(Local.Count, 1, ids.Count - 1);
        FromCopy(ids[0]);
        Assert.Equal("ReadIdStatus", RequestsOf(() => FromHome(ids[^1])));
        Pass(2 * AggregateShard.Generation.TotalSeconds);
        Assert.Equal((0, 0), (Local.Table.Bytes, Local.Count));
        FromCopy(ids[^1]);
        Assert.Equal(1, Local.Count);
    }

    [Fact]
    public void A_state_that_grows_beyond_its_share_goes_back_to_the_home()
    {
        StartReader<Cart>(BytesMax);
        Fill("ann", length: 100);
        FromCopy();

        Fill("ann", length: 1500);

        Assert.Equal(2, FromCopy().Count);
        FromHome();
    }

    [Fact]
    public void Waiting_writes_count_and_too_many_drop_their_copy()
    {
        StartReader<Cart>(BytesMax);
        AddEach("a");
        FromCopy();
        var before = Local.Table.Bytes;

        Fill("ann", length: 1200);
        Assert.InRange(Local.Table.Bytes - before, 1200, 1500);
        Fill("ann", length: 1200);

        Assert.Equal(0, Local.Table.Bytes);
    }

    [Fact]
    public void A_copy_that_is_written_but_no_longer_read_is_dropped_early()
    {
        AddEach("a");
        FromCopy();
        Fill("ann", length: 2000);
        Assert.NotEqual(0, Local.Table.Bytes);

        Pass(seconds: 1);
        AddEach("b");

        Assert.Equal(0, Local.Table.Bytes);
        Assert.Equal(3, FromCopy().Count);
    }

    [Fact]
    public void An_unknown_id_leaves_nothing()
    {
        Assert.Empty(FromCopy("nobody"));
        Assert.Equal(0, Local.Table.Bytes);
    }

    [Fact]
    public void While_memory_is_short_no_copy_is_loaded()
    {
        AddEach("a");
        IsShortOfMemory = true;

        FromHome();

        Assert.Equal(0, Local.Table.Bytes);
    }

    [Fact]
    public void A_load_waits_for_the_limiter_of_its_instance()
    {
        AddEach("a");
        var others = Enumerable.Range(0, VirtualInstance.LoadsMax)
            .Select(_ => new LoadLimiter.Ticket(Local.Services.Instance.Loads)).ToList();
        others.ForEach(load => load.WaitAsync(weight: 0));

        var read = AskHere(new GetItems());

        Assert.DoesNotContain(nameof(FindSnapshot), RequestsOf(() => Pass(0.5)), StringComparison.Ordinal);
        Do(others[0].Dispose);
        Assert.Equal(["a"], End(read));
        Assert.Equal(0, SentHome);
    }

    [Fact]
    public void A_copy_that_would_need_a_long_replay_gives_up_without_waiting_for_other_replays()
    {
        AddEach("a", "b", "c");
        StartReader<LoudCart>();
        Local.Services.Storing.ShortHistoryMax = 2;
        using var replay = new LoadLimiter.Ticket(Local.Services.Instance.Loads);
        replay.WaitAsync(weight: VirtualInstance.LoadsMax);

        FromHome();
    }

    [Fact]
    public void Loads_whose_queries_have_gone_home_do_not_pile_up_in_the_limiter()
    {
        var ids = Enumerable.Range(0, 300).Select(number => $"c{number}").ToList();
        ids.ForEach(id => Fill(id, length: 1));
        Link.Requests.Clear();
        var others = Enumerable.Range(0, VirtualInstance.LoadsMax)
            .Select(_ => new LoadLimiter.Ticket(Local.Services.Instance.Loads)).ToList();
        others.ForEach(load => load.WaitAsync(weight: 0));
        var reads = ids.ConvertAll(id => AskHere(new GetItems(), id));
        Pass(seconds: 1);
        Assert.All(reads, read => Assert.True(read.IsCompletedSuccessfully));

        var requests = RequestsOf(() => Do(() => others.ForEach(load => load.Dispose())));

        Assert.Equal(256, requests.Split(' ').Count(name => name == nameof(FindSnapshot)));
        FromCopy(ids[^1]);
    }

    [Fact]
    public void Too_many_queries_of_one_id_are_refused_as_at_the_home()
    {
        AddEach("a");
        Lags = true;
        var reads = Enumerable.Range(0, QueueLimits.WaitingMax)
            .Select(_ => AskHere(new GetItems())).ToList();

        Fails(AskHere(new GetItems()), AggregateFailure.Overloaded, "1000 requests wait at the cart \"ann\"");

        CatchUp();
        Assert.All(reads, read => Assert.True(read.IsCompletedSuccessfully));
        Assert.Equal((0, 0), (SentHome, Local.Services.Instance.Waiting.Count));
    }

    [Fact]
    public void A_handler_that_hangs_fails_its_query_at_the_timeout_and_runs_nowhere_else()
    {
        StartReader<PayingCart>();
        AddEach("a");
        var hung = AskHere<int>(new Weigh("tea"));
        var behind = AskHere(new GetItems());
        List<(string, string, bool)> slow = [];
        Provider.Block = () =>
        {
            Pass(Options.HandlerTimeout.TotalSeconds - 0.5);
            Assert.False(hung.IsCompleted || behind.IsCompleted);
            slow = Local.FindSlowerThan(Seconds(5));
            Pass(seconds: 0.5);
            Assert.True(hung.IsCompleted && behind.IsCompleted);
        };

        Fails(hung, AggregateFailure.Faulted, "has not ended within");

        Assert.Equal(["a"], End(behind));
        Assert.Equal([("ann", "The handler of Weigh at the cart \"ann\" has run for 9 s.", false)], slow);
        Assert.NotNull(Local.Services.Warnings.FindRecent(LogId.AggregateHandlerHangs));
        Assert.Equal((0, 0), (SentHome, Local.Services.Instance.Waiting.Count));
    }

    [Fact]
    public void A_query_ends_at_its_call_timeout()
    {
        Options.CallTimeout = Seconds(0.1);
        Lags = true;
        var read = AskHere(new GetItems());

        Pass(seconds: 0.1);

        Fails(read, AggregateFailure.Unavailable, "no answer within 0.1 s");
        Assert.Equal(0, SentHome);
    }

    [Fact]
    public void A_canceled_query_ends_at_once_and_runs_no_handler()
    {
        StartReader<PayingCart>();
        var runs = 0;
        (Provider.Block, Lags) = (() => runs++, true);
        using var stop = new CancellationTokenSource();
        var read = AskHere<int>(new Weigh("tea"), token: stop.Token);

        Do(stop.Cancel);

        Assert.True(read.IsCanceled);
        CatchUp();
        Assert.Equal((0, 0, 0), (runs, SentHome, Local.Services.Instance.Waiting.Count));
    }

    [Fact]
    public void The_end_of_the_instance_releases_the_queries_that_wait()
    {
        AddEach("a");
        Lags = true;
        var read = AskHere(new GetItems());
        Pass(seconds: 0);

        Local.Close();

        Assert.Equal(["a"], End(read));
        FromHome();
    }

    private void Fill(string id, int length) => End(Send(new AddAll([new string('x', length)]), id: id));
}
