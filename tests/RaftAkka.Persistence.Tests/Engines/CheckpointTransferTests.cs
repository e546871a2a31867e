using RaftAkka.Log;
using RaftAkka.Persistence.Rocks;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;
using RaftAkka.Protocol.Messages.Peers;
using RaftAkka.Snapshots;
using RaftAkka.Testing.Disks;

namespace RaftAkka.Persistence.Tests.Engines;

/// <summary>A checkpoint of RocksDB travels to another server as its files.</summary>
public sealed class CheckpointTransferTests : IDisposable
{
    private const int Tables = 3;
    private const int KeysOfTable = 50;

    private static readonly EntryId Last = new(new Term(1), new LogIndex(9));
    private static readonly DiskId AnnsDisk = new(1);

    private readonly TempFolder _folder = new();
    private readonly SnapshotStore _ann;
    private readonly StoredSnapshot _sent;
    private SnapshotStore _bea;

    public CheckpointTransferTests()
    {
        (_ann, _bea) = (Open("ann"), Open("bea"));
        _sent = TakeCheckpoint(_ann);
    }

    [Fact]
    public void The_receiver_ends_with_a_checkpoint_that_it_finds_after_a_restart()
    {
        using (var incoming = Begin(AnnsDisk))
        {
            Assert.Equal(_sent.TotalBytes, Send(incoming, until: _sent.TotalBytes));
            incoming.Finish(known: null);
        }

        Assert.Equal(_sent.Checksum, Restart()?.Checksum);
        HasAllKeys();
    }

    [Theory]
    [InlineData(1, true)]
    [InlineData(2, false)]   // Another server's files may have the same names and lengths.
    public void After_a_restart_the_whole_files_of_the_same_sender_stay(long disk, bool resumes)
    {
        using (var first = Begin(AnnsDisk)) Send(first, until: _sent.TotalBytes / 2);
        Restart();

        using var second = Begin(new DiskId(disk));
        var sent = Send(second, until: _sent.TotalBytes);
        second.Finish(known: null);

        Assert.Equal(resumes, sent < _sent.Head.CheckpointBytes);
        HasAllKeys();
    }

    [Fact]
    public void A_flipped_bit_anywhere_on_the_sender_is_declined_or_changes_no_key()
    {
        var random = new Random(1);
        var files = Directory.GetFiles(Path.Combine(_folder["ann"], "state", $"checkpoint-{9:D20}"));
        var declined = 0;
        foreach (var path in Enumerable.Repeat(files, 4).SelectMany(all => all))
        {
            var sound = File.ReadAllBytes(path);
            byte[] damaged = [.. sound];
            damaged[random.Next(damaged.Length)] ^= 4;
            File.WriteAllBytes(path, damaged);

            if (IsDeclined()) declined++;
            else HasAllKeys();

            File.WriteAllBytes(path, sound);
            _bea.Dispose();
            Directory.Delete(_folder["bea"], recursive: true);
            _bea = Open("bea");
        }

        Assert.InRange(declined, 4 * Tables, 4 * files.Length);
    }

    // A table ends with its filter, index and properties. RocksDB's own verification skips the filter.
    [Fact]
    public void A_flipped_bit_near_the_end_of_a_table_is_found()
    {
        using (var incoming = Begin(AnnsDisk)) Send(incoming, until: _sent.TotalBytes);
        var received = Path.Combine(_folder["bea"], "state", "incoming");
        var table = Directory.GetFiles(received, "*.sst").Min()!;
        var sound = File.ReadAllBytes(table);

        var accepted = Enumerable.Range(1, 60).Select(step => sound.Length - (step * 37)).Where(offset =>
        {
            byte[] damaged = [.. sound];
            damaged[offset] ^= 4;
            File.WriteAllBytes(table, damaged);
            return Record.Exception(() => _bea.State.Files!.VerifyIncoming(Last.Index)) is null;
        });

        Assert.Empty(accepted);
    }

    [Fact]
    public void A_checkpoint_that_a_crash_has_left_without_its_snapshot_is_replaced()
    {
        using (var none = new NoPairs())
        using (var empty = _bea.State.Engine.Import(none))
            empty.Checkpoint(Last.Index);
        Restart();

        Assert.False(IsDeclined());

        HasAllKeys();
    }

