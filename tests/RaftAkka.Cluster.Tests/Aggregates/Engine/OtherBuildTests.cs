using RaftAkka.Client;
using RaftAkka.Cluster.Aggregates.Storing;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Erasing;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Snapshots;
using RaftAkka.Telemetry;

namespace RaftAkka.Cluster.Tests.Aggregates.Engine;

/// <summary>
/// Each class of carts is a build, and all have one label. A snapshot is due after three events, and a short
/// history has up to four.
/// </summary>
public sealed class OtherBuildTests : CartTest
{
    private static readonly string[] Quiet = ["a", "b", "c", "d", "e"];
    private static readonly string[] Loud = ["A", "B", "C", "D", "E"];

    private string? Problem => Services.Warnings.FindRecent(LogId.AggregateSnapshotProblem);

    private string? Difference => Services.Warnings.FindRecent(LogId.AggregateStateReplaced);

    // The save of a snapshot reads only its last event.
    private IEnumerable<ReadPage> PagesOfReplays =>
        Link.Requests.OfType<ReadPage>().Where(page => page.To == long.MaxValue);

    [Fact]
    public void A_short_history_is_replayed_before_it_serves_and_only_once()
    {
        AddEach("a", "b", "c", "d");

        Deploy<LoudCart>();
        Assert.Equal(["A", "B", "C", "D"], ItemsOf());
        Assert.Equal((4, Services.Storing.Stamp), Newest());

        Deploy<LoudCart>();
        Assert.DoesNotContain(nameof(ReadPage), RequestsOf(() => ItemsOf()), StringComparison.Ordinal);

        Deploy<Cart>();
        Assert.Equal(["a", "b", "c", "d"], ItemsOf());
        Assert.Single(Journal.KindsOfKeys(), 'S');
    }

    [Fact]
    public void A_long_history_serves_from_the_snapshot_and_saves_none_until_its_replay_wins()
    {
        AddEach(Quiet);
        var old = Newest();
        Deploy<LoudCart>();
        var replay = Link.HoldNext<ReadPage>();

        Assert.Equal(["a", "b", "c", "D", "E"], ItemsOf());
        AddEach("f", "g", "h");
        Assert.Equal(old, Newest());
        Do(replay);

        Assert.Equal([.. Loud, "F", "G", "H"], ItemsOf());
        Assert.Equal(Services.Storing.Stamp, Newest().Stamp);
        Assert.Single(Journal.KindsOfKeys(), 'S');
        Assert.Matches("snapshot 3 .* in Contents.Items.*Raise StateVersion", Difference);
    }

    [Fact]
    public void A_replay_that_agrees_does_not_warn_and_is_not_repeated()
    {
        AddEach(Quiet);
        Deploy<CashCart>();
        ItemsOf();

        Assert.Null(Difference);
        Deploy<CashCart>();
        Assert.DoesNotContain(nameof(ReadPage), RequestsOf(() => ItemsOf()), StringComparison.Ordinal);
    }

    [Fact]
    public void A_write_that_was_open_during_the_replay_does_not_bring_the_old_state_back()
    {
        AddEach(Quiet);
        Deploy<LoudCart>();
        var (replay, write) = (Link.HoldNext<ReadPage>(), Link.HoldNext<StoreDecisions>());
        Do(() => _ = Send(new Add("f")));

        Do(replay);
        Do(write);

        Assert.Equal([.. Loud, "F"], ItemsOf());
    }

    [Fact]
    public void The_replay_wins_even_if_its_snapshot_cannot_be_saved()
    {
        AddEach(Quiet);
        Deploy<LoudCart>();
        Link.BeforeNext<StoreSnapshot>(() => throw new CommandNotAppliedException("The disk is full."));
        ItemsOf();

        Assert.Equal(Loud, ItemsOf());
    }

    [Theory]
    [InlineData(4), InlineData(2)]
    public void A_build_that_cannot_replay_keeps_the_snapshot_and_passes_it_on_as_unconfirmed(int shortMax)
    {
        AddEach("poison", "b", "c");
        Deploy<LoudCart>(shortMax);

        Assert.Equal(["poison", "b", "c"], ItemsOf());
        Assert.Matches("keeps snapshot 3 .* event 1 has thrown NotSupportedException", Problem);
        Assert.Null(Services.Warnings.FindRecent(LogId.AggregateNotLoaded));
        AddEach("d", "e", "f");
        Assert.Equal((6, Services.Storing.Stamp with { Build = default }), Newest());

        Deploy<Cart>(shortMax: 6);
        Assert.Equal(["poison", "b", "c", "d", "e", "f"], ItemsOf());
    }

    [Fact]
    public void A_failed_background_replay_is_not_repeated_at_each_load()
    {
        AddEach("poison", "b", "c", "d", "e");
        Deploy<LoudCart>();
        ItemsOf();

        Pass(seconds: 121);
        var requests = RequestsOf(() => ItemsOf());

        Assert.Contains(nameof(FindSnapshot), requests, StringComparison.Ordinal);
        Assert.DoesNotContain(nameof(ReadPage), requests, StringComparison.Ordinal);
    }

    [Fact]
    public void A_replay_that_loses_the_journal_warns_and_starts_again_with_a_later_call()
    {
        AddEach(Quiet);
        Deploy<LoudCart>();
        Link.BeforeNext<ReadPage>(() => throw new TimeoutException("No leader."));
        ItemsOf();
        Assert.Matches("background replay", Services.Warnings.FindRecent(LogId.AggregateReadFailed));

        Pass(seconds: 5);
        ItemsOf();

        Assert.Equal(Loud, ItemsOf());
    }

