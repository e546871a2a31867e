using RaftAkka.Persistence.Erasing;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Rocks;
using RaftAkka.Persistence.Snapshots;
using RaftAkka.Persistence.Storage;
using RaftAkka.Persistence.Tests.Engines;
using RaftAkka.Persistence.Wire;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Engines;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;
using static RaftAkka.JournalTesting.DirectJournal;

namespace RaftAkka.Persistence.Tests.Machine;

/// <summary>Counts the deleted keys that RocksDB steps over.</summary>
public sealed class DeletedHistoryTests : IDisposable
{
    private const int History = 5000;

    private static readonly FindSnapshot Newest = new(Name("id"), new SnapshotRange(0, long.MaxValue));

    private readonly TempFolder _folder = new();
    private readonly JournalMachine _machine = new();
    private readonly RocksDbEngine _engine;
    private IWorkingCopy _state;

    public DeletedHistoryTests()
    {
        _engine = new RocksDbEngine(_folder.Path);
        _machine.Open(_state = _engine.Import(Pairs.Of()));
    }

    [Fact]
    public void Deleting_the_older_snapshots_passes_none_that_is_deleted_already()
    {
        var skips = SkipsOf(() => Repeat.Times(History, SaveAndDeleteOlder));
        Restart(1);
        SaveAndDeleteOlder(History);

        Assert.InRange(skips + SkipsOf(() => SaveAndDeleteOlder(History + 1)), 0, History);
        Assert.InRange(SkipsOf(() => Query(Newest)), 0, 1);
    }

    [Fact]
    public void A_snapshot_below_deleted_ones_is_found_by_the_next_delete()
    {
        Repeat.Times(3, SaveAndDeleteOlder);
        Apply(RemoveUpTo(long.MaxValue));

        Apply(Save(0));
        Apply(RemoveUpTo(1));

        Assert.Empty(Query(Newest));
    }

    [Theory]
    [InlineData("offset", true), InlineData("tag", false), InlineData("rewind", false)]
    [InlineData("snapshot", true)]
    [Needs(Need.RealTime)]
    public async Task A_read_across_deleted_history_soon_passes_none_of_it(string by, bool restartsFirst)
    {
        JournalQuery query = by switch
        {
            "offset" => Read(Source.All, ""),
            "tag" => Read(Source.Tag, "t"),
            "rewind" => new Rewind(Source.All, default, From: 99_999, Count: 5),
            _ => Newest,
        };
        WriteAndDeleteHistory();
        if (restartsFirst) Restart(1);
        var answer = Array.Empty<byte>();
        Assert.InRange(SkipsOf(() => answer = Query(query)), History, 2 * History);

        await Within.Eventually("the range is compacted", () => SkipsOf(() => Query(query)) == 0);

        Restart(2);
        Assert.Equal(0, SkipsOf(() => Assert.Equal(answer, Query(query))));
    }

    [Fact]
    public void A_recovery_never_passes_deleted_events()
    {
        WriteAndDeleteHistory();
        Restart(1);

        Assert.Equal(0, SkipsOf(() => Query(Read(Source.Id, "id"))));
    }

    [Fact]
    public void Erasing_many_ids_passes_no_key_that_an_earlier_erase_has_deleted()
    {
        const int Ids = 500;
        Repeat.Times(Ids, at => Apply(WriteOf($"{at}", 0, (1, 1, ["t"]))));

        var skips = SkipsOf(() => Repeat.Times(Ids, at =>
        {
            Apply(new EraseId(Name($"{at}")));
            Apply(new ContinueErasing(default));
        }));

        Assert.InRange(skips, 0, 4 * Ids);
    }

    public void Dispose()
    {
        _state.Dispose();
        _engine.Dispose();
        _folder.Dispose();
    }

    private static long SkipsOf(Action work)
    {
        var before = DeletedRanges.SkippedByThread;
        work();
        return DeletedRanges.SkippedByThread - before;
    }

    private static ReadPage Read(Source source, string name) => new(source, Name(name), 0, long.MaxValue);

    private static StoreSnapshot Save(long number) => new(Name("id"), number, Ticks: 1, default);

    private static RemoveSnapshots RemoveUpTo(long to) => new(Name("id"), new SnapshotRange(0, to));

    // Too few bytes for a compaction of everything, and between events that remain.
    private void WriteAndDeleteHistory()
    {
        Apply(WriteOf("before", 0, (1, 1, ["t"])));
        Repeat.Times(History, at => Apply(WriteOf("id", at, (at + 1, 1, ["t"]))));
        Repeat.Times(History, at => Apply(Save(at)));
        Apply(WriteOf("after", 0, (1, 1, ["t"])));
        Repeat.Times(3, _ => Apply(new DeleteEvents(Name("id"), History)));
        Apply(RemoveUpTo(long.MaxValue));
    }

    private void SaveAndDeleteOlder(int number)
    {
        Apply(Save(number + 1));
        Apply(RemoveUpTo(number));
    }

    private void Apply(JournalCommand command)
    {
        _machine.Apply(new CommittedCommand(default, default, default, command.Encode()));
        _machine.EndBatch(default);
    }

    private byte[] Query(JournalQuery query)
    {
        using var view = _state.OpenView();
        return _machine.Query(query.Encode(), view).ToArray();
    }

    private void Restart(long checkpoint)
    {
        _state.Checkpoint(Pairs.At(checkpoint));
        _state.Dispose();
        _machine.Open(_state = _engine.Open(Pairs.At(checkpoint)));
    }
}
