using Akka.Actor;
using Akka.Event;
using RaftAkka.Snapshots;
using RaftAkka.TestKit.Disks;

namespace RaftAkka.Tests.Snapshots;

public sealed class SnapshotReceiverTests : StreamRig
{
    private readonly MemoryDisk _disk = new();
    private readonly SnapshotStore _store;
    private readonly StoredSnapshot _snapshot;
    private readonly byte[] _bytes;
    private readonly IActorRef _streams;

    public SnapshotReceiverTests()
    {
        var leaders = OpenStore(new MemoryDisk());
        _snapshot = Write(leaders, index: 9, term: 4);
        _bytes = BytesOf(leaders, _snapshot);
        _store = OpenStore(_disk);
        _streams = StartStreams(_store);
    }

    [Fact]
    public void Every_chunk_is_answered_with_the_next_offset()
    {
        Assert.Equal(400, Next(Receive(0, 400)));
        Assert.Equal(600, Next(Receive(400, 200)));
    }

    [Fact]
    public void The_last_chunk_is_answered_when_the_snapshot_is_durable()
    {
        Receive(0, 800);

        var received = Assert.IsType<SnapshotReceived>(Receive(800, _bytes.Length - 800));

        Assert.Equal((_snapshot.Last, _snapshot.Checksum), (received.Snapshot.Last, received.Snapshot.Checksum));
        Assert.Equal(_bytes, BytesOf(_store, received.Snapshot));
    }

    // The snapshot of a repair may be older than the committed members (seed 800044).
    [Fact]
    public void The_members_known_with_an_earlier_chunk_refuse_no_snapshot()
    {
        var known = Configuration.Of([new Member(new ServerId("zoe"), "zoe:4053")]);
        _streams.Tell(Chunk(0, 400) with { Known = known }, Sam.Ref);
        Sam.ReceiveOne(TimeSpan.Zero);

        Assert.IsType<SnapshotReceived>(Receive(400, _bytes.Length - 400));
    }

    [Fact]
    public void A_repeated_or_early_chunk_is_not_stored()
    {
        Receive(0, 400);

        Assert.Equal(400, Next(Receive(0, 400)));
        Assert.Equal(400, Next(Receive(600, 200)));
    }

    [Fact]
    public void A_snapshot_that_is_sent_twice_is_reported_twice()
    {
        Receive(0, _bytes.Length);

        Assert.IsType<SnapshotReceived>(Receive(0, 400));
    }

    [Fact]
    public void A_new_leader_continues_the_same_snapshot()
    {
        Receive(0, 400, term: 5);

        Assert.Equal(400, Next(Receive(0, 400, term: 6, from: Bea)));
        Assert.IsType<SnapshotReceived>(Receive(400, _bytes.Length - 400, term: 6, from: Bea));
    }

    [Fact]
    public void The_snapshot_of_a_new_leader_replaces_the_earlier_one()
    {
        Receive(0, 400, term: 5);
        var other = Other(index: 7);

        // Even an older snapshot, because this leader has no other.
        Assert.Equal(100, Next(Receive(0, 100, term: 6, from: Bea, of: other)));
        Assert.IsType<SnapshotReceived>(
            Receive(100, (int)other.Snapshot.Bytes - 100, term: 6, from: Bea, of: other));
    }

    [Fact]
    public void An_older_snapshot_of_the_same_leader_is_ignored()
    {
        var newer = Other(index: 20);
        Receive(0, 100, of: newer);

        Assert.Null(Receive(0, 400));
        Assert.Equal(200, Next(Receive(100, 100, of: newer)));
    }

    [Fact]
    public void A_damaged_snapshot_is_requested_again()
    {
        _bytes[500] ^= 1;

        Assert.Equal(0, Next(Receive(0, _bytes.Length)));
        Assert.Null(NewestOn(_disk));

        _bytes[500] ^= 1;
        Assert.IsType<SnapshotReceived>(Receive(0, _bytes.Length));
    }

    [Fact]
    public void A_restarted_server_continues_with_the_stored_chunks()
    {
        Receive(0, _bytes.Length - 10);
        Sys.Stop(_streams);
        var again = StartStreams(OpenStore(_disk.AfterKill()));

        // Up to the last valid block: the bytes after it may be torn.
        var next = Next(Receive(0, 100, to: again));
        Assert.InRange(next, 1, _bytes.Length - 10);
        Assert.IsType<SnapshotReceived>(Receive((int)next, _bytes.Length - (int)next, to: again));
    }

    [Fact]
    public void An_impossible_snapshot_is_refused_without_an_answer()
    {
        var nothing = new StoredSnapshot(_snapshot.Head, 5, 5);

        Assert.Null(Receive(0, 5, of: (nothing, new byte[5])));
        Assert.Null(Receive(0, 5, of: (nothing, new byte[5])));
        Assert.Equal(400, Next(Receive(0, 400)));
    }

