using Akka.Persistence;
using RaftAkka.Cluster.Aggregates;
using RaftAkka.Cluster.Aggregates.Storing;
using RaftAkka.Cluster.Tests.Formation;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Erasing;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Snapshots;
using RaftAkka.Telemetry;

namespace RaftAkka.Cluster.Tests.Aggregates.Engine;

/// <summary>
/// Each class of carts has another hash, and all have one label. A snapshot is due after three events.
/// </summary>
public sealed class OtherCodeTests : CartTest
{
    private static readonly string[] Quiet = ["a", "b", "c", "d", "e"];
    private static readonly string[] Loud = ["A", "B", "C", "D", "E"];

    private string? Problem => Services.Warnings.FindRecent(LogId.AggregateSnapshotProblem);

    [Fact]
    public void A_history_is_replayed_before_it_serves_and_only_once()
    {
        AddEach(Quiet);

        Start<LoudCart>();
        Assert.Equal(Loud, ItemsOf());
        Assert.Equal((5, Services.Storing.Stamp), Newest());

        Start<LoudCart>();
        Assert.DoesNotContain(nameof(ReadPage), RequestsOf(() => ItemsOf()), StringComparison.Ordinal);

        Start<Cart>();
        Assert.Equal(Quiet, ItemsOf());
        Assert.Single(Journal.KindsOfKeys(), 'S');
    }

    [Theory]
    [InlineData(600, 1), InlineData(1, 1_500_000)]
    public void No_history_is_too_long_to_be_replayed_before_the_first_answer(int events, int itemLength)
    {
        for (var write = 0; write < 3; write++) End(Send(new Spill(events, ItemLength: itemLength)));

        Start<LoudCart>();

        Assert.Equal("X", End(Ask(new GetFirstLetter())));
    }

    [Fact]
    public void A_replay_outlasts_its_caller_and_saves_its_snapshot()
    {
        AddEach(Quiet);
        Start<LoudCart>();
        var replay = Link.HoldNext<ReadPage>();
        var first = Ask(new GetItems());
        Pass(Options.CallTimeout.TotalSeconds + 5);
        Assert.True(first.IsFaulted);

        Do(replay);

        Assert.Equal((5, Services.Storing.Stamp), Newest());
        Assert.Equal(nameof(ReadIdStatus), RequestsOf(() => Assert.Equal(Loud, ItemsOf())));
    }

    [Theory]
    [InlineData(2), InlineData(3 * VirtualInstance.LoadsMax)]
    public void Long_replays_hold_up_no_shorter_one_and_all_end(int count)
    {
        var ids = Enumerable.Range(0, count).Select(number => $"long{number}").ToList();
        ids.ForEach(id => End(Send(new Spill(Events: 100, ItemLength: 2_000), id: id)));
        End(Send(new Spill(Events: 5, ItemLength: 1), id: "cy"));
        Start<LoudCart>();
        var held = HoldPagesOf("cart-long"u8.ToArray());
        var slow = ids.ConvertAll(id => Ask(new GetFirstLetter(), id));
        Pass(seconds: 0);

        Assert.Equal("X", End(Ask(new GetFirstLetter(), "cy")));

        Assert.DoesNotContain(slow, call => call.IsCompleted);
        while (held.TryDequeue(out var page)) Do(page.SetResult);
        Assert.All(slow, call => Assert.Equal("X", End(call)));
    }

    [Fact]
    public void A_backlog_of_shorter_replays_does_not_starve_a_long_one()
    {
        var ids = Enumerable.Range(0, VirtualInstance.LoadsMax).Select(number => $"short{number}").ToList();
        ids.ForEach(id => End(Send(new Spill(Events: 5, ItemLength: 1), id: id)));
        End(Send(new Spill(Events: 100, ItemLength: 15_000)));
        Start<LoudCart>();
        HoldPagesOf("cart-short"u8.ToArray());
        ids.ForEach(id => Ask(new GetFirstLetter(), id));
        Pass(seconds: 0);

        Assert.Equal("X", End(Ask(new GetFirstLetter())));
    }

    [Fact]
    public void Code_that_cannot_replay_the_events_does_not_serve_from_the_snapshot_of_other_code()
    {
        AddEach("poison", "b", "c");

        Start<LoudCart>();

        Fails(Ask(new GetItems()), AggregateFailure.Faulted, "event 1 has thrown NotSupportedException");
        Start<Cart>();
        Assert.Equal(["poison", "b", "c"], ItemsOf());
    }

    [Fact]
    public void A_snapshot_of_the_last_release_is_replayed()
    {
        AddEach(Quiet);
        StampAsLastRelease();

        Start<Cart>();

        Assert.Contains(nameof(ReadPage), RequestsOf(() => ItemsOf()), StringComparison.Ordinal);
        Assert.Equal((5, Services.Storing.Stamp), Newest());
    }

