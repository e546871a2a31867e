using RaftAkka.Client;
using RaftAkka.Cluster.Aggregates;
using RaftAkka.Cluster.Aggregates.Storing;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Snapshots;

namespace RaftAkka.Cluster.Tests.Aggregates.Engine;

/// <summary>What a load from the local replica asks of the journal, and the limits that it keeps.</summary>
public sealed class LocalLoadTests : LocalLoadTest
{
    [Theory]
    [InlineData(1), InlineData(3), InlineData(4)]
    public void A_cold_command_sends_only_its_write_and_shares_a_recent_round(int events)
    {
        AddEach([.. "abcd"[..events].Select(letter => $"{letter}")]);
        StartLocal<Cart>();
        var rounds = Barriers.Count;

        Assert.Equal("StoreDecisions", RequestsOf(() => Assert.Equal(events + 1, End(Send(new Add("x"))))));
        Assert.Equal(rounds, Barriers.Count);
    }

    [Fact]
    public void A_cold_message_reads_only_itself()
    {
        AddEach("a");
        Execute(new Give("ann", "gift"), id: "bob");
        StartLocal<Cart>();

        Assert.Equal("ReadMessages StoreDecisions", RequestsOf(() => Notify(Pending())));
        Assert.Equal(["a", "gift"], ItemsOf());
    }

    [Fact]
    public void A_first_query_takes_one_round_and_no_request_at_a_copy_and_at_the_home()
    {
        AddEach("a", "b", "c", "d");
        StartLocal<Cart>();
        var rounds = Barriers.Count;

        Assert.Equal("", RequestsOf(() => Assert.Equal(4, FromCopy().Count)));
        Assert.Equal("", RequestsOf(() => Assert.Equal(4, ItemsOf().Count)));
        Assert.Equal(rounds + 2, Barriers.Count);
    }

    [Fact]
    public void A_long_history_and_a_large_snapshot_load_locally_and_no_view_is_open_during_apply()
    {
        for (var write = 0; write < 3; write++) End(Send(new Spill(Events: 1, ItemLength: 300_000)));
        StartLocal<BlockingLoudCart>();
        var openViews = 0;
        Provider.Block = () => openViews += Replica.Open;

        var replay = RequestsOf(() => Assert.Equal("X", End(Ask(new GetFirstLetter()))));
        StartLocal<BlockingLoudCart>();
        var fromSnapshot = RequestsOf(() => Assert.Equal("X", End(Ask(new GetFirstLetter()))));

        Assert.Equal("ReadPage StageChunk StoreSnapshot RemoveSnapshots", replay);
        Assert.Equal(("", 0, 0), (fromSnapshot, openViews, Replica.Open));
    }

    [Fact]
    public void A_load_continues_at_the_leader_when_the_replica_stops_answering()
    {
        End(Send(new Spill(Events: 2, ItemLength: 50_000)));
        StartLocal<BlockingCart>();
        Provider.Block = () => IsReadable = false;

        Assert.Equal("ReadPage ReadIdStatus", RequestsOf(() => Assert.Equal(2, ItemsOf().Count)));
    }

    [Fact]
    public void While_the_replica_lags_only_the_first_load_waits_and_all_ask_the_leader()
    {
        AddEach("a");
        StartLocal<Cart>();
        Lags = true;
        Pass(ReplicaAccess.LagMax.TotalSeconds);
        var first = Send(new Add("b"));

        Assert.Contains(nameof(ReadOutcomes), RequestsOf(() => Pass(0.25)), StringComparison.Ordinal);
        Assert.Equal(2, End(first));
        Assert.Equal("ReadOutcomes StoreDecisions", RequestsOf(() => End(Send(new Add("c"), id: "bob"))));

        CatchUp();
        Assert.Equal("StoreDecisions", RequestsOf(() => End(Send(new Add("d"), id: "cy"))));
    }

    [Fact]
    public void A_client_that_may_not_read_the_whole_class_never_reads_the_replica()
    {
        AddEach("a");
        Link.BeforeEach = request => request is JournalQuery && !request.Scope.Span.StartsWith("cart-b"u8)
            ? throw new NotPermittedException("The role lacks the id.")
            : Task.CompletedTask;
        Start<Cart>();
        GiveReplica(Services);
        GiveReplica(Local.Services);

        Fails(AskHere(new GetItems()), AggregateFailure.Faulted, "The role lacks the id.");
        Pass(2 * ReadPermission.Life.TotalSeconds);

        Assert.Equal("ReadOutcomes StoreDecisions", RequestsOf(() => End(Send(new Add("b"), id: "bob"))));
        Assert.Equal(0, LocalReads);
    }

    [Fact]
    public void A_role_that_loses_the_class_stops_reading_the_replica()
    {
        AddEach("a");
        StartLocal<Cart>();
        Link.BeforeEach = _ => throw new NotPermittedException("The role lacks the id.");

        Pass(ReadPermission.Life.TotalSeconds);

        Fails(AskHere(new GetItems()), AggregateFailure.Faulted, "The role lacks the id.");
    }

    [Fact]
    public void A_load_waits_for_the_limiter_unless_its_id_is_new_and_then_reads_again()
    {
        AddEach("a");
        StartLocal<Cart>();
        var others = Enumerable.Range(0, VirtualInstance.LoadsMax)
            .Select(_ => new LoadLimiter.Ticket(Services.Instance.Loads)).ToList();
        others.ForEach(load => load.WaitAsync(weight: 0));

        var add = Send(new Add("b"));
        End(Send(new Add("c"), id: "bob"));

        Assert.False(add.IsCompleted);
        var reads = LocalReads;
        Do(others[0].Dispose);
        Assert.Equal(2, End(add));
        Assert.True(LocalReads > reads);
    }

