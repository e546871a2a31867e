using System.Text;
using RaftAkka.Client;
using RaftAkka.Cluster.Aggregates.Deciding;
using RaftAkka.Cluster.Aggregates.Storing;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Snapshots;
using RaftAkka.Telemetry;

namespace RaftAkka.Cluster.Tests.Aggregates.Engine;

public sealed class LoadLimitTests : CartTest
{
    private const int LoadsMax = VirtualInstance.LoadsMax;

    private static readonly string[] Ids = [.. Enumerable.Range(10, 3 * LoadsMax).Select(n => $"{n}")];

    private readonly List<(string Id, TaskCompletionSource Release)> _held = [];

    [Fact]
    public void Queries_of_many_ids_load_a_limited_number_at_once()
    {
        StoreAndForget(Ids);
        Hold<FindSnapshot>();

        var queries = Array.ConvertAll(Ids, id => Ask(new GetItems(), id));
        Pass(seconds: 0);

        Assert.Equal(LoadsMax, ReleaseAll());
        Assert.All(queries, query => Assert.Single(End(query)));
    }

    [Fact]
    public void While_memory_is_short_messages_load_one_id_at_a_time()
    {
        StoreAndForget(Ids);
        Array.ForEach(Ids, id => Execute(new Give(id, "tea")));
        IsShortOfMemory = true;
        Hold<FindSnapshot>();

        Notify(Pending());

        Assert.Equal(1, ReleaseAll());
        Assert.Empty(Pending());
    }

    [Fact]
    public void The_limit_does_not_cover_handlers()
    {
        StoreAndForget(Ids);
        Array.ForEach(Ids, id => Execute(new Give(id, "tea", IsMailed: true)));
        IsShortOfMemory = true;

        Notify(Pending());

        Assert.Equal(Ids.Length, Provider.Calls.Count);
    }

    [Fact]
    public void Long_loads_hold_up_no_short_one()
    {
        StoreAndForget(["ann"]);
        StoreAndForget(Ids, new Spill(Events: 2, ItemLength: Page.BytesMax));
        Hold<ReadPage>();

        var queries = Array.ConvertAll(Ids, id => Ask(new GetItems(), id));

        Assert.Single(ItemsOf("ann"));
        Assert.Equal(LoadsMax / 4, ReleaseAll());
        Assert.All(queries, query => Assert.True(query.IsCompleted));
    }

    [Fact]
    public void When_memory_becomes_short_only_the_oldest_long_load_continues()
    {
        StoreAndForget(["ann", "bob"], new Spill(Events: 2, ItemLength: Page.BytesMax));
        Hold<FindSnapshot>();
        var queries = Array.ConvertAll(["ann", "bob"], id => Ask(new GetItems(), id));
        Pass(seconds: 0);

        IsShortOfMemory = true;
        Hold<ReadPage>();
        var firstPages = _held[..];
        _held.Clear();
        firstPages.ForEach(load => Do(load.Release.SetResult));

        Assert.Equal(1, ReleaseAll());
        Assert.All(queries, query => Assert.True(query.IsCompleted));
    }

    [Fact]
    public void A_large_snapshot_counts_as_several_loads_but_never_waits_for_good()
    {
        var limiter = new LoadLimiter(Services.Scheduler, loadsMax: 32, isShortOfMemory: () => false);
        int[] mebibytes = [20, 20, 1024, 1];
        var tickets = Array.ConvertAll(mebibytes, _ => new LoadLimiter.Ticket(limiter));

        var starts = tickets
            .Zip(mebibytes, (ticket, size) => ticket.WaitAsync(LoadLimiter.WeightOfLongLoad(size << 20)))
            .ToList();
        Assert.Equal([true, true, false, false], starts.Select(start => start.IsCompleted));
        Do(() => Array.ForEach(tickets[..2], ticket => ticket.Dispose()));

        Assert.Equal([true, true, true, false], starts.Select(start => start.IsCompleted));
    }

    [Fact]
    public void A_stream_of_light_loads_for_messages_does_not_keep_a_heavy_one_waiting()
    {
        var limiter = new LoadLimiter(Services.Scheduler, loadsMax: 8, isShortOfMemory: () => false);
        var light = Enumerable.Range(0, 10).Select(_ => new LoadLimiter.Ticket(limiter)).ToList();
        light.ForEach(ticket => ticket.WaitAsync(weight: 1));
        using var heavy = new LoadLimiter.Ticket(limiter);
        heavy.OnCaller();
        var start = heavy.WaitAsync(weight: 2);

        Do(() => light[..3].ForEach(ticket => ticket.Dispose()));

        Assert.True(start.IsCompleted);
    }

    [Fact]
    public void A_caller_takes_its_ids_load_past_those_of_messages()
    {
        StoreAndForget(Ids);
        Array.ForEach(Ids, id => Execute(new Give(id, "tea")));
        IsShortOfMemory = true;
        Hold<FindSnapshot>();
        Notify(Pending());

        _ = Send(new Add("jam"), id: Ids[^1]);
        Do(_held[0].Release.SetResult);

        Assert.Equal([$"cart-{Ids[0]}", $"cart-{Ids[^1]}"], _held.Select(load => load.Id));
    }

