using Akka.Serialization;
using RaftAkka.Client;
using RaftAkka.Cluster.Aggregates.Requests;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Erasing;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Snapshots;
using RaftAkka.Telemetry;
using static RaftAkka.Cluster.Aggregates.AggregateFailure;

namespace RaftAkka.Cluster.Tests.Aggregates.Engine;

/// <summary>A snapshot is due after three events.</summary>
public sealed class SnapshotTests : CartTest
{
    private string? Warning => Services.Warnings.FindRecent(LogId.AggregateSnapshotProblem);

    [Fact]
    public void A_snapshot_needs_its_events_and_a_pause_and_replaces_the_one_before()
    {
        AddEach("a", "b", "c", "d", "e", "f");
        Assert.Equal([3], Stored());

        Pass(seconds: 1);
        AddEach("g");
        Pass(seconds: 1);
        AddEach("h", "i");

        Assert.Equal([7], Stored());
    }

    [Fact]
    public void Only_eight_snapshots_are_saved_at_once()
    {
        var saves = Enumerable.Range(0, 8).Select(id =>
        {
            var save = Link.HoldNext<StoreSnapshot>();
            End(Send(new Spill(Events: 3), id: $"{id}"));
            return save;
        }).ToList();
        AddEach("a", "b", "c");
        Assert.Empty(Stored());

        Do(saves[0]);
        AddEach("d");

        Assert.Equal([4], Stored());
    }

    [Theory]
    [InlineData(false), InlineData(true)]
    public void A_failed_save_fails_no_command_and_warns_unless_the_journal_is_away(bool isAway)
    {
        Link.BeforeNext<StoreSnapshot>(
            () => throw (isAway ? new CommandNotAppliedException("No leader.") : new IOException("Odd.")));

        AddEach("a", "b", "c");

        Assert.Equal(isAway, Warning is null);
    }

    [Fact]
    public void A_late_save_does_not_bring_an_erased_state_back()
    {
        var save = Link.HoldNext<StoreSnapshot>();
        AddEach("a", "b", "c");
        Journal.Apply(new EraseId(Ann));
        AddEach("x", "y", "z");

        Do(save);

        AtRival(() => Assert.Equal(["x", "y", "z"], ItemsOf()));
    }

    [Fact]
    public void Its_own_snapshot_stands_for_deleted_events_until_a_later_one_does()
    {
        AddEach("a", "b", "c");
        Journal.Apply(new DeleteEvents(Ann, 3));

        Start<Cart>();
        AddEach("d", "e", "f");

        Assert.Equal([6], Stored());
        Assert.Null(Warning);
    }

    [Fact]
    public void A_snapshot_of_another_version_is_replaced_by_the_first_load()
    {
        AddEach("a", "b", "c");
        Start<LoudCartOfVersion2>();

        Assert.Contains(nameof(StoreSnapshot), RequestsOf(() => ItemsOf()), StringComparison.Ordinal);
    }

    [Fact]
    public void A_snapshot_of_a_later_format_is_neither_used_nor_replaced()
    {
        AddEach("a", "b", "c");
        var planted = Plant(new Contents(["x"]), Services.Type.Label, SnapshotCalls.Format + 1);

        AddEach("d");

        Assert.Equal(["a", "b", "c", "d"], ItemsOf());
        Assert.Equal([3, 4], Stored());
        Assert.Equal(planted, Find(3).LastBytes.ToArray());
    }

    [Fact]
    public void A_snapshot_of_another_class_costs_a_replay_and_a_warning()
    {
        AddEach("a", "b", "c");

        Plant(new Gift("x"), Services.Type.Label);

        Assert.Equal(["a", "b", "c"], ItemsOf());
        Assert.Matches("replays all events", Warning);
    }

    [Fact]
    public void An_unreadable_snapshot_of_deleted_events_fails_the_load()
    {
        AddEach("a", "b", "c");
        Journal.Apply(new DeleteEvents(Ann, 3));

        Plant(new Contents(["x"]), Services.Type.Label, SnapshotCalls.Format + 1);

        Fails(Ask(new GetItems()), Faulted, "cannot read snapshot 3: It has a later format");
    }

    [Fact]
    public void A_lack_of_memory_does_not_make_a_snapshot_unreadable()
    {
        AddEach("a", "b", "c");
        Plant(new Beep(Reading.LacksMemory), Services.Type.Label);

        Do(() => _ = Ask(new GetItems()));

        Assert.IsType<Postponed>(Replies[^1]);
    }

    // Replaces snapshot 3, and starts a shard that has to load.
    private byte[] Plant(object state, SnapshotLabel label, int format = SnapshotCalls.Format)
    {
        using var fields = new Packer();
        var serializer = Instance.Payloads.SerializerFor(state);
        (Services.Storing.Stamp with { Label = label }).WriteTo(fields, serializer.Identifier)
            .Text(Serialization.ManifestFor(serializer, state) ?? "").Raw(serializer.ToBinary(state));
        byte[] bytes = [(byte)format, .. fields.Written[1..]];
        Journal.Apply(new StoreSnapshot(Ann, SequenceNr: 3, Ticks: 1, bytes));
        Start<Cart>();
        return bytes;
    }

    private FoundSnapshot Find(int number) =>
        End(Journal.Client.QueryAsync(new FindSnapshot(Ann, new(number, number)), default));

    private List<int> Stored() => [.. Enumerable.Range(1, 9).Where(at => Find(at).Header is not null)];
}
