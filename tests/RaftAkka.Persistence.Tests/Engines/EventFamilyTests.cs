using RaftAkka.Persistence.Rocks;
using RaftAkka.Persistence.State;
using RaftAkka.Platform;
using RaftAkka.Protocol.Engines;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;
using static RaftAkka.Persistence.Tests.Engines.Pairs;

namespace RaftAkka.Persistence.Tests.Engines;

/// <summary>When a journal's events get their column family, and what becomes of their files.</summary>
public sealed class EventFamilyTests : IDisposable
{
    private const int MiB = 1024 * 1024;

    private readonly RestlessState _state = new();

    private RocksWorkingCopy Copy => _state.Copy;

    public void Dispose() => _state.Dispose();

    [Fact]
    public void A_checkpoint_has_the_format_of_older_releases_until_all_are_upgraded()
    {
        Put("O1", "old");
        Copy.OnSharedLevel(2);
        _state.Checkpoint();
        Assert.Equal("format-1", NewestFormat());

        _state.AllAreUpgraded();
        Put("O2", "new");
        _state.Checkpoint();
        Assert.Equal("format-2", NewestFormat());

        // After a start, the level is unknown.
        _state.Crash();
        Copy.OnSharedLevel(0);
        _state.Checkpoint();
        Assert.Equal(("format-2", "O1=old O2=new"), (NewestFormat(), Text(Copy)));
    }

    [SkippableFact]
    [Needs(Need.Processes | Need.Machine)]
    public void On_a_full_disk_the_family_waits_for_room()
    {
        var obstacle = SmallDisk.Obstacle();
        Skip.If(obstacle is not null, obstacle);
        using var disk = SmallDisk.InMemory(megabytes: 16);
        var events = new FamilyRange(Keys.Events.From, Keys.Events.Before);
        using var engine = new RocksDbEngine(disk.Data) { Ascending = new(events, Level: 1) };
        using var copy = (RocksWorkingCopy)engine.Import(Pairs.Of());

        disk.Fill();
        copy.OnSharedLevel(1);
        disk.Free();
        Assert.False(HasFamily());

        copy.OnSharedLevel(1);
        Assert.True(HasFamily());

        bool HasFamily() => Directory.GetFiles(disk.Data, "OPTIONS-*", SearchOption.AllDirectories)
            .Any(file => File.ReadAllText(file).Contains($"{events}", StringComparison.Ordinal));
    }

    [Fact]
    public void A_crash_before_the_next_checkpoint_leaves_no_family()
    {
        Put("O1", "old");
        _state.Checkpoint();
        _state.AllAreUpgraded();
        Put("O2", "lost");
        Copy.Flush();

        _state.Crash();

        Put("O2", "replayed");
        _state.Checkpoint();
        Assert.Equal(("format-1", "O1=old O2=replayed"), (NewestFormat(), Text(Copy)));
    }

    [Fact]
    public void A_view_keeps_a_key_that_was_deleted_before_the_family_began()
    {
        Put("O1", "seen");
        using var view = Copy.OpenView();
        Copy.Delete("O1"u8);

        _state.AllAreUpgraded();

        Assert.Equal(("O1=seen", ""), (Text(view), Text(Copy)));
    }

    [Fact]
    [Needs(Need.RealTime)]
    public async Task Tables_of_events_count_as_backlog_and_reach_the_last_level_without_a_rewrite()
    {
        _state.AllAreUpgraded();
        Repeat.Times(7, FlushOneEvent);
        var tables = WorkingTables();
        var ofSevenTables = new PendingWork(Tables: 7, 0, 0).ToBacklog().Percent;
        Assert.Equal(ofSevenTables, Copy.MeasureBacklog().Percent);

        using (Copy.OpenView())
        {
            FlushOneEvent(7);
            await Within.Eventually(
                "a table has left level 0", () => Copy.MeasureBacklog().Percent <= ofSevenTables);
        }

        await Within.Eventually("RocksDB rests", () => !Copy.MeasureBacklog().IsUnsettled);
        Assert.Superset(tables, WorkingTables());
    }

    [Fact]
    public void More_tables_stay_open_once_the_family_has_begun_and_after_a_start()
    {
        var expected = $"  max_open_files={Math.Min(4096, LibC.OpenFilesMax() / 16)}";

        _state.AllAreUpgraded();
        Assert.Contains(expected, OptionsInUse());

        _state.Checkpoint();
        _state.Crash();
        Assert.Contains(expected, OptionsInUse());
    }

