using RaftAkka.Log;
using RaftAkka.Snapshots;
using RaftAkka.Testing.Disks;

namespace RaftAkka.Tests.Snapshots;

public sealed class SnapshotStoreTests
{
    private readonly SnapshotRig _rig = SnapshotRig.Opened();

    [Fact]
    public void An_empty_directory_has_no_snapshot() => Assert.Null(_rig.Found);

    [Fact]
    public void The_newest_snapshot_is_found_with_its_header()
    {
        _rig.Write(99);
        var newest = _rig.Write(100, configuration: [1, 2, 3]);
        _rig.Write(20);

        var found = _rig.Restart()!;

        Assert.Equal((newest.Last, newest.Bytes, newest.Checksum), (found.Last, found.Bytes, found.Checksum));
        Assert.Equal([1, 2, 3], found.Head.Configuration.ToArray());
        _rig.ShouldHold(found);
        Assert.Empty(_rig.Store.Findings);
    }

    [Fact]
    public void A_damaged_snapshot_is_renamed_and_the_previous_one_is_used()
    {
        _rig.Write(10);
        _rig.Write(20);
        _rig.Disk.Damage(SnapshotRig.NameOf(20), 200);

        var found = _rig.Restart()!;

        Assert.Equal(SnapshotRig.Last(10), found.Last);
        _rig.ShouldHold(found);
        Assert.Equal([SnapshotRig.NameOf(10), SnapshotRig.NameOf(20) + ".damaged"], _rig.Disk.List());
        var finding = Assert.Single(_rig.Store.Findings);
        Assert.StartsWith("raft ann: snapshot snapshot-00000000000000000020-0000000001.raft in /memory is damaged", finding);
        Assert.Contains("The node does not load it, and keeps it as snapshot-00000000000000000020-0000000001.raft.damaged.", finding);

        Assert.Equal(SnapshotRig.Last(10), _rig.Restart()!.Last);
        Assert.Empty(_rig.Store.Findings);
    }

    [Fact]
    public void An_unreadable_snapshot_keeps_its_name_and_the_previous_one_is_used()
    {
        _rig.Write(10);
        _rig.Write(20);
        _rig.Restart();
        _rig.Disk.RefusesToRead = name => name == SnapshotRig.NameOf(20) ? DiskFailure.Broken : null;

        Assert.Equal(SnapshotRig.Last(10), _rig.Open()!.Last);

        Assert.Contains("The node does not load the snapshot, and leaves it unchanged.", Assert.Single(_rig.Store.Findings),
            StringComparison.Ordinal);
        Assert.Equal([SnapshotRig.NameOf(10), SnapshotRig.NameOf(20)], _rig.Disk.List());
        Assert.Equal(0, _rig.Store.Prune(1, []));                   // The one that is read is the one that stays.
        Assert.Equal(SnapshotRig.Last(20), _rig.Restart()!.Last);   // The disk can read it again.
    }

    [Fact]
    public void If_no_snapshot_is_readable_the_disk_counts_as_broken()
    {
        _rig.Write(10);
        _rig.Restart();
        _rig.Disk.RefusesToRead = _ => DiskFailure.Broken;

        Assert.Equal(DiskFailure.Broken, Assert.Throws<DiskException>(() => _rig.Open()).Failure);
    }

    [Fact]
    public void If_all_snapshots_are_damaged_there_is_none()
    {
        _rig.WriteEach(10, 20, 30);
        _rig.Disk.Damage(SnapshotRig.NameOf(10), ^1);
        _rig.Disk.Damage(SnapshotRig.NameOf(20), ^1);
        _rig.Disk.Damage(SnapshotRig.NameOf(30), ^1);

        Assert.Null(_rig.Restart());
        Assert.Equal(3, _rig.Store.Findings.Count);
    }

    [Fact]
    public void An_unfinished_snapshot_leaves_no_file()
    {
        using (var file = _rig.Store.Begin(SnapshotRig.Head(5)))
            file.Begin(SnapshotSection.Machine).Write(SnapshotRig.Pattern(200_000, 1));

        Assert.Empty(_rig.Disk.List());
    }

    [Fact]
    public void Unfinished_files_of_a_killed_process_are_removed()
    {
        _rig.Write(5);
        var file = _rig.Store.Begin(SnapshotRig.Head(6));
        file.Begin(SnapshotSection.Machine).Write(SnapshotRig.Pattern(200_000, 1));
        Assert.Equal(2, _rig.Disk.List().Count);

        Assert.Equal(SnapshotRig.Last(5), _rig.Restart()!.Last);

        Assert.Equal([SnapshotRig.NameOf(5)], _rig.Disk.List());
    }

    [Fact]
    public void A_snapshot_replaces_one_of_the_same_entry()
    {
        _rig.Write(5, machine: [1]);
        var second = _rig.Write(5, machine: [2, 3]);

        Assert.Equal(second.Bytes, _rig.Restart()!.Bytes);
        Assert.Equal([2, 3], _rig.Contents(second).Machine);
    }

