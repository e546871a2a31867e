using RaftAkka.Log;
using RaftAkka.Snapshots;

namespace RaftAkka.Tests.Snapshots;

public sealed class SnapshotCacheTests
{
    private const int MiB = 1024 * 1024;

    [Fact]
    public void A_large_snapshot_keeps_less_than_8_MiB_in_the_page_cache()
    {
        using var file = new CachedFile();
        using var disk = new OneFileDisk(file);
        using var writer = new SnapshotFileWriter(
            disk, LogIdentity.Unknown, SnapshotRig.Head(1), "snapshot", "unfinished");
        var (section, block) = (writer.Begin(SnapshotSection.Sessions), new byte[MiB]);

        for (var written = 0; written < 100; written++)
        {
            section.Write(block);
            Assert.InRange(file.CachedBytes, 0, (8 * MiB) - 1);
        }

        Assert.InRange(file.Length, 99 * MiB, 101 * MiB);
    }

    private sealed class OneFileDisk(IDiskFile file) : IDisk
    {
        public string Location => "memory";

        public IDiskFile Create(string name) => file;

        public IReadOnlyList<string> List() => throw new NotSupportedException();

        public IDiskFile Open(string name) => throw new NotSupportedException();

        public void Rename(string from, string to) => throw new NotSupportedException();

        public void SyncDirectory() => throw new NotSupportedException();

        public void Delete(string name) => file.Dispose();

        public void Dispose() => file.Dispose();
    }

    /// <summary>Like the kernel, it only evicts bytes that are synced.</summary>
    private sealed class CachedFile : IDiskFile
    {
        private long _synced;
        private long _evicted;

        public long Length { get; private set; }

        public long CachedBytes => Length - _evicted;

        public void Write(long offset, ReadOnlySpan<byte> bytes) => Length = offset + bytes.Length;

        public void Sync() => _synced = Length;

        public void Evict(long length) => _evicted = Math.Min(length, _synced);

        public void Allocate(long length) => throw new NotSupportedException();

        public int Read(long offset, Span<byte> buffer) => throw new NotSupportedException();

        public void Dispose()
        {
            // The file has no handle.
        }
    }
}
