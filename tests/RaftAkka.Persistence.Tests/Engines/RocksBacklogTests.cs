using System.Runtime.InteropServices;
using RaftAkka.Persistence.Rocks;
using RaftAkka.Protocol.Engines;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;
using static RaftAkka.Persistence.Tests.Engines.Pairs;

namespace RaftAkka.Persistence.Tests.Engines;

/// <summary>The real engine takes writes while its flushes or compactions stand still, and says so.</summary>
public sealed class RocksBacklogTests : IDisposable
{
    private const int MiB = 1024 * 1024;

    private static readonly nint Library = RocksLibrary.Load(["rocksdb", "rocksdb-musl"]);

    private readonly TempFolder _folder = new();

    private delegate void Switch(RocksHandle db, out nint error);

    private delegate void SetOptions(
        RocksHandle db, int count, string[] keys, string[] values, out nint error);

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(16, 0, 32, 40, false, ""), InlineData(0, 0, 1, 0, false, "")]
    [InlineData(60, 1200, 32, 150, false, "60 tables of level 0 wait for compaction")]
    [InlineData(3, 131_072, 0, 200, false, "131072 MiB wait for compaction")]
    [InlineData(3, 0, 80, 150, false, "80 MiB of write buffers wait for a flush")]
    [InlineData(3, 0, 96, 200, true, "96 MiB of write buffers wait for a flush")]
    public void The_largest_kind_of_work_is_the_backlog(
        int tables, long compactionMiB, long bufferedMiB, int percent, bool isMemoryFull, string facts) =>
        Assert.Equal(
            new StorageBacklog(percent, facts) { IsMemoryFull = isMemoryFull },
            new PendingWork(tables, compactionMiB * MiB, bufferedMiB * MiB).ToBacklog());

    [Theory]
    [InlineData(60, 1000, false), InlineData(51, 800, false)]
    [InlineData(50, 1000, true), InlineData(70, 700, true)]
    public void Only_much_finished_compaction_is_worth_a_checkpoint(int tables, long leftMiB, bool isWorth) =>
        Assert.Equal(isWorth, new PendingWork(tables, leftMiB * MiB, 0).IsFarBelow(new(60, 1000L * MiB, 0)));

    [Fact]
    [Needs(Need.RealTime)]
    public async Task Tables_never_stop_a_write_and_their_compaction_asks_for_a_checkpoint()
    {
        var (state, database) = Open(_folder.Path);
        CompactAt(database, tables: 10_000);

        await Task.Run(() => Repeat.Times(62, number =>
        {
            state.Put(KeyOf(0), NoiseOf(number, 8));
            state.Flush();
        })).WaitAsync(Patience.Limit);
        using var owned = state;
        state.Checkpoint(At(1));
        Assert.Equal((155, false), (state.Backlog.Percent, state.WantsCheckpoint));

        CompactAt(database, tables: 16);
        await Within.Eventually("the tables are compacted", () => state.MeasureBacklog().Percent == 0);
        Assert.True(state.WantsCheckpoint && state.Backlog.IsUnsettled);

        state.Checkpoint(At(2));
        Assert.False(state.WantsCheckpoint);
        await Within.Eventually("no timer is needed", () => !state.MeasureBacklog().IsUnsettled);
    }

    [Fact]
    [Needs(Need.RealTime)]
    public async Task Memtables_never_stop_a_write_and_ask_the_server_to_pause()
    {
        var (state, database) = Open(_folder.Path);
        Call("rocksdb_pause_background_work", database);

        await Task.Run(() => Fill(state, megabytes: 110)).WaitAsync(Patience.Limit);
        using var owned = state;
        Assert.True(state.Backlog.IsMemoryFull);

        Call("rocksdb_continue_background_work", database);
        await Within.Eventually("the memtables are flushed", () => state.MeasureBacklog().Percent < 10);
    }

    [Theory, InlineData(65, false), InlineData(97, true)]
    [Needs(Need.RealTime)]
    public async Task One_value_that_is_a_backlog_is_flushed_without_another_write(int megabytes, bool pauses)
    {
        using var state = Open(_folder.Path).State;

        state.Put(KeyOf(0), new byte[megabytes * MiB]);

        Assert.Equal((true, pauses), (state.Backlog.Percent >= 100, state.Backlog.IsMemoryFull));
        await Within.Eventually("the value is flushed", () => state.MeasureBacklog().Percent < 10);
    }

    [SkippableFact]
    [Needs(Need.RealTime | Need.Processes | Need.Machine)]
    public async Task A_flush_that_fails_on_a_full_disk_is_an_error_and_no_endless_pause()
    {
        var obstacle = SmallDisk.Obstacle();
        Skip.If(obstacle is not null, obstacle);
        using var disk = SmallDisk.InMemory(megabytes: 4);
        var (state, database) = Open(disk.Data);
        using var owned = state;
        Call("rocksdb_pause_background_work", database);
        Fill(state, megabytes: 100);
        disk.Fill();

        Call("rocksdb_continue_background_work", database);

        await Within.Eventually(
            "the failure is reported",
            () => Record.Exception(state.MeasureBacklog) is StorageException { IsDiskFull: true });
    }

    private static (RocksWorkingCopy State, Database Database) Open(string root)
    {
        var folder = WorkFolder.Create(root);
        var database = Database.Create(folder.Database, folder);
        var state = new RocksWorkingCopy(database, folder, new(root, HardLinks.TryCreate), deletedBytes: 0)
        {
            Open = _ => throw new NotSupportedException(),
        };
        return (state, database);
    }

    private static void Fill(RocksWorkingCopy state, int megabytes)
    {
        var zeros = new byte[MiB];
        Repeat.Times(megabytes, number => state.Put(KeyOf(number), zeros));
    }

    private static void CompactAt(Database database, int tables)
    {
        Function<SetOptions>("rocksdb_set_options")(
            database.Handle, 1, ["level0_file_num_compaction_trigger"], [$"{tables}"], out var error);
        StorageErrors.Check(error, "configure", database.Location);
    }

    private static void Call(string function, Database database)
    {
        Function<Switch>(function)(database.Handle, out var error);
        StorageErrors.Check(error, "configure", database.Location);
    }

    private static T Function<T>(string name) =>
        Marshal.GetDelegateForFunctionPointer<T>(NativeLibrary.GetExport(Library, name));
}