    [Fact]
    [Needs(Need.RealTime)]
    public async Task A_purge_removes_deleted_bytes_from_both_families()
    {
        // No four bytes occur twice, so compression leaves these as they are.
        string[] secrets = ["Qz7wKp2Xv9", "Hd6Gs1Nc5f"];
        Put("O1", secrets[0]);
        _state.AllAreUpgraded();
        Put("O2", secrets[1]);
        Put("O3", "kept");
        _state.Checkpoint();
        Copy.DeleteRange("O1"u8, "O3"u8);
        Assert.All(secrets, secret => Assert.True(IsOnDisk(secret)));

        await _state.PurgeAsync();

        Assert.All(secrets, secret => Assert.False(IsOnDisk(secret)));
        Assert.Equal(("format-2", "O3=kept"), (NewestFormat(), Text(Copy)));
    }

    [Theory, InlineData(true), InlineData(false)]
    [Needs(Need.RealTime)]
    public async Task Deleted_events_free_their_disk_space_without_further_writes(bool isRange)
    {
        _state.AllAreUpgraded();
        Repeat.Times(6, offset => Copy.Put(EventAt(offset), NoiseOf(offset, MiB)));
        _state.Checkpoint();

        if (isRange) Copy.DeleteRange(EventAt(0), EventAt(6));
        else Repeat.Times(6, offset => Copy.Delete(EventAt(offset)));

        await Within.Eventually("a checkpoint would free the space", () => Copy.WantsCheckpoint);
    }

    [Theory, InlineData(true), InlineData(false)]
    [Needs(Need.RealTime)]
    public async Task Deletes_of_other_keys_free_their_space_without_a_rewrite_of_the_events(bool isRange)
    {
        _state.AllAreUpgraded();
        Repeat.Times(2, offset => Copy.Put(EventAt(offset), NoiseOf(offset, MiB)));
        _state.Checkpoint();
        var ofEvents = NewestTables();
        Repeat.Times(6, number => Copy.Put(Bytes($"R{number}"), NoiseOf(number, MiB)));
        _state.Checkpoint();

        using (Copy.OpenView())
        {
            if (isRange) Copy.DeleteRange("R"u8, "S"u8);
            else Repeat.Times(6, number => Copy.Delete(Bytes($"R{number}")));
        }

        await Within.Eventually("a checkpoint would free the space", () => Copy.WantsCheckpoint);
        _state.Checkpoint();
        Assert.Superset(ofEvents, NewestTables());

        HashSet<string?> NewestTables() =>
            [.. Directory.GetFiles(_state.NewestPath, "*.sst").Select(Path.GetFileName)];
    }

    [Fact]
    public void A_damaged_table_of_events_is_named_by_the_scrub_and_refused_in_a_transfer()
    {
        _state.AllAreUpgraded();
        Copy.Put(EventAt(1), NoiseOf(1, 4096));
        _state.Checkpoint();
        var table = Assert.Single(Directory.GetFiles(_state.NewestPath, "*.sst"));

        // The damage must not look like the end of a family, after which the scan goes on.
        Put("P", "after the events");
        _state.Checkpoint();
        var name = Path.GetFileName(table);
        FlipBitOfFirstBlock(Path.Combine(_state.NewestPath, name));

        using (var scrubbed = _state.ReadNewest())
        {
            var failure = Assert.Throws<StorageException>(() => Text(scrubbed));
            Assert.Equal((true, name), (failure.IsDamage, failure.DamagedFile));
        }

        Assert.Equal(name, Assert.Throws<StorageException>(_state.JoinByFiles).DamagedFile);
    }

    private static void FlipBitOfFirstBlock(string table)
    {
        using var file = File.OpenHandle(
            table, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite | FileShare.Delete);
        var bytes = new byte[1];
        RandomAccess.Read(file, bytes, 100);
        bytes[0] ^= 1;
        RandomAccess.Write(file, bytes, 100);
    }

    private static byte[] EventAt(int offset) => new Keys(new byte[Keys.ShortBytes]).Offset(offset).ToArray();

    private void Put(string key, string value) => Copy.Put(Bytes(key), Bytes(value));

    private void FlushOneEvent(int offset)
    {
        Copy.Put(EventAt(offset), "event"u8);
        Copy.Flush();
    }

    private string NewestFormat() =>
        File.ReadAllLines(Path.Combine(_state.NewestPath, CheckpointContents.Name))[1].Split(' ')[0];

    private string[] OptionsInUse() => File.ReadAllLines(
        Directory.GetFiles(_state.Root, "OPTIONS-*", SearchOption.AllDirectories)
            .Max(StringComparer.Ordinal)!);

    private HashSet<string> WorkingTables() =>
        [.. Directory.GetFiles(_state.Root, "*.sst", SearchOption.AllDirectories)];

    // Windows does not open RocksDB's empty lock file.
    private bool IsOnDisk(string text) => new DirectoryInfo(_state.Root)
        .EnumerateFiles("*", SearchOption.AllDirectories).Where(file => file.Length > 0).Any(file =>
        {
            using var reader = new StreamReader(
                file.Open(FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete));
            return reader.ReadToEnd().Contains(text, StringComparison.Ordinal);
        });
}
