using RaftAkka.Log;
using RaftAkka.Snapshots;
using RaftAkka.TestKit.Disks;
using static RaftAkka.Tests.Snapshots.SnapshotRig;

namespace RaftAkka.Tests.Snapshots;

/// <summary>Each reader of a snapshot meets a second snapshot of the same entry, with other bytes.</summary>
public sealed class FinishedSnapshotsTests
{
    private readonly SnapshotRig _rig = WithEngine();

    public enum Form { File, Checkpoint }

    public static TheoryData<bool, Form, Form> Meetings => new()
    {
        { true, Form.File, Form.File }, { false, Form.File, Form.File },
        { true, Form.File, Form.Checkpoint }, { false, Form.File, Form.Checkpoint },
        { true, Form.Checkpoint, Form.File }, { false, Form.Checkpoint, Form.File },
        { true, Form.Checkpoint, Form.Checkpoint }, { false, Form.Checkpoint, Form.Checkpoint },
    };

    [Theory, MemberData(nameof(Meetings))]
    public void A_restore_a_verification_and_a_restart_find_the_first(bool isOwn, Form form, Form second)
    {
        var first = First(isOwn, form);
        var (state, files) = (_rig.Contents(first).Machine, _rig.Disk.List());

        var reported = Receive(second, size: 300);

        Assert.Equal(state, _rig.Contents(first).Machine);
        _rig.Store.Verify(first);
        Assert.Empty(_rig.Disk.List().Except(files));
        Assert.Equal((first.Checksum, first.Checksum), (reported.Checksum, _rig.Restart()!.Checksum));
    }

    [Theory, MemberData(nameof(Meetings))]
    public void Streams_and_backups_keep_sending_the_first(bool isOwn, Form form, Form second)
    {
        var first = First(isOwn, form);
        var (files, keys) = (BytesOf(Stream()), BytesOf(Backup()));
        var (stream, backup) = (Stream(), Backup());

        Receive(second, size: 300);

        Assert.All([stream, Stream()], export => Assert.Equal(files, BytesOf(export)));
        Assert.All([backup, Backup()], export => Assert.Equal(keys, BytesOf(export)));

        IOutgoingSnapshot Stream() => _rig.Store.Export(first, offersFiles: true);
        IOutgoingSnapshot Backup() => _rig.Store.Export(first);
    }

    [Theory, MemberData(nameof(Meetings))]
    public void The_scrub_reads_the_first_to_its_end(bool isOwn, Form form, Form second)
    {
        var scrub = new SnapshotScrub(_rig.Store, First(isOwn, form).Last, isNewest: true);
        var undisturbed = scrub.Read().Sum();
        var read = 0;

        foreach (var bytes in scrub.Read())
        {
            read += bytes;
            Receive(second, size: 300);
        }

        Assert.Equal((undisturbed, undisturbed), (read, scrub.Read().Sum()));
    }

    [Fact]
    public void A_received_snapshot_takes_the_name_of_one_that_was_set_aside()
    {
        var damaged = Receive(Form.File, size: 200);
        _rig.Store.SetAside(damaged.Last);

        var second = Receive(Form.File, size: 300);

        Assert.Equal(300, _rig.Contents(second).Machine.Length);
    }

    [Fact]
    public void Late_readers_of_a_damaged_snapshot_neither_get_nor_condemn_its_replacement()
    {
        var damaged = Receive(Form.File, size: 200);
        _rig.Store.SetAside(damaged.Last);
        var rewritten = _rig.Write(7);

        _rig.Store.Verify(damaged);

        _rig.ShouldHold(rewritten);
        Assert.Throws<DiskException>(() => _rig.Store.Export(damaged));
    }

    private static SnapshotRig WithEngine()
    {
        var rig = Opened();
        rig.Store.State = new StateStorage(() => new SimulatedEngine(rig.Disk) { HasFiles = true });
        return rig;
    }

    private static StoredSnapshot Take(SnapshotRig rig, Form form, int size)
    {
        if (form == Form.File) return rig.Write(7, machine: Pattern(size, size));

        using var none = new NoPairs();
        using var copy = rig.Store.State.Engine.Import(none);
        copy.Put([1], Pattern(size, size));
        return CheckpointTests.Write(rig.Store, Head(7), rig.Store.Checkpoint(copy, Last(7)));
    }

    private static byte[] BytesOf(IOutgoingSnapshot export)
    {
        using (export) return [.. PartsOf(export).SelectMany(part => part)];
    }

    private static IEnumerable<byte[]> PartsOf(IOutgoingSnapshot export)
    {
        var end = export.Measure()!.TotalBytes;
        for (var offset = 0L; offset < end;)
        {
            var part = new byte[Math.Min(end, export.EndOfPart(offset)) - offset];
            export.ReadExactly(offset, part);
            offset += part.Length;
            yield return part;
        }
    }

    private StoredSnapshot First(bool isOwn, Form form) =>
        isOwn ? Take(_rig, form, size: 200) : Receive(form, size: 200);

    private StoredSnapshot Receive(Form form, int size)
    {
        var leader = WithEngine();
        var sent = Take(leader, form, size);
        using var export = leader.Store.Export(sent, offersFiles: true);
        var file = _rig.Store.BeginReceive(sent);
        using IIncomingSnapshot incoming =
            form == Form.File ? file : new IncomingCheckpoint(file, _rig.Store.State, new DiskId(5));
        foreach (var part in PartsOf(export)) incoming.Write(incoming.NextOffset, part);
        return incoming.Finish(known: null);
    }
}
