using System.Runtime.InteropServices;
using RaftAkka.Persistence.Rocks;
using RaftAkka.Testing.Disks;

namespace RaftAkka.Persistence.Tests.Engines;

/// <summary>A compaction keeps what the views at its start could see, even after they have closed.</summary>
[Needs(Need.RealTime)]
public sealed class PurgeDuringCompactionTests
{
    private const int TablesThatStartCompaction = 16;

    // No four bytes occur twice, so compression leaves these as they are.
    private static ReadOnlySpan<byte> Secret => "Qz7wKp2Xv9"u8;

    [Fact]
    public async Task A_purge_removes_the_bytes_that_a_running_compaction_keeps_for_a_closed_view()
    {
        using var root = new TempFolder();
        using var options = RocksLibrary.CreateOptions();
        using var compaction = new HeldCompaction(options);
        var folder = WorkFolder.Create(root.Path);
        using var database = Database.Create(folder.Database, folder, options.DangerousGetHandle());
        using var reclaimer = new SpaceReclaimer(database, deletedBytes: 0, checkpointBytes: []);

        // Into an empty last level, RocksDB would only move a table.
        database.Put("A"u8, "kept"u8);
        Assert.True(database.TryCompact());

        database.Put("S"u8, Secret);
        using (new RocksReader(database, isFrozen: true))
        {
            database.Delete("S"u8);
            StartCompaction(database);
            await compaction.Started.WaitAsync(Patience.Limit);
            Assert.True(HasSecret(database));
        }

        var purge = reclaimer.PurgeAsync();
        await Assert.ThrowsAsync<TimeoutException>(() => purge.WaitAsync(TimeSpan.FromSeconds(1)));
        compaction.Release();
        await purge.WaitAsync(Patience.Limit);

        Assert.False(HasSecret(database));
    }

    private static void StartCompaction(Database database)
    {
        for (var table = 0; table < TablesThatStartCompaction; table++)
        {
            database.Put("A"u8, "kept"u8);
            database.Flush();
        }
    }

    // These are the files that a checkpoint would get.
    private static bool HasSecret(Database database) => database.WithFiles(files => files.Any(file =>
        File.ReadAllBytes(Path.Combine(database.Location, file.Path)).AsSpan().IndexOf(Secret) >= 0));

    /// <summary>
    /// A logger that blocks a compaction when it has listed the views, and has written no table yet.
    /// Dispose it after the database.
    /// </summary>
    private sealed class HeldCompaction : IDisposable
    {
        private const int InfoLevel = 1;

        private static readonly nint Library = RocksLibrary.Load(["rocksdb", "rocksdb-musl"]);

        private readonly TaskCompletionSource _released = new();
        private readonly TaskCompletionSource _started =
            new(TaskCreationOptions.RunContinuationsAsynchronously);

        private readonly Log _log;

        public HeldCompaction(RocksHandle options)
        {
            _log = OnLine;
            var logger = Function<CreateLogger>("rocksdb_logger_create_callback_logger")(InfoLevel, _log, 0);
            Function<SetLogger>("rocksdb_options_set_info_log")(options, logger);
            Function<SetLevel>("rocksdb_options_set_info_log_level")(options, InfoLevel);
            Function<DestroyLogger>("rocksdb_logger_destroy")(logger);
        }

        private delegate void Log(nint state, uint level, nint text, nint length);

        private delegate nint CreateLogger(int level, Log log, nint state);

        private delegate void SetLogger(RocksHandle options, nint logger);

        private delegate void SetLevel(RocksHandle options, int level);

        private delegate void DestroyLogger(nint logger);

        public Task Started => _started.Task;

        public void Release() => _released.SetResult();

        public void Dispose() => GC.KeepAlive(_log);

        private static T Function<T>(string name) =>
            Marshal.GetDelegateForFunctionPointer<T>(NativeLibrary.GetExport(Library, name));

        private void OnLine(nint state, uint level, nint text, nint length)
        {
            var line = Marshal.PtrToStringUTF8(text, (int)length);
            if (line.Contains("] Compacting ", StringComparison.Ordinal) && _started.TrySetResult())
                _released.Task.Wait(Patience.Limit);
        }
    }
}
