using RaftAkka.Log;

namespace RaftAkka.Tests.Log;

public sealed class FileAppenderTests
{
    private const int MiB = 1024 * 1024;

    [Fact]
    public void A_large_file_keeps_less_than_8_MiB_in_the_page_cache()
    {
        using var file = new CachedFile();
        var (appender, block) = (new FileAppender(file), new byte[MiB]);

        for (var written = 1; written <= 100; written++)
        {
            appender.Append(block);
            Assert.InRange(file.CachedBytes, 0, (8 * MiB) - 1);
        }

        Assert.Equal(100 * MiB, file.Length);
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
