using RaftAkka.Log;
using RaftAkka.Platform;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;

namespace RaftAkka.Tests.Log;

public sealed class FileDiskTests : IDisposable
{
    private readonly TempFolder _folder = new();

    [Fact]
    public void A_journal_on_real_files_can_be_reopened()
    {
        var settings = new LogSettings { SegmentBytes = 16 * 1024 };
        var model = new LogModel();
        for (var start = 0; start < 4; start++)
        {
            using var disk = FileDisk.At(_folder.Path);
            using var journal = SegmentedLog.Open(disk, LogRig.Ann, settings);
            model.ShouldHaveRecoveredTo(journal);

            var queue = new WriteQueue();
            var entries =
                Enumerable.Range(1 + start * 50, 100).Select(i => LogRig.Entry(i, 1 + start, i * 7 % 900));
            var write =
                new WriteLog(new WriteTicket(1), LogRig.State(1 + start, "ann"), LogSlice.Of([.. entries]));
            model.Submit(write);
            queue.Add(write);
            queue.WriteTo(journal);
            model.Acknowledge();
            model.ShouldBe(journal);
            if (start % 2 == 0) journal.Finish();
        }
    }

    // By default, the signal SIGXFSZ ends a process that writes beyond its limit (ulimit -f).
    [FactOn(Systems.Linux)]
    public void A_limit_on_file_sizes_cannot_end_the_process()
    {
        using var disk = FileDisk.At(_folder.Path);

        var ignored = File.ReadLines("/proc/self/status").Single(line => line.StartsWith("SigIgn:", StringComparison.Ordinal));
        Assert.NotEqual(0, Convert.ToInt64(ignored["SigIgn:".Length..].Trim(), 16) & (1 << 24));
    }

    [FactOn(Systems.Unix)]
    public void Missing_directories_are_created_with_access_only_for_their_owner()
    {
        var path = Path.Combine(_folder.Path, "a", "b");

        using var disk = FileDisk.At(path);

        Assert.Equal(path, disk.Location);
        Assert.Equal(
            UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute,
            new DirectoryInfo(path).UnixFileMode);
    }

    [Fact]
    public void A_directory_can_be_opened_once_at_a_time()
    {
        var first = FileDisk.At(_folder.Path);

        var refused = Assert.Throws<DiskException>(() => FileDisk.At(_folder.Path));
        Assert.Equal(DiskFailure.Locked, refused.Failure);
        Assert.Contains(_folder.Path, refused.Message, StringComparison.Ordinal);

        first.Dispose();
        FileDisk.At(_folder.Path).Dispose();
    }

    [Fact]
    public void Files_can_be_allocated_written_read_renamed_and_deleted()
    {
        using var disk = FileDisk.At(_folder.Path);
        using (var file = disk.Create("b.new"))
        {
            file.Allocate(10_000);
            file.Write(9_990, [1, 2, 3]);
            file.Sync();
            var buffer = new byte[20];

            Assert.Equal(10_000, file.Length);
            Assert.Equal(12, file.Read(9_988, buffer));
            Assert.Equal([0, 0, 1, 2, 3, 0], buffer[..6]);
            Assert.Equal(0, file.Read(10_000, buffer));
        }

        using (disk.Create("a.seg")) disk.Rename("b.new", "b.seg");
        disk.SyncDirectory();
        Assert.Equal(["a.seg", "b.seg"], disk.List());

        disk.Delete("a.seg");
        disk.Delete("a.seg");
        using (var file = disk.Create("b.seg")) Assert.Equal(0, file.Length);
        Assert.Equal(["b.seg"], disk.List());
    }

    [FactOn(Systems.Linux)]
    public void A_background_deletion_removes_the_name_at_once_and_ends_with_the_disk()
    {
        const int Length = 20 * 1024 * 1024;
        var disk = FileDisk.At(_folder.Path);
        Allocate(disk, "00000001.seg", Length);
        Allocate(disk, "00000002.seg", Length);

        disk.DeleteInBackground("00000001.seg");
        disk.DeleteInBackground("00000002.seg");
        disk.DeleteInBackground("00000002.seg");   // There is none.

        Assert.Empty(disk.List());
        disk.SyncDirectory();
        disk.Dispose();
        var open = Directory.EnumerateFiles("/proc/self/fd").Select(fd => new FileInfo(fd).LinkTarget);
        Assert.DoesNotContain(open, target => target?.StartsWith(_folder.Path, StringComparison.Ordinal) == true);
    }

