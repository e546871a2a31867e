using RaftAkka.Backups;
using RaftAkka.Log;
using RaftAkka.Operations;
using RaftAkka.Protocol.Engines;
using RaftAkka.Server.Archiving;
using RaftAkka.Snapshots;
using RaftAkka.TestKit.Disks;
using RaftAkka.Testing.Disks;
using static RaftAkka.Tests.Snapshots.SnapshotRig;

namespace RaftAkka.Tests.Snapshots;

public sealed class CheckpointTests : IDisposable
{
    private readonly SnapshotRig _rig = Opened();
    private readonly SimulatedEngine _engine;
    private readonly IWorkingCopy _copy;

    public CheckpointTests()
    {
        using var none = new NoPairs();
        _engine = new SimulatedEngine(_rig.Disk);
        _rig.Store.State = new StateStorage(() => _engine);
        _copy = _engine.Import(none);
    }

    [Fact]
    public void An_export_has_the_bytes_of_a_full_snapshot_at_any_offset_and_writes_nothing()
    {
        for (var key = 0; key < 100; key++)
            _copy.Put([1, (byte)key], Pattern(key == 50 ? 3_000_000 : key * 1500, key));
        var checkpoint = Checkpoint(7);
        using var pairs = new MemoryStream();
        StatePairs.WriteAll(_copy, pairs);
        var other = Opened();
        var full = other.Write(7, machine: pairs.ToArray(), configuration: Members());
        var (bytes, operations) = (other.Bytes(full), _rig.Disk.Operations);
        _copy.Put([2], [2]);

        using var export = _rig.Store.Export(checkpoint);

        Assert.Null(export.Measure());
        var measured = export.Measure()!;
        Assert.Equal((full.Bytes, full.Checksum), (measured.Bytes, measured.Checksum));
        Assert.False(measured.IsCheckpoint);
        var (random, chunk) = (new Random(1), new byte[60_000]);
        int[] offsets = [0, bytes.Length - chunk.Length, bytes.Length - 1_000_000, 1];
        foreach (var offset in offsets.Concat(Enumerable.Range(0, 20).Select(_ => random.Next(offsets[1]))))
        {
            export.ReadExactly(offset, chunk);
            Assert.True(chunk.AsSpan().SequenceEqual(bytes.AsSpan(offset, chunk.Length)), $"at {offset}");
        }

        Assert.Equal(operations, _rig.Disk.Operations);
    }

    [Fact]
    public void A_checkpoint_whose_snapshot_was_moved_away_stays_until_it_has_a_successor()
    {
        Checkpoint(7);
        _rig.Store.Prune(keep: 1, inUse: []);
        _rig.Disk.Remove(NameOf(7));

        Checkpoint(9);
        Assert.Contains(Last(7).Index, _engine.ListCheckpoints());

        _rig.Store.Prune(keep: 1, inUse: []);
        Assert.Equal([Last(9).Index], _engine.ListCheckpoints());
    }

    [Fact]
    public void A_full_backup_scans_its_checkpoint_once()
    {
        for (var key = 0; key < 5; key++) _copy.Put([1, (byte)key], Pattern(700_000, key));
        var engine = new CountedEngine(_engine);
        _rig.Store.State = new StateStorage(() => engine);
        using var target = new MemoryTarget();
        var name = new FullBackupName(new GroupName("raft"), default, Last(7), default);
        var file = new FullBackupFile(new(null!, target, null!, null!, null!, default), name);
        using var export = _rig.Store.Export(Checkpoint(7));

        Assert.True(file.Upload(export, storedBytes: 0, default).Count() > 2, "it takes short steps");

        Assert.Equal(1, engine.Reads);
        var bytes = new byte[export.Measure()!.Bytes];
        export.ReadExactly(0, bytes);
        Assert.True(bytes.AsSpan().SequenceEqual(target[name.Path]));
    }

