using RaftAkka.Client;
using RaftAkka.Cluster.Aggregates.Copies;
using RaftAkka.Cluster.Aggregates.Storing;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Snapshots;

namespace RaftAkka.Cluster.Tests.Aggregates.Engine;

/// <summary>When an instance with a replica asks the home. A snapshot is due after three events.</summary>
public sealed class CopyFallbackTests : CopyTest
{
    [Fact]
    public void An_instance_that_may_not_host_the_class_or_that_stops_runs_none_of_its_code()
    {
        AddEach("a");
        MayHost = false;
        FromHome();
        (MayHost, IsStopping) = (true, true);
        FromHome();

        Assert.Equal((0, 0), (Barriers.Count, Local.Table.Bytes));
    }

    [Fact]
    public void Only_the_first_queries_wait_for_a_replica_that_lags()
    {
        AddEach("a");
        FromCopy();
        Lags = true;
        AddEach("b");
        var (first, second) = (AskHere(new GetItems()), AskHere(new GetItems()));

        Pass(seconds: 0.25);

        Assert.Equal(["a", "b"], End(first));
        Assert.Equal(["a", "b"], End(second));
        Assert.Equal(["a", "b"], FromHome());
        CatchUp();
        Assert.Equal(["a", "b"], FromCopy());
    }

    [Fact]
    public void A_late_barrier_neither_confirms_a_later_query_nor_ends_the_lag()
    {
        AddEach("a");
        FromCopy();
        Lags = true;
        _ = AskHere(new GetItems());
        var late = Barriers[^1];
        Pass(seconds: 0.25);
        FromHome();
        Pass(ReadRounds.Timeout.TotalSeconds);

        Do(() => late.OnEnd(hasPassed: true));
        Do(() => Barriers[^1].OnEnd(hasPassed: true));

        FromHome();
    }

    [Fact]
    public void Without_a_leader_queries_go_home_at_once_and_probe_rarely()
    {
        AddEach("a");
        FromCopy();
        (HasLeader, var before) = (false, Barriers.Count);

        FromHome();
        FromHome();
        Assert.Equal(before + 1, Barriers.Count);

        HasLeader = true;
        Pass(ReadRounds.Timeout.TotalSeconds);
        FromHome();
        FromCopy();
    }

    [Fact]
    public void A_copy_begins_at_its_own_snapshot_and_saves_none()
    {
        AddEach("a", "b", "c", "d", "e");
        Local.Services.Storing.ShortHistoryMax = 0;

        Assert.Equal("ReadOutcomes FindSnapshot", RequestsOf(() => Assert.Equal(5, FromCopy().Count)));
        AddEach("f", "g", "h");
        Assert.Equal("", RequestsOf(() => Assert.Equal(8, FromCopy().Count)));
    }

    [Fact]
    public void A_copy_replays_a_short_history_whose_snapshot_is_of_another_build_and_saves_its_own()
    {
        AddEach("a", "b", "c", "d");
        StartReader<LoudCart>();

        var requests = RequestsOf(() => Assert.Equal(["A", "B", "C", "D"], FromCopy()));

        Assert.Equal(
            "ReadOutcomes FindSnapshot FindSnapshot ReadPage ReadPage StoreSnapshot RemoveSnapshots",
            requests);
    }

    [Theory]
    [InlineData(2), InlineData(4)]
    public void A_long_history_without_an_own_snapshot_stays_at_the_home(int events)
    {
        AddEach([.. "abcd"[..events].Select(letter => $"{letter}")]);
        StartReader<LoudCart>();
        Local.Services.Storing.ShortHistoryMax = 1;

        Assert.Equal("ReadOutcomes FindSnapshot ReadIdStatus", RequestsOf(() => FromHome()));
        Assert.Equal("ReadIdStatus", RequestsOf(() => FromHome()));
    }

    [Fact]
    public void Deleted_events_under_the_snapshot_of_another_build_stay_at_the_home()
    {
        AddEach("a", "b", "c", "d");
        Journal.Apply(new DeleteEvents(Ann, To: 3));
        StartReader<LoudCart>();

        Assert.Equal(["a", "b", "c", "d"], FromHome());
    }

    [Fact]
    public void A_release_that_cannot_load_an_event_asks_the_home_and_warns_of_nothing()
    {
        AddEach("poison");
        StartReader<LoudCart>();

        Assert.Equal(["poison"], FromHome());
        Assert.Empty(Log.Lines);
    }

    [Fact]
    public void A_release_that_cannot_apply_a_new_event_asks_the_home_from_then_on()
    {
        StartReader<LoudCart>();
        AddEach("a");
        Assert.Equal(["A"], FromCopy());

        AddEach("poison");

        Assert.Equal(["a", "poison"], FromHome());
        Assert.Equal("ReadIdStatus", RequestsOf(() => FromHome()));
    }

    [Fact]
    public void A_handler_that_fails_here_runs_at_the_home()
    {
        Start<PayingCart>();
        StartReader<PayingCart>();
        AddEach("a");
        Provider.Block = () =>
        {
            if (SentHome == 0) throw new IOException("The old release fails.");
        };

        Assert.Equal(1, End(AskHere<int>(new Weigh("tea"))));
        Assert.Equal(1, SentHome);
        Assert.Empty(Log.Lines);
        FromCopy();
    }

    [Fact]
    public void A_client_that_may_not_read_the_id_gets_no_copy_and_tries_again_later()
    {
        AddEach("a");
        Link.BeforeNext<ReadOutcomes>(() => throw new NotPermittedException("The role lacks the id."));

        FromHome();
        FromHome();

        Pass(seconds: 120);
        FromCopy();
    }

    [Fact]
    public void A_slow_load_delays_only_its_first_queries_and_serves_when_it_ends()
    {
        AddEach("a");
        var load = Link.HoldNext<FindSnapshot>();
        var read = AskHere(new GetItems());

        Pass(CopyLoop.ComputeTimeout.TotalSeconds);

        Assert.Equal(["a"], End(read));
        FromHome();
        Do(load);
        FromCopy();
    }

    [Fact]
    public void An_apply_that_hangs_holds_up_no_query_for_long()
    {
        StartReader<BlockingCart>();
        AddEach("a");
        FromCopy();
        AddEach("b");
        Task? read = null;
        Provider.Block = () =>
        {
            Provider.Block = () => { };
            Pass(CopyLoop.ComputeTimeout.TotalSeconds);
            Assert.True(read!.IsCompletedSuccessfully);
            FromHome();
        };

        read = AskHere(new GetItems());
        Pass(seconds: 0);

        Assert.Equal(2, SentHome);
        Assert.Equal(["a", "b"], FromCopy());
    }
}