    [FactOn(Systems.Unix)]
    public void Deleting_a_segment_does_not_damage_a_hard_link_to_it()
    {
        const int Length = 20 * 1024 * 1024;
        var copy = Path.Combine(_folder.Path, "copy");
        using (var disk = FileDisk.At(_folder.Path))
        {
            using (var file = disk.Create("00000001.seg")) file.Allocate(Length);
            HardLink(Path.Combine(_folder.Path, "00000001.seg"), copy);

            disk.DeleteInBackground("00000001.seg");
            disk.SyncDirectory();
        }

        Assert.Equal(Length, new FileInfo(copy).Length);
    }

    // A crash may bring the name back, and a segment that is too short stops the start.
    [TheoryOn(Systems.Unix)]
    [InlineData(false)]
    [InlineData(true)]
    public void A_deleted_segment_keeps_its_length_until_the_deletion_is_durable(bool isDurable)
    {
        const int Length = 20 * 1024 * 1024;
        var disk = FileDisk.At(_folder.Path);
        using var file = disk.Create("00000001.seg");
        file.Allocate(Length);

        disk.DeleteInBackground("00000001.seg");
        if (isDurable) disk.SyncDirectory();
        disk.Dispose();   // This waits for the thread that deletes.

        Assert.Equal(isDurable, file.Length < Length);
    }

    // The snapshot store's writer and receiver share one disk.
    [Fact]
    public async Task Several_threads_can_delete_files_and_sync_the_directory_at_the_same_time()
    {
        using var disk = FileDisk.At(_folder.Path);
        using var start = new Barrier(participantCount: 4);

        await Task.WhenAll(Enumerable.Range(0, 4).Select(thread => Task.Factory.StartNew(
            () =>
            {
                start.SignalAndWait();
                for (var number = 0; number < 500; number++)
                {
                    var name = $"{thread}-{number}";
                    disk.Create(name).Dispose();
                    disk.DeleteInBackground(name);
                    disk.SyncDirectory();
                }
            },
            CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default)));

        Assert.Empty(disk.List());
    }

    [Theory]
    [InlineData("")]
    [InlineData("..")]
    [InlineData("a/b")]
    [InlineData(".hidden")]
    public void A_file_name_outside_of_the_directory_is_refused(string name)
    {
        using var disk = FileDisk.At(_folder.Path);

        Assert.Throws<ArgumentException>(() => disk.Create(name));
    }

    [Fact]
    public void A_missing_file_is_not_reported_as_a_broken_disk()
    {
        using var disk = FileDisk.At(_folder.Path);

        var failure = Assert.Throws<DiskException>(() => disk.Open("00000007.seg"));

        Assert.Equal(DiskFailure.NotFound, failure.Failure);
        Assert.Contains("00000007.seg", failure.Message, StringComparison.Ordinal);
    }

    [SkippableFact]
    [Needs(Need.Processes | Need.Machine)]
    public void An_allocation_larger_than_the_disk_fails_for_lack_of_space()
    {
        // Not the disk of the other tests: ext4 takes all its free space before it fails.
        var obstacle = SmallDisk.Obstacle();
        Skip.If(obstacle is not null, obstacle);
        using var small = SmallDisk.InFile(megabytes: 16);
        using var disk = FileDisk.At(small.Data);
        using var file = disk.Create("large");
        const long Length = 1L << 30;

        var failure = Assert.Throws<DiskException>(() => file.Allocate(Length));

        Assert.Equal(DiskFailure.NoSpace, failure.Failure);
        Assert.Contains("(errno 28)", failure.Message, StringComparison.Ordinal);
    }

    public void Dispose() => _folder.Dispose();

    private static void HardLink(string existing, string name)
    {
        using var directory = File.OpenHandle("/dev/null");   // Both names are paths from the root.
        Assert.Equal(0, LibC.LinkAt(directory, existing, directory, name, 0));
    }

    private static void Allocate(FileDisk disk, string name, int length)
    {
        using var file = disk.Create(name);
        file.Allocate(length);
    }
}