    [Fact]
    public void A_checkpoint_of_the_same_entry_that_the_receiver_has_taken_stays()
    {
        var own = TakeCheckpoint(_bea);

        using (var incoming = Begin(AnnsDisk))
        {
            Send(incoming, until: _sent.TotalBytes);
            Assert.Equal(own.Checksum, incoming.Finish(known: null).Checksum);
        }

        Assert.Equal(own.Checksum, Restart()?.Checksum);
        HasAllKeys();
    }

    [Fact]
    public void Files_that_are_no_longer_needed_are_deleted()
    {
        using (var incoming = Begin(AnnsDisk)) Send(incoming, until: _sent.TotalBytes / 2);
        var received = Path.Combine(_folder["bea"], "state", "incoming");
        Assert.NotEmpty(Directory.GetFiles(received));

        // The server has caught up through entries.
        TakeCheckpoint(_bea, Last with { Index = new LogIndex(20) });
        _bea.Prune(keep: 2, inUse: []);

        Assert.False(Directory.Exists(received));
    }

    public void Dispose()
    {
        _ann.Dispose();
        _bea.Dispose();
        _folder.Dispose();
    }

    private static byte[] ValueOf(int key)
    {
        var value = new byte[2000];
        new Random(key).NextBytes(value);
        return value;
    }

    private static StoredSnapshot TakeCheckpoint(SnapshotStore store, EntryId? last = null)
    {
        using var none = new NoPairs();
        using var copy = store.State.Engine.Import(none);
        for (var key = 1; key <= Tables * KeysOfTable; key++)
        {
            copy.Put([(byte)key], ValueOf(key));
            if (key % KeysOfTable == 0) copy.Flush();
        }

        var manifest = store.Checkpoint(copy, last ?? Last);
        using var file = store.Begin(new(last ?? Last, default) { CheckpointBytes = manifest.Bytes });
        file.Begin(SnapshotSection.Sessions).Dispose();
        using (var section = file.Begin(SnapshotSection.Machine)) manifest.WriteTo(section);
        return file.Commit();
    }

    private bool IsDeclined()
    {
        using var incoming = Begin(AnnsDisk);
        Send(incoming, until: _sent.TotalBytes);
        return Record.Exception(() => incoming.Finish(known: null)) is { } failure
            && Assert.IsType<FilesDeclinedException>(failure) is not null;
    }

    private IncomingCheckpoint Begin(DiskId source) => new(_bea.BeginReceive(_sent), _bea.State, source);

    /// <returns>The number of bytes that were sent.</returns>
    private long Send(IncomingCheckpoint to, long until)
    {
        using var from = _ann.Export(_sent, offersFiles: true);
        var sent = 0L;
        while (to.NextOffset < until)
        {
            var offset = to.NextOffset;
            var chunk = new byte[Math.Min(InstallSnapshot.ChunkBytesMax, from.EndOfPart(offset) - offset)];
            from.ReadExactly(offset, chunk);
            to.Write(offset, chunk);
            sent += chunk.Length;
        }

        return sent;
    }

    private void HasAllKeys()
    {
        using var state = _bea.State.Engine.Open(Last.Index);
        for (var key = 1; key <= Tables * KeysOfTable; key++)
            Assert.Equal(ValueOf(key), state.Find([(byte)key]));
    }

    private StoredSnapshot? Restart()
    {
        _bea.Dispose();
        _bea = Create("bea");
        return _bea.Open(IdentityOf("bea"));
    }

    private SnapshotStore Open(string server)
    {
        var store = Create(server);
        store.Open(IdentityOf(server));
        return store;
    }

    private SnapshotStore Create(string server)
    {
        var state = StateStorage.DirectoryIn(_folder[server]);
        return new SnapshotStore(() => FileDisk.Below(_folder[server], SnapshotFileNames.Directory), state)
        {
            State = new StateStorage(() => new RocksDbEngine(state)),
        };
    }

    private static LogIdentity IdentityOf(string server) =>
        new(new ClusterId("shelf"), new GroupName("raft"), new ServerId(server));
}
