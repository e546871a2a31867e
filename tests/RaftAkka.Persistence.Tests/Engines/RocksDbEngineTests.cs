using System.Globalization;
using RaftAkka.Persistence.Rocks;
using RaftAkka.Protocol.Engines;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;
using static RaftAkka.Persistence.Tests.Engines.Pairs;

namespace RaftAkka.Persistence.Tests.Engines;

/// <summary>The real engine with real files, disks and processes.</summary>
public sealed class RocksDbEngineTests : IDisposable
{
    private const int MiB = 1024 * 1024;

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    [Needs(Need.Processes)]
    public async Task A_killed_process_leaves_whole_checkpoints_and_the_next_engine_deletes_the_rest()
    {
        foreach (var checkpoints in new[] { 1, 3, 6 })
        {
            using var process = EngineProcess.Start("never", _folder.Path);
            var durable = 0;
            for (var seen = 0; seen < checkpoints; seen++)
                durable =
                    int.Parse((await process.StandardOutput.ReadLineAsync())!, CultureInfo.InvariantCulture);
            process.Kill();
            await process.WaitForExitAsync();

            using var engine = new RocksDbEngine(_folder.Path);

            Assert.InRange(engine.ListCheckpoints()[^1].Value, durable, long.MaxValue);
            Assert.Empty(Directory.GetDirectories(_folder.Path, "work-*"));
            Assert.All(engine.ListCheckpoints(), checkpoint =>
            {
                using var state = engine.Open(checkpoint);
                Assert.Equal(checkpoint.Value, CountNoise(state));
            });
        }
    }

    [Fact]
    [Needs(Need.Processes)]
    public async Task A_process_exits_with_its_status_while_threads_use_the_engine()
    {
        using var process = EngineProcess.Start("exit", _folder.Path);

        await process.WaitForExitAsync().WaitAsync(Patience.Limit);

        Assert.Equal(EngineProcess.Status, process.ExitCode);
    }

    [Fact]
    public async Task Disposal_beside_calls_in_other_threads_only_throws()
    {
        using var engine = new RocksDbEngine(_folder.Path);
        for (var round = 0; round < 10; round++)
        {
            var state = engine.Import(Noise(100, 64));
            var view = state.OpenView();
            using var running = new CountdownEvent(3);
            Task[] users =
            [
                UntilDisposed(running, () => Assert.Equal(100, CountNoise(view))),
                UntilDisposed(running, () => state.Put(KeyOf(0), state.Find(KeyOf(1)))),
                UntilDisposed(running, () =>
                {
                    state.Flush();
                    state.OpenView().Dispose();
                }),
            ];
            running.Wait();

            Parallel.Invoke(state.Dispose, view.Dispose, state.Dispose, view.Dispose);
            await Task.WhenAll(users);
        }

        Assert.Empty(Directory.GetFileSystemEntries(_folder.Path));
    }

    [Fact]
    public void A_cursor_keeps_its_files_from_the_next_engine_until_it_is_disposed()
    {
        IStateCursor cursor;
        using (var engine = new RocksDbEngine(_folder.Path))
        using (var state = engine.Import(Of("a=1")))
        using (var view = state.OpenView())
            cursor = view.Scan([], []);

        using var next = new RocksDbEngine(_folder.Path);

        Assert.Single(Tables());
        Assert.Equal("a=1", Text(cursor));
        Assert.Empty(Tables());
        Assert.Throws<ObjectDisposedException>(() => cursor.Key.Length);
    }

    [Theory, InlineData(true), InlineData(false)]
    public void Tables_are_shared_where_hard_links_exist_and_copied_elsewhere(bool hasLinks)
    {
        using var engine = new RocksDbEngine(_folder.Path, hasLinks ? HardLinks.TryCreate : (_, _) => false);
        using (var first = engine.Import(Noise(100, 64))) first.Checkpoint(At(1));
        using var state = engine.Open(At(1));
        var files = state.Checkpoint(At(2));

        Assert.Equal(100, CountNoise(state));
        Assert.Equal(
            Directory.GetFiles(Path.GetDirectoryName(_folder[files[0].Path])!)
                .Select(path => (path, new FileInfo(path).Length)).Order(),
            files.Select(file => (Path.GetFullPath(_folder[file.Path]), file.Bytes)).Order());

        // Only a shared file changes under all of its names.
        File.SetLastWriteTimeUtc(Tables()[0], DateTime.UnixEpoch);
        Assert.Equal(hasLinks ? 3 : 1, Tables().Count(path => File.GetLastWriteTimeUtc(path).Year == 1970));
    }

    [Fact]
    public void An_import_of_more_than_one_table_is_whole()
    {
        using var engine = new RocksDbEngine(_folder.Path);

        using var state = engine.Import(Noise(70, MiB));

        Assert.Equal((2, 70), (Tables().Length, CountNoise(state)));
    }

