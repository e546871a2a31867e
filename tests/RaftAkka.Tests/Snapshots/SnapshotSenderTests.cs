using Akka.Actor;
using RaftAkka.Log;
using RaftAkka.Snapshots;
using RaftAkka.TestKit.Disks;

namespace RaftAkka.Tests.Snapshots;

public sealed class SnapshotSenderTests : StreamRig
{
    private const int WindowChunks = 16;

    private readonly MemoryDisk _disk = new();
    private readonly SnapshotStore _store;
    private readonly StoredSnapshot _snapshot;
    private readonly IActorRef _streams;

    public SnapshotSenderTests()
    {
        _store = OpenStore(_disk);
        _snapshot = Write(_store, index: 9, term: 4, bytes: 5000);
        _streams = StartStreams(_store);
    }

    [Fact]
    public void It_starts_with_one_chunk()
    {
        Begin();

        var message = Assert.Single(Sent());
        Assert.Equal((_snapshot.Last, _snapshot.Bytes, _snapshot.Checksum), (message.Last, message.Bytes, message.Checksum));
        Assert.Equal((0, ChunkBytes, new Term(5)), (message.Offset, message.Chunk.Length, message.Header.Term));
    }

    [Fact]
    public void The_chunks_form_the_file()
    {
        Begin();
        var received = ReceiveAll();

        Assert.Equal(BytesOf(_store, _snapshot), received);
    }

    [Fact]
    public void Chunks_in_flight_are_limited_by_the_window()
    {
        Begin();
        Acknowledge(100);
        Sent();
        Acknowledge(200);
        Assert.Equal(1700, Assert.Single(Sent()).Offset);

        Acknowledge(700);
        Assert.Equal([1800L, 1900, 2000, 2100, 2200], Sent().Select(message => message.Offset));
    }

    [Fact]
    public void The_first_answer_opens_the_window_once()
    {
        Begin();
        Sent();
        Acknowledge(100);

        Assert.Equal(WindowChunks, Sent().Count);
        Acknowledge(100);
        Assert.Empty(Sent());
    }

    [Fact]
    public void It_continues_at_the_followers_offset()
    {
        Begin();
        Sent();

        Acknowledge(3000);

        Assert.Equal(3000, Sent()[0].Offset);
    }

    [Fact]
    public void After_a_timeout_it_starts_again_with_one_chunk()
    {
        Begin();
        Acknowledge(100);
        Acknowledge(300);
        Sent();

        Pass(Milliseconds(499));
        Assert.Empty(Sent());
        Pass(Milliseconds(1));
        Assert.Equal(300, Assert.Single(Sent()).Offset);
        Pass(Milliseconds(500));
        Assert.Equal(300, Assert.Single(Sent()).Offset);

        Acknowledge(400);
        Assert.Equal(WindowChunks, Sent().Count);
    }

    [Fact]
    public void A_follower_that_lost_chunks_gets_them_again()
    {
        Begin();
        Acknowledge(2000);
        Pass(Milliseconds(500));
        Sent();

        Acknowledge(0);

        Assert.Equal(0, Sent()[0].Offset);
    }

    [Fact]
    public void A_late_answer_has_no_effect()
    {
        Begin();
        Acknowledge(2000);
        Sent();

        Acknowledge(100);

        Assert.Empty(Sent());
    }

    [Fact]
    public void An_answer_for_another_snapshot_has_no_effect()
    {
        Begin();
        Sent();

        _streams.Tell(new SnapshotChunkStored(Header(term: 4, Bea), new EntryId(new Term(1), new LogIndex(2)), 100), Sam.Ref);
        _streams.Tell(new SnapshotChunkStored(Header(term: 4, Ann), _snapshot.Last, 100), Sam.Ref);

        Assert.Empty(Sent());
    }

    [Fact]
    public void It_ends_on_request()
    {
        Begin();
        Sent();

        _streams.Tell(new StopSending(Bea), Sam.Ref);
        Acknowledge(100);
        Pass(Seconds(5));

        Assert.Empty(Sent());
    }

    [Fact]
    public void A_newer_snapshot_replaces_the_earlier_one()
    {
        Begin();
        Acknowledge(100);
        Sent();
        var newer = Write(_store, index: 20, term: 4);

        _streams.Tell(new SendSnapshot(Bea, Header(5), newer), Sam.Ref);

        Assert.Equal((newer.Last, 0), (Assert.Single(Sent()) is var message ? message.Last : default, 0));
        Acknowledge(200);
        Assert.Empty(Sent());
    }

    [Fact]
    public void A_missing_file_is_reported_to_the_server_and_tried_again()
    {
        var name = SnapshotFileNames.Of(_snapshot.Last);
        _disk.Rename(name, "elsewhere");

        Begin();

        var failed = Sam.ExpectMsg<SnapshotNotSent>();
        Assert.Equal((_snapshot, Bea), (failed.Snapshot, failed.To));
        Assert.Contains($"there is no {name}", failed.Reason, StringComparison.Ordinal);
        Assert.Empty(Sent());

        _disk.Rename("elsewhere", name);
        Pass(Milliseconds(500));
        Assert.Equal(0, Assert.Single(Sent()).Offset);
    }

    [Fact]
    public void An_unreadable_file_is_reported_to_the_server()
    {
        Begin();
        _disk.RefusesToRead = _ => DiskFailure.Broken;

        Acknowledge(100);

        Assert.Contains("input/output error", Sam.ExpectMsg<SnapshotNotSent>().Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void A_file_that_is_too_short_is_reported_to_the_server()
    {
        var name = SnapshotFileNames.Of(_snapshot.Last);
        _disk.Put(name, _disk.Bytes(name)[..^1]);
        Begin();

        Acknowledge(_snapshot.Bytes - 10);

        Assert.Contains($"ends after {_snapshot.Bytes - 1} bytes", Sam.ExpectMsg<SnapshotNotSent>().Reason, StringComparison.Ordinal);
        Assert.Single(Sent());
    }

    private byte[] ReceiveAll()
    {
        var received = new byte[_snapshot.Bytes];
        var next = 0L;
        for (var sent = Sent(); sent.Count > 0; sent = Sent())
        {
            foreach (var message in sent)
            {
                Assert.Equal(next, message.Offset);
                message.Chunk.CopyTo(received.AsMemory((int)message.Offset));
                next += message.Chunk.Length;
            }

            Acknowledge(next);
        }

        return received;
    }

    private void Begin() => _streams.Tell(new SendSnapshot(Bea, Header(5), _snapshot), Sam.Ref);

    private void Acknowledge(long next) => _streams.Tell(new SnapshotChunkStored(Header(term: 4, Bea), _snapshot.Last, next), Sam.Ref);
}
