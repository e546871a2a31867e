using RaftAkka.Log;
using RaftAkka.Snapshots;
using RaftAkka.Tests.Log;

namespace RaftAkka.Tests.Snapshots;

public sealed class ScrubCacheTests
{
    private const int MiB = 1024 * 1024;

    [Fact]
    public void The_scrub_leaves_no_snapshot_in_the_page_cache()
    {
        var rig = SnapshotRig.Opened();
        var snapshot = rig.Write(5, machine: new byte[4 * MiB]);
        using var disk = new CachingDisk(rig.Disk);
        using var store = new SnapshotStore(() => disk);
        store.Open(SnapshotRig.Ann);

        var cached = new SnapshotScrub(store, snapshot.Last, isNewest: true).Read()
            .Select(_ => disk.Reads.Sum(read => read.Bytes)).ToList();

        Assert.InRange(cached.Max(), 0, MiB);
        Assert.Equal(0, cached[^1]);
    }

    [Fact]
    public void The_scrub_leaves_only_the_active_segment_in_the_page_cache()
    {
        var log = new LogRig(segmentBytes: 4096);
        log.Open();
        log.WriteEach(Enumerable.Range(1, 9).Select(index => LogRig.Entry(index, 1, payloadBytes: 1000)));
        using var disk = new CachingDisk(log.Disk);
        var scrub = log.SegmentedLog.Segments with { Disk = disk };

        Assert.NotEqual(0, scrub.Read(scrub.Oldest).Sum());
        Assert.Empty(disk.Reads);

        Assert.NotEqual(0, scrub.Read(scrub.Active).Sum());
        Assert.NotEmpty(disk.Reads);
    }

    private sealed class CachingDisk(IDisk disk) : IDisk
    {
        /// <summary>The reads whose bytes are not evicted.</summary>
        public List<(long Offset, int Bytes)> Reads { get; } = [];

        public string Location => disk.Location;

        public IDiskFile Create(string name) => disk.Create(name);

        public IReadOnlyList<string> List() => disk.List();

        public IDiskFile Open(string name) => new CachingFile(disk.Open(name), this);

        public void Rename(string from, string to) => disk.Rename(from, to);

        public void SyncDirectory() => disk.SyncDirectory();

        public void Delete(string name) => disk.Delete(name);

        public void Dispose() => disk.Dispose();
    }

    private sealed class CachingFile(IDiskFile file, CachingDisk disk) : IDiskFile
    {
        public long Length => file.Length;

        public int Read(long offset, Span<byte> buffer)
        {
            var bytes = file.Read(offset, buffer);
            disk.Reads.Add((offset, bytes));
            return bytes;
        }

        public void Evict(long length) =>
            disk.Reads.RemoveAll(read => length == 0 || read.Offset + read.Bytes <= length);

        public void Write(long offset, ReadOnlySpan<byte> bytes) => file.Write(offset, bytes);

        public void Sync() => file.Sync();

        public void Allocate(long length) => file.Allocate(length);

        public void Dispose() => file.Dispose();
    }
}