    [Fact]
    public void A_checkpoint_goes_with_its_snapshot_but_not_while_it_is_sent()
    {
        var export = _rig.Store.Export(Checkpoint(1));
        foreach (var index in (long[])[2, 4, 5]) Checkpoint(index);
        _copy.Checkpoint(new LogIndex(3));   // A crash came before its snapshot.

        _rig.Store.Prune(keep: 2, inUse: []);
        Assert.Equal([1, 4, 5], _engine.ListCheckpoints().Select(index => index.Value));

        export.Dispose();
        _rig.Store.Prune(keep: 2, inUse: []);
        Assert.Equal([4, 5], _engine.ListCheckpoints().Select(index => index.Value));
    }

    [Fact]
    public void A_checkpoint_is_replaced_only_if_no_snapshot_names_it()
    {
        _copy.Checkpoint(new LogIndex(3));
        _copy.Put([1], [2]);

        Checkpoint(3);

        using var stored = _engine.Read(new LogIndex(3));
        Assert.Equal([2], stored.Find([1])!);
        Assert.True(Assert.Throws<DiskException>(() => Checkpoint(3)).IsTemporary);
    }

    [Fact]
    public void An_import_frees_the_space_of_all_older_checkpoints()
    {
        foreach (var index in (long[])[1, 2]) Checkpoint(index);
        _rig.WriteEach(5, 6, 7);

        _rig.Store.DeleteOlder(Last(5));

        Assert.Equal([NameOf(5), NameOf(6), NameOf(7)], _rig.Disk.List());
    }

    [Fact]
    public void A_snapshot_that_names_a_checkpoint_is_no_backup_and_no_transfer_without_its_files()
    {
        var checkpoint = Checkpoint(7);
        var announced = checkpoint with { Head = checkpoint.Head with { CheckpointBytes = null } };
        using var incoming = Opened(Bea).Store.BeginReceive(announced);
        incoming.Write(0, _rig.Bytes(checkpoint));

        Assert.Throws<UnusableLogException>(() => incoming.Finish());
        var refused = Assert.Throws<UnusableLogException>(() => Backup.Open(_rig.Disk, NameOf(7)));
        Assert.Contains("raftakka backup", refused.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", "in memory")]
    [InlineData("526166744B65797302000000", "version 2")]
    [InlineData("526166744B657973010000000100000000000000" + "02" + "0100000000000000" + "01", "ascending")]
    [InlineData("526166744B65797301000000" + "01000000FFFFFFFF", "4294967295")]
    public void Keys_in_another_format_are_refused(string bytes, string reason)
    {
        using var stream = new MemoryStream(Convert.FromHexString(bytes));

        var refused = Assert.Throws<InvalidDataException>(() => _engine.Import(StatePairs.Read(stream)));

        Assert.Contains(reason, refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Keys_keep_their_format()
    {
        _copy.Put([7], [8, 9]);
        using var bytes = new MemoryStream();

        StatePairs.WriteAll(_copy, bytes);

        Assert.Equal(
            "526166744B657973" + "01000000" + "0100000002000000" + "070809" + "0000000000000000",
            Convert.ToHexString(bytes.ToArray()));
    }

    public void Dispose()
    {
        _copy.Dispose();
        _engine.Dispose();
    }

    internal static StoredSnapshot Write(SnapshotStore store, SnapshotHead head, CheckpointManifest manifest)
    {
        using var file = store.Begin(head with { CheckpointBytes = manifest.Bytes });
        file.Begin(SnapshotSection.Sessions).Write(SessionsOf(head.Last.Index.Value));
        manifest.WriteTo(file.Begin(SnapshotSection.Machine));
        return file.Commit();
    }

    private StoredSnapshot Checkpoint(long index) =>
        Write(_rig.Store, Head(index, Members()), _rig.Store.Checkpoint(_copy, Last(index)));

    private sealed class CountedEngine(IStorageEngine engine) : IStorageEngine
    {
        public int Reads { get; private set; }

        public IReadOnlyList<LogIndex> ListCheckpoints() => engine.ListCheckpoints();

        public IWorkingCopy Open(LogIndex checkpoint) => engine.Open(checkpoint);

        public IWorkingCopy Import(IStateCursor pairs) => engine.Import(pairs);

        public IStateView Read(LogIndex checkpoint)
        {
            Reads++;
            return engine.Read(checkpoint);
        }

        public void Delete(LogIndex checkpoint) => engine.Delete(checkpoint);

        public void Dispose() => engine.Dispose();
    }
}
