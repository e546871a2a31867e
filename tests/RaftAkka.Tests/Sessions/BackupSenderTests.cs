using Akka.Actor;
using Akka.Event;
using Akka.TestKit;
using RaftAkka.Log;
using RaftAkka.Machine;
using RaftAkka.Protocol.Sessions;
using RaftAkka.Server.Messages;
using RaftAkka.Sessions;
using RaftAkka.Snapshots;
using RaftAkka.TestKit.Disks;
using RaftAkka.Tests.Snapshots;

namespace RaftAkka.Tests.Sessions;

/// <summary>The server's side of a backup: confirmed first, then sent no faster than the client receives it.</summary>
public sealed class BackupSenderTests : StreamRig
{
    private const int WindowChunks = 16;

    private readonly MemoryDisk _disk = new();
    private readonly SnapshotStore _store;
    private readonly StoredSnapshot _snapshot;
    private readonly IActorRef _streams;
    private readonly TestProbe _client;
    private IActorRef _sender = ActorRefs.Nobody;

    public BackupSenderTests()
    {
        _store = OpenStore(_disk);
        _snapshot = Write(_store, index: 9, term: 4, bytes: 5000);
        _streams = StartStreams(_store);
        _client = CreateTestProbe();
    }

    [Fact]
    public void A_backup_starts_with_a_linearizable_read()
    {
        Ask(_client);

        var read = Sam.ExpectMsg<ValidatedQueries>().Request;
        Assert.Equal(ReadConsistency.Linearizable, read.Consistency);
        Assert.True(CommandBatch.TryDecode(read.Payload, out var batch));
        Assert.Empty(batch.Commands);
        AssertNothingFor(Sam);

        Sam.Reply(new QueriesAnswered(read.Batch, []));
        Sam.ExpectMsg<RequestBackupSnapshot>();
        AssertNothingFor(_client);
    }

    [Fact]
    public void Without_a_leader_the_client_is_told_to_retry()
    {
        Ask(_client);
        var read = Sam.ExpectMsg<ValidatedQueries>().Request;

        Sam.Reply(new ProposalRefused(read.Batch, RefusalReason.NotLeader, ClusterView.Empty, ""));

        var refused = _client.ExpectMsg<ClientRefused>();
        Assert.Contains("there is no leader to confirm", refused.Reason, StringComparison.Ordinal);
        Assert.False(refused.IsFinal);
        Ask(_client);
        Sam.ExpectMsg<ValidatedQueries>();
    }

    [Fact]
    public void A_server_that_has_not_opened_its_snapshots_yet_tells_the_client_to_retry()
    {
        using var unopened = new SnapshotStore(() => new MemoryDisk());
        var streams = StartStreams(unopened);
        streams.Tell(new StartBackup(_client.Ref, "10.0.0.1", Sam.Ref));

        Sam.Reply(new ProposalRefused(Sam.ExpectMsg<ValidatedQueries>().Request.Batch, RefusalReason.NotLeader, ClusterView.Empty, ""));

        Assert.False(_client.ExpectMsg<ClientRefused>().IsFinal);
    }

