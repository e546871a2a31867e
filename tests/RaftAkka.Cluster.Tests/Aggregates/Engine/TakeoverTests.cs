using System.Collections.Immutable;
using Akka.Serialization;
using RaftAkka.Client;
using RaftAkka.Cluster.Aggregates;
using RaftAkka.Persistence.AkkaInternals;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Erasing;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Moving;
using RaftAkka.Persistence.Snapshots;
using RaftAkka.Telemetry;
using static RaftAkka.Cluster.Aggregates.AggregateFailure;

namespace RaftAkka.Cluster.Tests.Aggregates.Engine;

/// <summary>The state of an actor, under another name than that of the cart.</summary>
internal sealed record Trolley(ImmutableList<string> Items);

internal sealed record CountedContents(ImmutableList<string> Items, int Letters = 0);

/// <summary>Its state has a member that the actor's had not.</summary>
internal sealed class CountingCart : Aggregate<CountedContents>
{
    public CountingCart()
        : base(new CountedContents([])) =>
        HandleQuery<GetItems, ImmutableList<string>>((cart, _) => [.. cart.Items, $"{cart.Letters}"]);

    protected override CountedContents Apply(CountedContents state, object stored) =>
        new(state.Items.AddRange(((Added)stored).Items), state.Letters + ((Added)stored).Items[0].Length);
}

/// <summary>One of its events replaces the whole state.</summary>
internal sealed class ForgetfulCart : Cart
{
    protected override Contents Apply(Contents state, object stored) =>
        ((Added)stored).Items is ["reset"] ? new([]) : base.Apply(state, stored);
}

/// <summary>An actor has left events, and a snapshot whose first item no event has.</summary>
public sealed class TakeoverTests : CopyTest
{
    private long _written;

    private string? Problem => Services.Warnings.FindRecent(LogId.AggregateSnapshotProblem);

    [Theory]
    [InlineData(0, 0), InlineData(0, 2), InlineData(1, 0), InlineData(1, 2), InlineData(600, 1)]
    public void A_snapshot_that_contradicts_the_events_fails_only_its_id_and_changes_nothing(
        int before, int after)
    {
        var items = Enumerable.Repeat("a", before).ToArray();
        ActorStores(items);
        ActorSaves(new Contents(["gift", .. items]));
        ActorStores([.. Enumerable.Repeat("b", after)]);
        var stored = Journal.Dump();

        var failure = Fails(Ask(new GetItems()), Faulted, $"snapshot {before}, which differs");
        Fails(Send(new Add("tea")), Faulted);
        Fails(AskHere(new GetItems()), Faulted);
        Fails(At(before + after), Faulted);

        Assert.Matches("Contents.Items.*OnSnapshotConflict.*KeepSnapshot.*TakeReplay", failure.Message);
        Assert.NotNull(Services.Warnings.FindRecent(LogId.AggregateNotLoaded));
        Assert.Equal(stored, Journal.Dump());
        Assert.Equal(1, End(Send(new Add("tea"), id: "bob")));
    }

    [Fact]
    public void A_higher_state_version_and_another_name_of_the_class_hide_no_contradiction()
    {
        ActorStores("A");
        ActorSaves(new Trolley(["gift", "A"]));

        Start<LoudCartOfVersion2>();

        Fails(Ask(new GetItems()), Faulted, "differs");
    }

    [Theory]
    [InlineData(0), InlineData(7)]
    public void A_kept_state_survives_other_code_without_the_option(int later)
    {
        LeaveGift();
        var items = Enumerable.Range(0, later).Select(number => $"c{number}").ToArray();
        Choose(SnapshotChoice.KeepSnapshot);
        Assert.Equal(["gift", "a", "b"], ItemsOf());
        foreach (var item in items) AddLater(item);
        Choose(SnapshotChoice.Fail);
        string[] loud = ["gift", "a", "B", .. items.Select(item => item.ToUpperInvariant())];

        Assert.Equal(loud, After<LoudCart>());
        Assert.Equal(["gift", "a", "b", .. items], After<Cart>());
        Assert.Equal(loud, After<LoudCartOfVersion2>());
        Assert.Equal(["gift", "a", "b", .. items], FromCopy());
    }

    [Fact]
    public void The_versions_before_a_kept_snapshot_come_from_the_events()
    {
        LeaveGift();
        Choose(SnapshotChoice.KeepSnapshot);

        Assert.Equal(["gift", "a", "b"], End(At(2)));
        Assert.Equal(["gift", "a"], End(At(1)));
        Assert.Empty(End(At(0)));
        Assert.Equal(2, HistoryOf().Count);
    }

    [Fact]
    public void A_kept_state_survives_an_export_that_drops_all_labels()
    {
        LeaveGift();
        Choose(SnapshotChoice.KeepSnapshot);
        AddEach("c");
        Choose(SnapshotChoice.Fail);

        Assert.Equal(2, DropLabels());

        Assert.Equal(["gift", "a", "B", "C"], After<LoudCart>());
    }