    [Fact]
    public void A_replay_does_not_bring_an_erased_state_back()
    {
        AddEach(Quiet);
        Deploy<LoudCart>();
        var replay = Link.HoldReplyToNext<ReadPage>();
        ItemsOf();
        Journal.Apply(new EraseId(Ann));
        AddEach("x");

        Do(replay);

        Assert.Equal(["X"], ItemsOf());
        Assert.DoesNotContain('S', Journal.KindsOfKeys());
    }

    [Fact]
    public void With_deleted_events_the_build_does_not_count()
    {
        AddEach("a", "b", "c", "d");
        Journal.Apply(new DeleteEvents(Ann, 1));

        Deploy<LoudCart>();

        Assert.Equal(["a", "b", "c", "D"], ItemsOf());
        Assert.Null(Problem);
    }

    [Fact]
    public void Two_builds_that_take_turns_at_one_id_replay_it_once()
    {
        AddEach(Quiet);
        var quiet = Shard;
        Deploy<LoudCart>();
        var loud = Shard;
        ItemsOf();
        var before = Link.Requests.Count;

        foreach (var turn in Enumerable.Range(0, 12))
        {
            Shard = turn % 2 == 0 ? quiet : loud;
            AddEach($"{turn}");
            Assert.Equal(turn % 2 == 0 ? Quiet : Loud, ItemsOf().Take(5));
            Pass(seconds: 1);
        }

        Assert.DoesNotContain(Link.Requests[before..], request => request is ReadPage { After: 0 });
    }

    [Fact]
    public void Replays_run_one_at_a_time_and_hold_up_no_load()
    {
        string[] ids = [.. Enumerable.Range(0, 2 * VirtualInstance.LoadsMax).Select(number => $"{number}")];
        Array.ForEach(ids, id => End(Send(new Spill(Events: 5, ItemLength: 1), id: id)));
        Deploy<LoudCart>();
        var first = Link.HoldNext<ReadPage>();

        Assert.All(ids, id => Assert.Equal("x", ItemsOf(id)[0]));
        Assert.Single(PagesOfReplays);
        Do(first);

        Assert.All(ids, id => Assert.Equal("X", ItemsOf(id)[0]));
    }

    [Fact]
    public void A_replay_that_hangs_is_named_and_lets_the_next_one_run()
    {
        AddEach(Quiet);
        End(Send(new Spill(Events: 5, ItemLength: 1), id: "bob"));
        Deploy<LoudCart>();
        Link.HoldNext<ReadPage>();
        ItemsOf();
        ItemsOf("bob");

        Pass(seconds: 61);

        Assert.Equal("X", ItemsOf("bob")[0]);
        Assert.Matches("cart \"ann\" has applied no page", Problem);
    }

    [Fact]
    public void A_shortage_of_memory_delays_a_replay_but_does_not_prevent_it()
    {
        AddEach(Quiet);
        Deploy<LoudCart>();
        IsShortOfMemory = true;
        ItemsOf();

        Pass(seconds: 9);
        Assert.Empty(PagesOfReplays);
        Pass(seconds: 2);

        Assert.Equal(Loud, ItemsOf());
    }

    [Fact]
    public void A_waiting_replay_leaves_the_snapshot_of_the_ids_next_home_alone()
    {
        AddEach(Quiet);
        Deploy<LoudCart>();
        IsShortOfMemory = true;
        ItemsOf();
        IsShortOfMemory = false;
        Deploy<CashCart>();
        ItemsOf();

        Pass(seconds: 11);

        Assert.Equal((5, Services.Storing.Stamp), Newest());
    }

    [Fact]
    public void A_short_history_of_many_megabytes_is_replayed_in_the_background()
    {
        for (var write = 0; write < 3; write++) End(Send(new Spill(Events: 1, ItemLength: 1_500_000)));
        Deploy<LoudCart>();
        IsShortOfMemory = true;

        Assert.Equal("x", End(Ask(new GetFirstLetter())));
        Pass(seconds: 11);

        Assert.Equal("X", End(Ask(new GetFirstLetter())));
    }

    [Theory]
    [InlineData(5), InlineData(2)]
    public void A_constructor_that_fails_once_does_not_keep_the_other_builds_state(int shortMax)
    {
        AddEach("a", "b", "c");
        Deploy<BlockingLoudCart>(shortMax);
        Provider.Block = () =>
        {
            Provider.Block = () => { };
            throw new IOException("The database is not up.");
        };
        Do(() => _ = Ask(new GetItems()));

        Pass(seconds: 6);
        ItemsOf();

        Assert.Equal(["A", "B", "C"], ItemsOf());
        Assert.Null(Problem);
    }

    [Fact]
    public void After_a_reloaded_setting_has_changed_the_initial_state_snapshots_belong_to_no_build()
    {
        Deploy<GiftCart>();
        Provider.Gifts = ["mug"];

        AddEach("a", "b", "c");

        Assert.Equal(default, Newest().Stamp.Build);
        Assert.Matches("initial state of .*GiftCart differs", Problem);
    }

    private void Deploy<TCart>(int shortMax = 4)
    {
        Start<TCart>();
        Services.Storing.ShortHistoryMax = shortMax;
    }

    private (long SequenceNr, SnapshotStamp Stamp) Newest()
    {
        var found = End(Journal.Client.QueryAsync(new FindSnapshot(Ann, new(0, long.MaxValue)), default));
        return (found.Header!.Value.SequenceNr, SnapshotStamp.Of(found.LastBytes.Span));
    }
}