    [Fact]
    public void Files_with_other_names_are_not_changed()
    {
        _rig.Disk.Put("notes.txt", [1]);
        _rig.Disk.Put("snapshot-1-1.raft", [1]);
        _rig.Disk.Put("snapshot-.raft.new", [1]);
        _rig.Disk.Put("receive-x", [1]);
        _rig.Write(5);

        _rig.Restart();
        _rig.Store.Prune(1, []);

        Assert.Equal(5, _rig.Disk.List().Count);
    }

    [Fact]
    public void The_newest_snapshots_and_those_in_use_are_kept()
    {
        _rig.WriteEach(10, 20, 30, 40, 50);

        Assert.Equal(2, _rig.Store.Prune(keep: 2, inUse: [SnapshotRig.Last(20)]));
        Assert.Equal([SnapshotRig.NameOf(20), SnapshotRig.NameOf(40), SnapshotRig.NameOf(50)], _rig.Disk.List());

        Assert.Equal(2, _rig.Store.Prune(keep: 1, inUse: []));
        Assert.Equal(0, _rig.Store.Prune(keep: 1, inUse: []));
        Assert.Equal([SnapshotRig.NameOf(50)], _rig.Disk.List());
    }

    // Freeing a large file at once blocks every sync of the log.
    [Fact]
    public void Older_snapshots_are_deleted_in_the_background()
    {
        _rig.WriteEach(10, 20, 30);

        _rig.Store.Prune(keep: 1, inUse: []);

        Assert.Equal([SnapshotRig.NameOf(10), SnapshotRig.NameOf(20)], _rig.Disk.DeletedInBackground.Order());
    }

    [Fact]
    public void A_damaged_snapshot_is_kept_until_all_others_are_newer()
    {
        _rig.Write(10);
        _rig.Disk.Damage(SnapshotRig.NameOf(10), ^1);
        _rig.Restart();
        _rig.Write(9);
        _rig.Write(20);

        _rig.Store.Prune(keep: 2, inUse: []);
        Assert.Contains(SnapshotRig.NameOf(10) + ".damaged", _rig.Disk.List());

        _rig.Write(30);
        _rig.Store.Prune(keep: 2, inUse: []);
        Assert.Equal([SnapshotRig.NameOf(20), SnapshotRig.NameOf(30)], _rig.Disk.List());
    }

    // A deletion in the background shortens the file, so an open reader would miss its end.
    [Fact]
    public void A_snapshot_is_not_deleted_while_it_is_read()
    {
        using var folder = new TempFolder();
        var state = SnapshotRig.Pattern(9 * 1024 * 1024, 1);
        using var store = new SnapshotStore(() => FileDisk.At(folder.Path));
        store.Open(SnapshotRig.Ann);
        var snapshot = Write(store, 10, state);
        using var file = store.Read(snapshot);
        Write(store, 20, [1]);

        Assert.Equal(0, store.Prune(1, []));
        store.Dispose();   // This waits for the thread that deletes.

        Assert.Equal(state, SnapshotRig.All(file.Open(SnapshotSection.Machine)));
    }

    [Fact]
    public void A_snapshot_that_is_no_longer_read_is_deleted_with_the_next_ones()
    {
        var snapshot = _rig.Write(10);
        var (first, second) = (_rig.Store.Read(snapshot), _rig.Store.Read(snapshot));
        _rig.WriteEach(20, 30);

        Assert.Equal(1, _rig.Store.Prune(1, []));
        first.Dispose();
        first.Dispose();
        Assert.Equal(0, _rig.Store.Prune(1, []));
        second.Dispose();

        Assert.Equal(1, _rig.Store.Prune(1, []));
        Assert.Equal([SnapshotRig.NameOf(30)], _rig.Disk.List());
    }

    [Fact]
    public void A_large_snapshot_is_synced_in_steps()
    {
        var syncs = _rig.Disk.Syncs;

        _rig.Write(1, machine: new byte[20 * 1024 * 1024]);

        Assert.Equal(syncs + 3, _rig.Disk.Syncs);
    }

    [Fact]
    public void It_works_in_a_real_directory()
    {
        using var folder = new TempFolder();
        var snapshots = Path.Combine(folder.Path, "snapshots");
        StoredSnapshot written;
        using (var store = new SnapshotStore(() => FileDisk.At(snapshots)))
        {
            Assert.Null(store.Open(SnapshotRig.Ann));
            written = Write(store, 7, SnapshotRig.Pattern(300_000, 1));
        }

        using var again = new SnapshotStore(() => FileDisk.At(snapshots));
        var found = again.Open(SnapshotRig.Ann)!;
        Assert.Equal((written.Bytes, written.Checksum), (found.Bytes, found.Checksum));
        using var reader = again.Read(found);
        Assert.Equal(SnapshotRig.Pattern(300_000, 1), SnapshotRig.All(reader.Open(SnapshotSection.Machine)));
        Assert.Equal([Path.Combine(snapshots, SnapshotRig.NameOf(7))], Directory.GetFiles(snapshots, "snapshot-*"));
    }

    private static StoredSnapshot Write(SnapshotStore store, long index, byte[] machine)
    {
        using var file = store.Begin(SnapshotRig.Head(index));
        file.Begin(SnapshotSection.Machine).Write(machine);
        return file.Commit();
    }
}