    [Fact]
    public void An_imported_snapshot_of_an_aggregate_is_only_a_cache()
    {
        AddEach("a", "b", "c");
        Assert.Equal(1, DropLabels());

        Assert.Equal(["A", "B", "C"], After<LoudCart>());
    }

    [Theory]
    [InlineData(SnapshotChoice.Fail), InlineData(SnapshotChoice.KeepSnapshot)]
    public void So_is_one_that_the_aggregate_has_saved_at_an_actors_event(SnapshotChoice choice)
    {
        ActorStores("a", "b", "c");
        ItemsOf();
        Assert.Equal(1, DropLabels());
        Choose(choice);

        Assert.Equal(["A", "B", "C"], After<LoudCart>());
    }

    [Fact]
    public void A_snapshot_of_a_class_with_another_name_stands_for_deleted_events()
    {
        ActorStores("a");
        ActorSaves(new Trolley(["gift", "a"]));
        Journal.Apply(new DeleteEvents(Ann, 1));

        Assert.Equal(["gift", "a"], ItemsOf());
        Assert.Equal(["gift", "a"], End(At(1)));
    }

    [Theory]
    [InlineData(SnapshotChoice.KeepSnapshot, 3), InlineData(SnapshotChoice.TakeReplay, 2)]
    public void A_choice_serves_only_when_the_journal_has_recorded_it(SnapshotChoice choice, int count)
    {
        LeaveGift();
        Choose(choice);
        Link.BeforeNext<StoreSnapshot>(() => throw new CommandNotAppliedException("No leader."));

        var items = Ask(new GetItems());
        Pass(seconds: 0);
        Assert.False(items.IsCompleted);
        Pass(seconds: 5);

        Assert.Equal(count, End(items).Count);
    }

    [Fact]
    public void A_late_verdict_does_not_bring_an_erased_state_back()
    {
        LeaveGift();
        Choose(SnapshotChoice.KeepSnapshot);
        Link.BeforeNext<StoreSnapshot>(() => Journal.Apply(new EraseId(Ann)));

        var items = Ask(new GetItems());
        Pass(seconds: 5);

        Assert.Empty(End(items));
        Assert.DoesNotContain('S', Journal.KindsOfKeys());
    }

    [Fact]
    public void A_kept_snapshot_that_is_ahead_of_its_events_hides_no_later_one()
    {
        ActorStores("a");
        ActorSaves(new Contents(["gift", "a"]), rejected: 2);
        Choose(SnapshotChoice.KeepSnapshot);

        AddEach("b");

        Assert.Equal(["gift", "a", "B"], After<LoudCart>());
    }

    [Fact]
    public void Other_codes_snapshot_stands_for_a_kept_one_that_this_release_cannot_read()
    {
        LeaveGift();
        Choose(SnapshotChoice.KeepSnapshot);
        Array.ForEach(["c", "d", "e"], AddLater);
        var kept = End(RawSnapshot.LoadAsync(Journal.Client, "cart-ann", 1, default))!;
        Save(kept with { SerializerId = 999 });

        Assert.Equal(["gift", "a", "b", "c"], After<LoudCart>().Take(4));
        Assert.Matches("keeps snapshot .* keeps the state of snapshot 1, and cannot read it", Problem);

        Save(kept);
        Assert.Equal(["gift", "a", "B", "C", "D", "E"], After<LoudCart>());
    }

    [Fact]
    public void A_kept_snapshot_does_not_excuse_later_events_that_this_release_cannot_apply()
    {
        LeaveGift();
        Choose(SnapshotChoice.KeepSnapshot);
        Array.ForEach(["poison", "d", "e"], AddLater);

        Start<LoudCart>();

        Fails(Ask(new GetItems()), Faulted, "event 3 has thrown NotSupportedException");
    }

    [Fact]
    public void A_kept_snapshot_that_a_later_state_cannot_read_fails_the_load()
    {
        ActorStores("a");
        ActorSaves(new Gift("x"));
        Choose(SnapshotChoice.KeepSnapshot);

        Fails(Ask(new GetItems()), Faulted, "keeps the state of snapshot 1, and cannot read it");
    }

    [Fact]
    public void The_replay_counts_for_good_once_it_is_chosen_and_the_snapshot_stays()
    {
        LeaveGift();
        var bytes = Newest().LastBytes.ToArray();
        Choose(SnapshotChoice.TakeReplay);
        Assert.Equal(["a", "b"], ItemsOf());

        Choose(SnapshotChoice.Fail);

        Assert.Equal(["A", "B"], After<LoudCart>());
        Assert.Equal(bytes, Newest().LastBytes.ToArray());
    }

    [Theory]
    [InlineData(SnapshotChoice.Fail), InlineData(SnapshotChoice.KeepSnapshot)]
    public void A_confirmed_snapshot_does_not_contradict_a_later_change_of_apply(SnapshotChoice choice)
    {
        ActorStores("a");
        ActorSaves(new Trolley(["a"]));
        Choose(choice);
        Assert.Equal(["a"], ItemsOf());

        Assert.Equal(["A"], After<LoudCart>());
        Assert.Null(Problem);
    }