    [Fact]
    public void A_load_that_hangs_stops_counting_after_ten_seconds()
    {
        StoreAndForget(["ann", "bob"]);
        IsShortOfMemory = true;
        Link.HoldNext<FindSnapshot>();
        _ = Ask(new GetItems(), "ann");
        var other = Ask(new GetItems(), "bob");

        Pass(LoadLimiter.StallTimeout.TotalSeconds - 1);
        Assert.False(other.IsCompleted);
        Pass(seconds: 2);

        Assert.Single(End(other));
    }

    [Fact]
    public void A_load_that_fails_lets_the_next_one_run_and_is_logged()
    {
        StoreAndForget(["ann", "bob"]);
        IsShortOfMemory = true;
        Link.BeforeNext<FindSnapshot>(() => throw new QueryFailedException("No leader."));

        _ = Ask(new GetItems(), "ann");

        Assert.Single(ItemsOf("bob"));
        Assert.Matches("cart \"ann\" has failed .* No leader", FailedRead());
    }

    [Theory]
    [InlineData(typeof(ReadOutcomes)), InlineData(typeof(FindSnapshot)), InlineData(typeof(ReadIdStatus))]
    [InlineData(typeof(ReadMessages))]
    public void Each_failed_read_for_a_message_is_logged(Type read)
    {
        StoreAndForget(["bob"]);
        Execute(new Give("bob", "tea"));
        Link.BeforeEach = request =>
            request.GetType() == read ? throw new QueryFailedException("No leader.") : Task.CompletedTask;

        Notify(Pending());

        Assert.Single(Pending());
        Assert.Matches("cart \"bob\" has failed .* No leader", FailedRead());
    }

    [Fact]
    public void Slow_handlers_keep_no_permits_of_the_backlog()
    {
        Start<PayingCart>();
        Array.ForEach(["ann", "bob"], id => Execute(new Give(id, "tea", IsMailed: true)));
        TakeSharedPermits();

        Notify(Pending());

        Assert.Equal(2, Provider.Calls.Count);
    }

    [Fact]
    public void An_aggregate_in_memory_does_not_wait_for_the_loads_of_its_senders_other_recipients()
    {
        StoreAndForget(["bob"]);
        End(Send(new Add("jam"), id: "cy"));
        Array.ForEach(["bob", "cy"], id => Execute(new Give(id, "tea")));
        TakeSharedPermits();
        Hold<FindSnapshot>();

        Notify(Pending());

        Assert.Equal("cart/bob", Assert.Single(Pending()).Recipient);
    }

    [Fact]
    public void A_shard_that_stops_returns_its_permits()
    {
        Array.ForEach(["bob", "cy"], id => Execute(new Give(id, "tea")));
        TakeSharedPermits();
        Link.HoldNext<ReadOutcomes>();
        Notify(Pending());

        Shard.Stop();
        Shard = new AggregateShard(Services);
        Notify(Pending());

        Assert.Empty(Pending());
    }

    [Fact]
    public void A_failed_message_whose_notice_is_in_the_backlog_awaits_no_retry_and_runs_once()
    {
        Start<PayingCart>();
        Array.ForEach(["bob", "cy"], id => Execute(new Give(id, "tea", IsMailed: true)));
        var (toBob, toCy) = (Pending()[0], Pending()[1]);
        Services.Attempts.Add(new(toCy.Token, toCy.Due), failures: 1);
        TakeSharedPermits();
        var release = Link.HoldNext<ReadOutcomes>();

        Notify(toBob, toCy, toCy);
        Assert.False(Shard.AwaitsRetry(new("cy", toCy.Key, toCy.Token, toCy.Due)));
        Do(release);
        Do(() => Provider.Calls[^1].End.SetException(new IOException("No van.")));

        Assert.Equal(2, Provider.Calls.Count);
        Assert.True(Shard.AwaitsRetry(new("cy", toCy.Key, toCy.Token, toCy.Due)));
    }

    [Theory]
    [InlineData(64, 8), InlineData(384, 32), InlineData(65_536, 256)]
    public void The_limit_grows_with_the_heap(long mebibytes, int loads) =>
        Assert.Equal(loads, LoadLimiter.LoadsMaxFor(mebibytes << 20));

    private string? FailedRead() => Services.Warnings.FindRecent(LogId.AggregateReadFailed);

    // Each other sender then wakes one aggregate at a time.
    private void TakeSharedPermits()
    {
        for (var id = 0; id < NoticeBacklog.SharedPermits; id++)
            Services.Backlog.TryAdd(new("newsletter", NeedsLoad: true), $"{id}", (_, _, _) => { });
    }

    private void StoreAndForget(string[] ids, Spill? events = null)
    {
        foreach (var id in ids) End(Send(events ?? new Spill(Events: 1), id: id));
        Start<PayingCart>();
    }

    private void Hold<TRequest>() => Link.BeforeEach = request =>
    {
        if (request is not TRequest) return Task.CompletedTask;

        _held.Add((Encoding.UTF8.GetString(request.Scope.Span), new TaskCompletionSource()));
        return _held[^1].Release.Task;
    };

    /// <returns>The most requests that were held at once.</returns>
    private int ReleaseAll()
    {
        var most = 0;
        for (; _held is [var first, ..]; Do(first.Release.SetResult))
        {
            most = Math.Max(most, _held.Count);
            _held.RemoveAt(0);
        }

        return most;
    }
}