    [Fact]
    public void Passwords_that_the_server_finds_while_it_catches_up_end_the_backup()
    {
        _streams.Tell(new StartBackup(_client.Ref, "10.0.0.1", Sam.Ref) { Denial = () => "it has passwords" });
        Sam.Reply(new QueriesAnswered(Sam.ExpectMsg<ValidatedQueries>().Request.Batch, []));
        Sam.ExpectMsg<RequestBackupSnapshot>();

        Sam.Reply(new BackupSnapshot(_snapshot));

        Assert.Contains("it has passwords", _client.ExpectMsg<ClientRefused>().Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void If_the_snapshot_fails_the_client_gets_the_reason()
    {
        Ask(_client);
        Sam.Reply(new QueriesAnswered(Sam.ExpectMsg<ValidatedQueries>().Request.Batch, []));
        Sam.ExpectMsg<RequestBackupSnapshot>();

        Sam.Reply(new BackupSnapshotFailed("no space"));

        Assert.Contains("no space", _client.ExpectMsg<ClientRefused>().Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void The_chunks_form_the_file_even_if_the_server_has_newer_snapshots_meanwhile()
    {
        var bytes = BytesOf(_store, _snapshot);
        Open();
        Write(_store, index: 20, term: 4);
        _store.Prune(keep: 1, inUse: []);

        var received = Download(bytes.Length);

        Assert.Equal(bytes, received);
        Watch(_sender);
        Continue(received.Count);
        ExpectTerminated(_sender);
    }

    [Fact]
    public void Chunks_in_flight_are_limited_by_the_window()
    {
        Open();
        Continue(0);
        Assert.Equal(WindowChunks, Chunks().Count);

        Continue(100);
        Assert.Equal(1600, Assert.Single(Chunks()).Offset);
        Continue(300);
        Assert.Equal([1700L, 1800], Chunks().Select(message => message.Offset));
    }

    [Fact]
    public void Lost_chunks_are_sent_again_but_not_for_every_message()
    {
        Open();
        Continue(0);
        Chunks();

        Continue(0);
        Assert.Equal(WindowChunks, Chunks().Count);
        Times(100, () => Continue(0));
        Assert.Empty(Chunks());

        Pass(ContinueBackup.ResendInterval);
        Continue(0);
        Assert.Equal(WindowChunks, Chunks().Count);
    }

    [Theory]
    [InlineData(-1), InlineData(1_700), InlineData(long.MaxValue)]
    public void An_impossible_offset_is_ignored(long offset)
    {
        Open();
        Continue(0);
        Chunks();

        Continue(offset);

        Assert.Empty(Chunks());
        Continue(100);
        Assert.Single(Chunks());
    }

    [Fact]
    public void A_repeated_request_gets_the_same_backup()
    {
        Ask(_client);
        var read = Sam.ExpectMsg<ValidatedQueries>().Request;
        Ask(_client);
        AssertNothingFor(Sam);

        Sam.Reply(new QueriesAnswered(read.Batch, []));
        Sam.ExpectMsg<RequestBackupSnapshot>();
        Sam.Reply(new BackupSnapshot(_snapshot));
        var first = _client.ExpectMsg<BackupOpened>();
        Ask(_client);
        Assert.Equal(first, _client.ExpectMsg<BackupOpened>());
        AssertNothingFor(Sam);
    }

    [Fact]
    public void A_third_client_waits_until_another_has_finished_or_disconnected()
    {
        var (second, third) = (CreateTestProbe(), CreateTestProbe());
        Open();
        Ask(second);
        Sam.ExpectMsg<ValidatedQueries>();

        Ask(third);
        Assert.False(third.ExpectMsg<ClientRefused>().IsFinal);

        _sender.Tell(new DisconnectClient(), _client.Ref);
        Ask(third);
        Sam.ExpectMsg<ValidatedQueries>();
        AssertNothingFor(third);
    }

    [Fact]
    public void Only_its_own_client_continues_or_ends_a_backup()
    {
        var stranger = CreateTestProbe();
        Open();

        _sender.Tell(new ContinueBackup(0), stranger.Ref);
        _sender.Tell(new DisconnectClient(), stranger.Ref);

        Assert.Empty(Chunks());
        Continue(0);
        Assert.Equal(WindowChunks, Chunks().Count);
    }

    // The addresses that the clients claim do not matter.
    [Fact]
    public void One_certificate_cannot_use_all_places()
    {
        var (first, second, another) = (CreateTestProbe(), CreateTestProbe(), CreateTestProbe());
        _streams.Tell(new StartBackup(first.Ref, "CN=operator-1", Sam.Ref));
        Sam.ExpectMsg<ValidatedQueries>();

        _streams.Tell(new StartBackup(second.Ref, "CN=operator-1", Sam.Ref));
        Assert.Contains("allows one per host", second.ExpectMsg<ClientRefused>().Reason, StringComparison.Ordinal);
        AssertNothingFor(Sam);

        _streams.Tell(new StartBackup(another.Ref, "CN=operator-2", Sam.Ref));
        Sam.ExpectMsg<ValidatedQueries>();
    }

    [Fact]
    public void A_client_that_makes_no_progress_loses_its_place()
    {
        Open();
        Continue(0);
        Assert.Equal(WindowChunks, Chunks().Count);
        Pass(BackupSender.IdleTimeout - Milliseconds(1));
        Continue(100);
        Assert.Single(Chunks());
        Pass(BackupSender.IdleTimeout - Milliseconds(1));
        Continue(100);
        Assert.NotEmpty(Chunks());

        Pass(Milliseconds(1));
        Continue(200);

        Assert.Empty(Chunks());
    }

    // The client of a large state waits for minutes, and repeats its request.
    [Fact]
    public void Only_a_client_that_still_waits_for_the_snapshot_keeps_its_place()
    {
        Ask(_client);
        Sam.ExpectMsg<ValidatedQueries>();
        Watch(Sam.LastSender);
        Pass(BackupSender.IdleTimeout - Milliseconds(1));
        Ask(_client);
        Pass(BackupSender.IdleTimeout - Milliseconds(1));
        Assert.False(HasMessages);

        Pass(Milliseconds(1));

        ExpectTerminated(Sam.LastSender);
    }

    [Fact]
    public void A_snapshot_that_cannot_be_opened_fails_only_the_backup()
    {
        Ask(_client);
        Sam.Reply(new QueriesAnswered(Sam.ExpectMsg<ValidatedQueries>().Request.Batch, []));
        Sam.ExpectMsg<RequestBackupSnapshot>();
        _disk.Delete(SnapshotFileNames.Of(_snapshot.Last));

        Sam.Reply(new BackupSnapshot(_snapshot));

        Assert.True(_client.ExpectMsg<ClientRefused>().IsFinal);
        Assert.Equal(_snapshot, Sam.ExpectMsg<SnapshotNotSent>().Snapshot);
        Ask(_client);
        Sam.ExpectMsg<ValidatedQueries>();
    }

    [Fact]
    public void The_sending_server_detects_and_names_a_damaged_file()
    {
        _disk.Damage(SnapshotFileNames.Of(_snapshot.Last), 3000);
        Open();
        ContinueUntilSamHearsOfIt();

        Assert.Contains("is damaged on its disk", Sam.ExpectMsg<SnapshotNotSent>().Reason, StringComparison.Ordinal);
        _client.FishForMessage(message => message is ClientRefused { IsFinal: true } refused
            && refused.Reason.Contains("choose another server (--server)", StringComparison.Ordinal));
        AssertNothingFor(_client);
    }

    [Fact]
    public void A_client_that_leaves_before_the_snapshot_is_ready_ends_its_backup()
    {
        Ask(_client);
        Sam.ExpectMsg<ValidatedQueries>();
        var sender = Watch(Sam.LastSender);

        sender.Tell(new DisconnectClient(), _client.Ref);

        ExpectTerminated(sender);
    }

    [Fact]
    public void The_log_names_the_client_that_gets_a_backup()
    {
        var lines = CreateTestProbe();
        Sys.EventStream.SetLogLevel(LogLevel.InfoLevel);
        Sys.EventStream.Subscribe(lines.Ref, typeof(Info));

        Open();

        Assert.Equal($"sending the {_snapshot} as a backup to {_client.Ref.Path}", $"{lines.ExpectMsg<Info>().Message}");
    }

    [Fact]
    public void A_read_error_is_reported_to_the_client_and_to_the_server()
    {
        Open();
        _disk.RefusesToRead = _ => DiskFailure.Broken;

        Continue(0);

        Assert.Contains("cannot be read", _client.ExpectMsg<ClientRefused>().Reason, StringComparison.Ordinal);
        Assert.Contains("cannot be read", Sam.ExpectMsg<SnapshotNotSent>().Reason, StringComparison.Ordinal);
        AssertNothingFor(_client);
    }

    private List<byte> Download(int length)
    {
        var received = new List<byte>();
        while (received.Count < length)
        {
            Continue(received.Count);
            foreach (var message in Chunks())
            {
                Assert.Equal(received.Count, message.Offset);
                received.AddRange(message.Chunk.ToArray());
            }
        }

        return received;
    }

    private void Ask(TestProbe client) => _streams.Tell(new StartBackup(client.Ref, "", Sam.Ref));

    private void Open()
    {
        Ask(_client);
        Sam.Reply(new QueriesAnswered(Sam.ExpectMsg<ValidatedQueries>().Request.Batch, []));
        Sam.ExpectMsg<RequestBackupSnapshot>();
        Sam.Reply(new BackupSnapshot(_snapshot));
        var opened = _client.ExpectMsg<BackupOpened>();
        Assert.Equal((_snapshot.Last, _snapshot.Bytes, _snapshot.Checksum), (opened.Last, opened.Bytes, opened.Checksum));
        _sender = _client.LastSender;
    }

    private void ContinueUntilSamHearsOfIt()
    {
        for (var offset = 0L; !Sam.HasMessages; offset += 100) Continue(offset);
    }

    private void Continue(long offset) => _sender.Tell(new ContinueBackup(offset), _client.Ref);

    private List<BackupChunk> Chunks()
    {
        var chunks = new List<BackupChunk>();
        while (_client.HasMessages) chunks.Add(_client.ExpectMsg<BackupChunk>());
        return chunks;
    }
}