    [Fact]
    public void A_copy_saves_its_replay_so_that_neither_another_copy_nor_the_home_repeats_it()
    {
        AddEach("a", "b", "c", "d");
        StartLocal<LoudCart>();
        Assert.Equal(["A", "B", "C", "D"], FromCopy());

        StartLocal<LoudCart>();
        var reads = LocalReads;

        Assert.Equal("", RequestsOf(() => Assert.Equal(FromCopy(), ItemsOf())));
        Assert.Equal(reads + 2, LocalReads);
        Assert.Single(Journal.KindsOfKeys(), 'S');
    }

    [Theory]
    [InlineData(true), InlineData(false)]
    public void The_save_of_a_copy_removes_no_snapshot_of_an_actor(bool isKept)
    {
        AddEach("a");
        SaveAsActor(1, ["gift", "a"], (long)(isKept ? SnapshotVerdict.Kept : SnapshotVerdict.Superseded));
        Services.Snapshots.Interval = 100;
        AddEach("b", "c", "d");
        StartLocal<Cart>();

        Assert.Equal(isKept ? "gift" : "a", FromCopy()[0]);

        Assert.Equal(2, Journal.KindsOfKeys().Count(kind => kind == 'S'));
    }

    [Fact]
    public void The_snapshots_of_many_replays_wait_for_each_other_but_not_beyond_an_erase()
    {
        var ids = Enumerable.Range(0, SnapshotWriter.SavesOfLoadsMax + 5).Select(at => $"c{at}").ToList();
        ids.ForEach(id => End(Send(new Spill(Events: 3, ItemLength: 1), id: id)));
        StartLocal<LoudCart>();
        Link.Requests.Clear();
        var held = HoldSaves();

        ids.ForEach(id => FromCopy(id));
        Assert.Equal(SnapshotWriter.SavesOfLoadsMax, held.Count);
        Erase(ids[^1]);
        while (held.TryPop(out var save)) Do(save.SetResult);

        Assert.Equal(ids.Count - 1, Link.Requests.Count(one => one is StoreSnapshot));
        Assert.Empty(Log.Lines);
    }

    [Theory]
    [InlineData(false, SnapshotWriter.SavesOfLoadsMax + 11), InlineData(true, SnapshotWriter.SavesMax)]
    public void Waiting_snapshots_have_a_budget_and_none_waits_while_memory_is_short(bool isShort, int saved)
    {
        var ids = Enumerable.Range(0, SnapshotWriter.SavesOfLoadsMax + 12).Select(at => $"c{at}").ToList();
        Services.Snapshots.Interval = 100;
        foreach (var (at, id) in ids.Index())
            End(Send(new Spill(3, ItemLength: at < SnapshotWriter.SavesOfLoadsMax ? 1 : 133_000), id: id));
        StartLocal<Cart>();
        IsShortOfMemory = isShort;
        var held = HoldSaves();

        ids.ForEach(id => End(Ask(new GetFirstLetter(), id)));
        while (held.TryPop(out var save)) Do(save.SetResult);

        Assert.Equal(saved, Link.Requests.Count(one => one is StoreSnapshot));
    }

    [Fact]
    public void A_copy_leaves_the_snapshot_of_code_that_has_saved_since_its_start()
    {
        StartLocal<LoudCart>();
        Pass(seconds: 1);
        AtRival(() => AddEach("a", "b", "c"));

        Assert.Equal("", RequestsOf(() => Assert.Equal(["A", "B", "C"], FromCopy())));
    }

    [Fact]
    public void A_role_that_may_only_read_tries_one_save()
    {
        foreach (var id in (string[])["ann", "bob"]) End(Send(new Spill(Events: 3, ItemLength: 1), id: id));
        StartLocal<LoudCart>();
        Link.BeforeNext<StoreSnapshot>(() => throw new NotPermittedException("The role may not write."));

        FromCopy();

        Assert.Equal("", RequestsOf(() => FromCopy("bob")));
    }

    [Fact]
    public void Only_the_first_call_of_an_id_that_cannot_be_replayed_reads_the_replica()
    {
        AddEach("poison");
        StartLocal<LoudCart>();
        Fails(Send(new Add("a")), AggregateFailure.Faulted, "No poison.");
        var reads = LocalReads;

        Fails(Send(new Add("a")), AggregateFailure.Faulted, "No poison.");

        Assert.Equal(reads, LocalReads);
    }

    [Fact]
    public void Deleted_events_under_the_snapshot_of_other_code_are_left_to_the_leaders_load()
    {
        AddEach("a", "b", "c", "d");
        Journal.Apply(new DeleteEvents(Ann, To: 1));
        StartLocal<LoudCart>();

        Assert.Equal(["a", "b", "c", "D"], FromHome());
    }

    // The latest save ends first. Over eight large ones at once would wait on the real thread pool.
    private Stack<TaskCompletionSource> HoldSaves()
    {
        var held = new Stack<TaskCompletionSource>();
        Link.BeforeEach = request =>
        {
            if (request is not StoreSnapshot) return Task.CompletedTask;

            held.Push(new TaskCompletionSource());
            return held.Peek().Task;
        };
        return held;
    }
}