    [Fact]
    public void A_snapshot_without_a_hash_is_kept_if_its_replay_fails_and_passed_on_without_one()
    {
        AddEach("poison", "b", "c");
        StampAsLastRelease();
        Start<LoudCart>();

        Assert.Equal(["poison", "b", "c"], ItemsOf());
        Assert.Matches("keeps snapshot 3 .* event 1 has thrown NotSupportedException", Problem);
        Assert.Null(Services.Warnings.FindRecent(LogId.AggregateNotLoaded));
        AddEach("d", "e", "f");
        Assert.Equal((6, Services.Storing.Stamp with { Code = CodeId.None }), Newest());

        Start<Cart>();
        Assert.Equal(["poison", "b", "c", "d", "e", "f"], ItemsOf());
    }

    [Fact]
    public void A_constructor_that_fails_once_does_not_keep_a_snapshot_without_a_hash()
    {
        AddEach("a", "b", "c");
        StampAsLastRelease();
        Start<BlockingLoudCart>();
        Provider.Block = () =>
        {
            Provider.Block = () => { };
            throw new IOException("The database is not up.");
        };
        Do(() => _ = Ask(new GetItems()));

        Assert.Equal(["A", "B", "C"], ItemsOf());
        Assert.Null(Problem);
    }

    [Fact]
    public void A_replay_does_not_bring_an_erased_state_back()
    {
        AddEach(Quiet);
        Start<LoudCart>();
        var replay = Link.HoldReplyToNext<ReadPage>();
        var query = Ask(new GetItems());
        Pass(seconds: 0);
        Journal.Apply(new EraseId(Ann));

        Do(replay);
        Pass(seconds: 1);

        Assert.Empty(End(query));
        Assert.DoesNotContain('S', Journal.KindsOfKeys());
    }

    [Fact]
    public void With_deleted_events_the_hash_does_not_count()
    {
        AddEach("a", "b", "c", "d");
        Journal.Apply(new DeleteEvents(Ann, 1));

        Start<LoudCart>();

        Assert.Equal(["a", "b", "c", "D"], ItemsOf());
        Assert.Null(Problem);
    }

    [Fact]
    public void Two_releases_that_take_turns_at_one_id_replay_it_once()
    {
        AddEach(Quiet);
        var quiet = Shard;
        Start<LoudCart>();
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
    public void After_a_reloaded_setting_has_changed_the_initial_state_snapshots_have_no_hash()
    {
        Start<GiftCart>();
        Provider.Gifts = ["mug"];

        AddEach("a", "b", "c");

        Assert.Equal(CodeId.None, Newest().Stamp.Code);
        Assert.Matches("initial state of .*GiftCart differs", Problem);
    }

    [Fact]
    public void The_log_says_why_the_whole_build_counts()
    {
        var log = new RecordedLog { KeepsInfos = true };

        Instance.ServicesOf(Services.Type, Link, Clock, new Random(1), log: log);

        Assert.Matches("Cart replays .* each new build, because .* their Manifest", Assert.Single(log.Lines));
    }

    [Fact]
    public void The_hash_stands_where_the_last_release_has_its_build_and_never_equals_one()
    {
        var stamp = new SnapshotStamp(new SnapshotLabel(5), new CodeId(int.MinValue));
        using var head = new Packer();

        var bytes = stamp.WriteTo(head, serializerId: 4713).ToArray();

        Assert.Equal("018180808050E9A48080808080808001", Convert.ToHexString(bytes));
        Assert.Equal(stamp, SnapshotStamp.Of(bytes));
        Assert.All(
            ["018180808050E9A48080F0FFFFFF7F", "018180808050E924", "018180808050FBFFFFFFFFFFFFFFFF01"],
            old => Assert.Equal(CodeId.None, SnapshotStamp.Of(Convert.FromHexString(old)).Code));
    }

    private Queue<TaskCompletionSource> HoldPagesOf(byte[] prefix)
    {
        var held = new Queue<TaskCompletionSource>();
        Link.BeforeEach = request =>
        {
            if (request is not ReadPage || !request.Scope.Span.StartsWith(prefix)) return Task.CompletedTask;

            held.Enqueue(new TaskCompletionSource());
            return held.Last().Task;
        };
        return held;
    }

    private FoundSnapshot FindNewest() =>
        End(Journal.Client.QueryAsync(new FindSnapshot(Ann, new(0, long.MaxValue)), default));

    private (long SequenceNr, SnapshotStamp Stamp) Newest()
    {
        var found = FindNewest();
        return (found.Header!.Value.SequenceNr, SnapshotStamp.Of(found.LastBytes.Span));
    }

    // Release 0.8.0 has the positive id of its build in place of the hash.
    private void StampAsLastRelease()
    {
        var found = FindNewest();
        var fields = new Unpacker(found.LastBytes.Span);
        using var old = new Packer();
        old.Number(fields.Number()).Number(fields.Number()).Number(fields.SignedNumber() & long.MaxValue)
            .Raw(fields.Rest);
        var header = found.Header!.Value;
        var metadata = new SnapshotMetadata("cart-ann", header.SequenceNr, new DateTime(header.Ticks));
        Do(() => _ = SnapshotCalls.SaveBytesAsync(Journal.Client, metadata, old.ToArray(), default));
        Assert.Equal(CodeId.None, Newest().Stamp.Code);
    }
}
