using System.Buffers.Binary;
using RaftAkka.Etcd.Auth;
using RaftAkka.Etcd.Import;
using RaftAkka.KeyValue.Storage;
using RaftAkka.Log;
using RaftAkka.Memory;
using RaftAkka.Testing;

namespace RaftAkka.Fuzzing.Targets;

/// <summary>
/// A database of etcd. It gets right checksums and a right hash, so that the damage reaches the trees. A
/// server must be able to load whatever the reader accepts.
/// </summary>
internal sealed class EtcdSnapshotTarget() : FuzzTarget("etcd-snapshots")
{
    private const int PageBytes = 4096;

    // A store allocates its first blocks of history.
    protected override int AllocatedAlwaysMax => 2 * 1024 * 1024;

    public override IEnumerable<byte[]> Seeds() =>
        ((string[])["compacted", "bumped", "3.4", "3.5", "3.6"]).Select(EtcdSnapshots.Database);

    protected override void Decode(byte[] input)
    {
        using var store = new MemoryStream();
        try
        {
            using var file = new BytesFile(EtcdSnapshots.WithHash(WithChecksums(input)));
            new EtcdSnapshot(file, MemoryPlan.Process).WriteStore(store);
        }
        catch (Exception refused) when (refused is InvalidDataException or ImportRefusedException)
        {
            return;
        }

        store.Position = 0;
        var record = SnapshotReader.Read(store).Records.Find(AccountChanges.RecordName);
        var accounts = Etcd.Proto.Accounts.Parser.ParseFrom(record?.Value ?? []);
        foreach (var user in accounts.Users.Keys) Rights.OfUser(user, accounts, default);
    }

    private static byte[] WithChecksums(byte[] input)
    {
        var pages = new byte[(input.Length + PageBytes - 1) / PageBytes * PageBytes];
        input.CopyTo(pages, 0);
        for (var at = 0; at < Math.Min(pages.Length, 2 * PageBytes); at += PageBytes)
            BinaryPrimitives.WriteUInt64LittleEndian(
                pages.AsSpan(at + 72), BoltFile.ChecksumOf(pages.AsSpan(at)));
        return pages;
    }

    private sealed class BytesFile(byte[] bytes) : IDiskFile
    {
        public long Length => bytes.Length;

        public int Read(long offset, Span<byte> buffer)
        {
            var rest = bytes.AsSpan((int)Math.Min(offset, bytes.Length));
            var count = Math.Min(rest.Length, buffer.Length);
            rest[..count].CopyTo(buffer);
            return count;
        }

        public void Allocate(long length) => throw new NotSupportedException();

        public void Write(long offset, ReadOnlySpan<byte> written) => throw new NotSupportedException();

        public void Sync() => throw new NotSupportedException();

        public void Dispose()
        {
        }
    }
}