    [Fact]
    public void A_confirmed_snapshot_serves_while_the_journal_refuses_writes()
    {
        ActorStores("a");
        ActorSaves(new Contents(["a"]));
        Link.BeforeNext<StoreSnapshot>(() => throw new CommandNotAppliedException("The disk is full."));

        Assert.Equal(["a"], ItemsOf());
    }

    [Fact]
    public void A_new_member_of_the_state_is_no_contradiction()
    {
        ActorStores("tea");
        ActorSaves(new Contents(["tea"]));

        Assert.Equal(["tea", "3"], After<CountingCart>());
        Assert.Null(Problem);
    }

    [Fact]
    public void A_difference_that_a_later_event_ends_is_no_contradiction()
    {
        LeaveGift();
        ActorStores("reset", "c");

        Assert.Equal(["c"], After<ForgetfulCart>());
    }

    [Fact]
    public void A_snapshot_that_the_state_cannot_hold_proves_nothing_and_stays_the_newest()
    {
        ActorStores("a");
        ActorSaves(new Gift("x"));
        var header = Newest().Header;

        AddEach("b", "c", "d");

        Assert.Equal(["a", "b", "c", "d"], ItemsOf());
        Assert.Matches("cannot compare snapshot 1.*TakeReplay", Problem);
        Assert.Equal(header, Newest().Header);
        Choose(SnapshotChoice.TakeReplay);
        After<Cart>();
        Assert.Equal(4, Newest().Header?.SequenceNr);
    }

    [Fact]
    public void A_snapshot_can_stand_for_events_that_this_release_cannot_apply()
    {
        ActorStores("poison");
        ActorSaves(new Contents(["cure"]));
        Start<LoudCart>();
        Fails(Ask(new GetItems()), Faulted, "To begin with snapshot 1 instead");

        Choose(SnapshotChoice.KeepSnapshot);

        Assert.Equal(["cure"], After<LoudCart>());
    }

    [Fact]
    public void An_option_that_throws_fails_the_load_by_name()
    {
        LeaveGift();
        Options.OnSnapshotConflict = id => throw new KeyNotFoundException(id);

        Fails(Ask(new GetItems()), Faulted, "OnSnapshotConflict has thrown KeyNotFoundException: ann");
    }

    private void Choose(SnapshotChoice choice) => Options.OnSnapshotConflict = _ => choice;

    private void LeaveGift()
    {
        ActorStores("a");
        ActorSaves(new Contents(["gift", "a"]));
        ActorStores("b");
    }

    private void ActorStores(params string[] items)
    {
        if (items is []) return;

        using var events = new Packer();
        new EventEncoder(Instance.Payloads, Clock.GetUtcNow).Write(events, items.Select((item, at) =>
            PersistentEvents.Create(new Added([item]), _written + at + 1, "cart-ann", "", "w")));
        Assert.IsType<Done>(Journal.Apply(new WriteEvents(Ann, _written, events.ToArray())));
        _written += items.Length;
    }

    // Each rejected write has used up a number.
    private void ActorSaves(object state, int rejected = 0)
    {
        var serializer = Instance.Payloads.SerializerFor(state);
        Save(new RawSnapshot(
            "cart-ann", _written + rejected, DateTime.UnixEpoch, serializer.Identifier,
            Serialization.ManifestFor(serializer, state) ?? "", serializer.ToBinary(state)));
    }

    /// <returns>The number of snapshots.</returns>
    private int DropLabels()
    {
        var count = 0;
        for (var to = long.MaxValue;
             End(RawSnapshot.LoadAsync(Journal.Client, "cart-ann", to, default)) is { } exported;
             (to, count) = (exported.SequenceNr - 1, count + 1))
            Save(exported);
        return count;
    }

    private void Save(RawSnapshot snapshot)
    {
        using var fields = new Packer();
        fields.Number(SnapshotCalls.Format).Number((long)DateTimeKind.Utc).Number(snapshot.SerializerId)
            .Text(snapshot.Manifest).Raw(snapshot.Payload);
        Assert.IsType<Done>(Journal.Apply(
            new StoreSnapshot(Ann, snapshot.SequenceNr, snapshot.Timestamp.Ticks, fields.ToArray())));
    }

    // The pause lets the next snapshot be saved.
    private void AddLater(string item)
    {
        Pass(seconds: 1);
        AddEach(item);
    }

    /// <summary>The items after a deploy.</summary>
    private ImmutableList<string> After<TCart>()
    {
        Start<TCart>();
        return ItemsOf();
    }

    private FoundSnapshot Newest() =>
        End(Journal.Client.QueryAsync(new FindSnapshot(Ann, new(0, long.MaxValue)), default));

    private async Task<ImmutableList<string>> At(long version)
    {
        await Services.Scheduler.Switch();
        return await Caller.QueryAtAsync<ImmutableList<string>>("ann", version, new GetItems(), default)
            .ConfigureAwait(false);
    }
}
