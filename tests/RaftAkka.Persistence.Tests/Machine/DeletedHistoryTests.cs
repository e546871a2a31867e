using RaftAkka.Persistence.Rocks;
using RaftAkka.Persistence.Storage;
using RaftAkka.Persistence.Tests.Engines;
using RaftAkka.Persistence.Wire;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Engines;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;
using static RaftAkka.Persistence.Tests.Machine.DirectJournal;

namespace RaftAkka.Persistence.Tests.Machine;

/// <summary>Counts the deleted keys that RocksDB steps over.</summary>
public sealed class DeletedHistoryTests : IDisposable
{
    private const int History = 5000;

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
        Assert.InRange(SkipsOf(() => Query(Snapshots(CallKind.LoadSnapshot, long.MaxValue))), 0, 1);
    }

    [Fact]
    public void A_snapshot_below_deleted_ones_is_found_by_the_next_delete()
    {
        Repeat.Times(3, SaveAndDeleteOlder);
        Apply(Snapshots(CallKind.DeleteSnapshots, long.MaxValue));

        Apply(Snapshots(CallKind.SaveSnapshot, 0));
        Apply(Snapshots(CallKind.DeleteSnapshots, 1));

        Assert.Empty(Query(Snapshots(CallKind.LoadSnapshot, long.MaxValue)));
    }

    [Theory]
    [InlineData("offset", true), InlineData("tag", false), InlineData("rewind", false)]
    [InlineData("snapshot", true)]
    public async Task A_read_across_deleted_history_soon_passes_none_of_it(string by, bool restartsFirst)
    {
        var query = by switch
        {
            "offset" => Events(CallKind.Read, Source.All, ""),
            "tag" => Events(CallKind.Read, Source.Tag, "t"),
            "rewind" => new JournalCall(CallKind.Rewind, []) { Source = Source.All, From = 5, To = 99_999 }
                .Encode(),
            _ => Snapshots(CallKind.LoadSnapshot, long.MaxValue),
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

        Assert.Equal(0, SkipsOf(() => Query(Events(CallKind.Read, Source.Id, "id"))));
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

    private static byte[] Events(CallKind kind, Source source, string name) =>
        new JournalCall(kind, Name(name)) { Source = source, To = long.MaxValue }.Encode();

    private static byte[] Snapshots(CallKind kind, long to) =>
        new JournalCall(kind, "id"u8) { To = to, Latest = 1 }.Encode();

    // Too few bytes for a compaction of everything, and between events that remain.
    private void WriteAndDeleteHistory()
    {
        Apply(WriteOf("before", 0, (1, 1, ["t"])));
        Repeat.Times(History, at => Apply(WriteOf("id", at, (at + 1, 1, ["t"]))));
        Repeat.Times(History, at => Apply(Snapshots(CallKind.SaveSnapshot, at)));
        Apply(WriteOf("after", 0, (1, 1, ["t"])));
        Repeat.Times(3, _ => Apply(new JournalCall(CallKind.DeleteEvents, "id"u8) { To = History }.Encode()));
        Apply(Snapshots(CallKind.DeleteSnapshots, long.MaxValue));
    }

    private void SaveAndDeleteOlder(int number)
    {
        Apply(Snapshots(CallKind.SaveSnapshot, number + 1));
        Apply(Snapshots(CallKind.DeleteSnapshots, number));
    }

    private void Apply(byte[] command)
    {
        _machine.Apply(new CommittedCommand(default, default, default, command));
        _machine.EndBatch(default);
    }

    private byte[] Query(byte[] query)
    {
        using var view = _state.OpenView();
        return _machine.Query(query, view).ToArray();
    }

    private void Restart(long checkpoint)
    {
        _state.Checkpoint(Pairs.At(checkpoint));
        _state.Dispose();
        _machine.Open(_state = _engine.Open(Pairs.At(checkpoint)));
    }
}