    [Theory]
    [InlineData("*.sst", "flip"), InlineData("*.sst", "cut"), InlineData("*.sst", "delete")]
    [InlineData("MANIFEST*", "flip"), InlineData("MANIFEST*", "cut"), InlineData("MANIFEST*", "delete")]
    [InlineData("CONTENTS", "flip"), InlineData("CONTENTS", "cut"), InlineData("CONTENTS", "delete")]
    [InlineData("CURRENT", "flip"), InlineData("CURRENT", "delete")]
    public void A_damaged_file_is_an_error_and_never_a_shorter_state(string name, string damage)
    {
        using var engine = new RocksDbEngine(_folder.Path);
        using (var state = engine.Import(Noise(1000, 256))) state.Checkpoint(At(1));
        var path = Directory.GetFiles(_folder.Path, name, SearchOption.AllDirectories).Single();
        var bytes = File.ReadAllBytes(path);
        if (damage == "flip") bytes[bytes.Length / 2] ^= 1;
        File.WriteAllBytes(path, damage == "cut" ? bytes[..^5] : bytes);
        if (damage == "delete") File.Delete(path);

        var failure = Assert.Throws<StorageException>(() => Text(engine, 1));

        Assert.Contains(Path.GetDirectoryName(path)!, failure.Message);
        Assert.False(failure.IsDiskFull);

        // A working copy gets a new file CURRENT.
        if (name == "CURRENT") return;
        Assert.Throws<StorageException>(() =>
        {
            using var state = engine.Open(At(1));
            Repeat.Times(1000, number => state.Find(KeyOf(number)));
        });
        Assert.Throws<StorageException>(() =>
        {
            using var state = engine.Open(At(1));
            using var view = state.OpenView();
            foreach (var keys in Enumerable.Range(0, 1000).Select(KeyOf).Chunk(IBatchReader.KeysMax))
                IBatchReader.FindAll(view, [.. keys.SelectMany(key => key)], new byte[]?[keys.Length]);
        });
        Assert.Empty(Directory.GetDirectories(_folder.Path, "work-*"));
    }

    [SkippableFact]
    [Needs(Need.Processes | Need.Machine)]
    public void A_full_disk_is_reported_as_such_and_loses_no_checkpoint()
    {
        var obstacle = SmallDisk.Obstacle();
        Skip.If(obstacle is not null, obstacle);
        using var disk = SmallDisk.InMemory(megabytes: 16);
        using var engine = new RocksDbEngine(disk.Data);
        using (var state = engine.Import(Noise(100, 4096)))
        {
            state.Checkpoint(At(1));
            disk.Fill();

            AssertFull(() => state.Checkpoint(At(2)));
            AssertFull(() => engine.Open(At(1)));
            AssertFull(() => engine.Import(Noise(100, 4096)));
            state.Put(KeyOf(100), NoiseOf(100, 4096));
            AssertFull(state.Flush);
            AssertFull(() => state.Checkpoint(At(2)));
            Assert.Equal(101, CountNoise(state));

            using var stored = engine.Read(Assert.Single(engine.ListCheckpoints()));
            Assert.Equal(100, CountNoise(stored));
        }

        disk.Free();

        using var reopened = engine.Open(At(1));
        reopened.Checkpoint(At(2));
        Assert.Equal(100, CountNoise(reopened));

        static void AssertFull(Action work)
        {
            var failure = Assert.Throws<StorageException>(work);
            Assert.True(failure.IsDiskFull, failure.Message);
        }
    }

    [Theory]
    [InlineData("range", 20_000, 512), InlineData("keys", 20_000, 512), InlineData("keys", 10, MiB)]
    [InlineData("range and restart", 10, MiB)]
    [Needs(Need.RealTime)]
    public async Task Deletes_free_disk_space_without_further_writes(string how, int count, int valueBytes)
    {
        using var engine = new RocksDbEngine(_folder.Path);
        var state = engine.Import(Noise(count, valueBytes));
        state.Checkpoint(At(1));
        Assert.False(state.WantsCheckpoint);

        // The view delays the compaction, so the checkpoint still has the deleted data.
        using (state.OpenView())
        {
            if (how == "keys") Repeat.Times(count - 1, number => state.Delete(KeyOf(number + 1)));
            else state.DeleteRange(KeyOf(1), KeyOf(count));
            state.Checkpoint(At(2));
            if (how == "range and restart") state.Dispose();
        }

        using var current = how == "range and restart" ? engine.Open(At(2)) : state;
        await Within.Eventually("a checkpoint is wanted", () => current.WantsCheckpoint);
        current.Checkpoint(At(3));
        Assert.True(current.WantsCheckpoint);
        current.Checkpoint(At(4));
        engine.Delete(At(1));
        engine.Delete(At(2));

        Assert.False(current.WantsCheckpoint);
        Assert.Equal(1, CountNoise(current));
        await Within.Eventually(
            "only the kept value has tables",
            () => new DirectoryInfo(_folder.Path).GetFiles("*.sst", SearchOption.AllDirectories)
                .All(table => !table.Exists || table.Length < 2 * MiB));
    }

    [Theory]
    [InlineData(4000, 1200, false), InlineData(6000, 1200, true), InlineData(1000, 5900, true)]
    [InlineData(200, 9000, false)]
    public void Deletes_from_6_GB_are_compacted_only_if_the_rest_fits(long free, long deleted, bool fits) =>
        Assert.Equal(fits, SpaceReclaimer.HasRoom(free * MiB, 6000L * MiB, deleted * MiB));

    [Fact]
    public void A_library_that_does_not_load_is_explained()
    {
        var failure =
            Assert.Throws<StorageException>(() => RocksLibrary.Load(["rocksdb-for-another-system"]));

        Assert.Contains("A server needs Linux (glibc 2.34 or later, or musl)", failure.Message);
        Assert.Contains("rocksdb-for-another-system", failure.Message);
    }

    private static Task UntilDisposed(CountdownEvent running, Action work) => Task.Factory.StartNew(() =>
    {
        running.Signal();
        Assert.Throws<ObjectDisposedException>(void () =>
        {
            while (true) work();
        });
    }, TaskCreationOptions.LongRunning);

    private string[] Tables() => Directory.GetFiles(_folder.Path, "*.sst", SearchOption.AllDirectories);
}