    [Fact]
    public void A_leader_with_damaged_snapshots_is_logged_once_an_hour()
    {
        var warnings = CreateTestProbe();
        Sys.EventStream.Subscribe(warnings.Ref, typeof(Warning));

        _bytes[500] ^= 1;
        Times(3, () => Receive(0, _bytes.Length));
        Receive(0, 5, of: (new StoredSnapshot(_snapshot.Head, 5, 5), new byte[5]));
        Assert.Contains("ann", $"{((Warning)warnings.ReceiveOne(TimeSpan.Zero)).Message}", StringComparison.Ordinal);
        Assert.Null(warnings.ReceiveOne(TimeSpan.Zero));

        Receive(0, _bytes.Length, from: Bea);
        Assert.Contains("bea", $"{((Warning)warnings.ReceiveOne(TimeSpan.Zero)).Message}", StringComparison.Ordinal);

        Pass(TimeSpan.FromHours(1));
        Receive(0, _bytes.Length);
        Assert.Contains("ann", $"{((Warning)warnings.ReceiveOne(TimeSpan.Zero)).Message}", StringComparison.Ordinal);
    }

    [Fact]
    public void The_last_chunk_of_a_deleted_snapshot_is_ignored()
    {
        Receive(0, 400);
        _disk.Wipe();   // The server caught up by entries.
        var errors = CreateTestProbe();
        Sys.EventStream.Subscribe(errors.Ref, typeof(Error));

        Assert.Null(Receive(400, _bytes.Length - 400));
        AssertNothingFor(errors);   // One would stop the node.
        Assert.Equal(400, Next(Receive(0, 400)));
    }

    // The leader repeats a chunk until it is answered.
    [Fact]
    public void Chunks_that_arrive_while_the_disk_hangs_are_limited()
    {
        _disk.FaultAt = (_, operation) =>
        {
            if (operation != DiskOperation.Write) return DiskFault.None;
            _disk.FaultAt = (_, _) => DiskFault.None;
            Times(1_000, () => _streams.Tell(Chunk(0, 100), Sam.Ref));
            return DiskFault.None;
        };

        Assert.Equal(100, Next(Receive(0, 100)));

        Times(SnapshotStreams.WaitingChunksMax - 1, () => Assert.Equal(100, Next(Sam.ReceiveOne(TimeSpan.Zero))));
        AssertNothingFor(Sam);
        Assert.Equal(200, Next(Receive(100, 100)));
    }

    [Fact]
    public void A_snapshot_that_does_not_fit_takes_no_space()
    {
        _disk.FaultAt = (_, operation) => operation == DiskOperation.Allocate ? DiskFault.FailForSpace : DiskFault.None;

        Assert.IsType<SnapshotDoesNotFit>(Receive(0, 400));
        Assert.Empty(_disk.List());

        _disk.FaultAt = (_, _) => DiskFault.None;
        Assert.Equal(400, Next(Receive(0, 400)));
    }

    [Fact]
    public void Only_a_written_chunk_shows_that_the_snapshot_fits_again()
    {
        Receive(0, 400);
        _disk.FaultAt = (_, operation) => operation == DiskOperation.Write ? DiskFault.FailForSpace : DiskFault.None;
        Assert.IsType<SnapshotDoesNotFit>(Receive(400, 100));

        Assert.Equal(400, Next(Receive(500, 100)));
        Assert.Null(Sam.ReceiveOne(TimeSpan.Zero));

        _disk.FaultAt = (_, _) => DiskFault.None;
        Assert.Equal(500, Next(Receive(400, 100)));
        Assert.IsType<SnapshotFits>(Sam.ReceiveOne(TimeSpan.Zero));
    }

    [Fact]
    public void A_log_without_space_gets_the_space_of_a_partial_snapshot()
    {
        Receive(0, 400);

        _streams.Tell(DiscardReceived.Instance, Sam.Ref);

        Assert.Empty(_disk.List());
        Assert.Null(Receive(400, 200));   // The log comes first.
        Pass(TimeSpan.FromSeconds(2));
        Assert.Equal(0, Next(Receive(400, 200)));   // The leader starts over.
        Assert.IsType<SnapshotReceived>(Receive(0, _bytes.Length));
    }

    private static long Next(object? answer) => Assert.IsType<ChunkReceived>(answer).NextOffset;

    private static (StoredSnapshot Snapshot, byte[] Bytes) Other(int index)
    {
        var store = OpenStore(new MemoryDisk());
        var snapshot = Write(store, index, term: 4, bytes: 700);
        return (snapshot, BytesOf(store, snapshot));
    }

    private object? Receive(
        int offset, int count, int term = 5, ServerId? from = null, (StoredSnapshot, byte[])? of = null,
        IActorRef? to = null)
    {
        (to ?? _streams).Tell(Chunk(offset, count, term, from, of), Sam.Ref);
        return Sam.ReceiveOne(TimeSpan.Zero);
    }

    private ReceiveChunk Chunk(
        int offset, int count, int term = 5, ServerId? from = null, (StoredSnapshot, byte[])? of = null)
    {
        var (snapshot, bytes) = of ?? (_snapshot, _bytes);
        return new ReceiveChunk(new InstallSnapshot(
            Header(term, from), snapshot.Last, snapshot.Bytes, snapshot.Checksum, offset, bytes.AsMemory(offset, count)));
    }
}
