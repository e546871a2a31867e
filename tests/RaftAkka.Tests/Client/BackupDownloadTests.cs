using Akka.Actor;
using RaftAkka.Client;
using RaftAkka.Operations;
using RaftAkka.Snapshots;
using RaftAkka.TestKit.Disks;
using RaftAkka.Tests.Log;
using RaftAkka.Tests.Snapshots;

namespace RaftAkka.Tests.Client;

/// <summary>The client's side of a backup: the file is complete, verified and durable, or nothing of it remains.</summary>
public sealed class BackupDownloadTests : ClientTest
{
    private const string Name = "friday.backup";
    private const int ChunkBytes = 100;

    private readonly MemoryDisk _disk = new();
    private readonly StoredSnapshot _snapshot;
    private readonly byte[] _bytes;
    private readonly CancellationTokenSource _stop = new();

    public BackupDownloadTests()
    {
        Settings = Settings with { Cluster = LogRig.Ann.Cluster, Group = LogRig.Ann.Group };
        var rig = SnapshotRig.Opened();
        _snapshot = rig.Write(900);
        _bytes = rig.Bytes(_snapshot);
        StartClient();
        N1.ExpectConnect();
    }

    [Fact]
    public async Task A_backup_gets_its_file_name_after_all_chunks_have_arrived()
    {
        var call = Backup();
        Opens();

        Assert.All(Enumerable.Range(0, _bytes.Length).Where(at => at % ChunkBytes == 0), at =>
        {
            Assert.Equal(at, N1.Session.ExpectMsg<ContinueBackup>().Offset);
            Assert.DoesNotContain(Name, _disk.List());
            Sends(at);
        });

        Assert.True(call.Outcome.IsCompleted);
        Assert.Equal(new BackupTaken(N1.Id, _snapshot.Last, _bytes.Length), await call.Outcome);
        Assert.Equal([Name], _disk.AfterPowerLoss(new Random(1)).List());
        Assert.Equal(_bytes, _disk.AfterPowerLoss(new Random(1)).Bytes(Name));
        Assert.Equal(_bytes.Length, N1.Session.ExpectMsg<ContinueBackup>().Offset);
        N1.Session.ExpectMsg<DisconnectClient>();
    }

    [Fact]
    public void Late_repeated_and_foreign_chunks_change_nothing()
    {
        var call = Backup();
        Opens();
        Sends(0);
        Sends(0);
        Sends(300);
        Requester.Tell(new BackupChunk(100, new byte[ChunkBytes]), N2.Session.Ref);
        SendsAll(from: ChunkBytes);

        Assert.True(call.Outcome.IsCompletedSuccessfully);
        Assert.Equal(_bytes, _disk.Bytes(Name));
    }

    [Fact]
    public void Lost_chunks_are_requested_again()
    {
        Backup();
        Pass(Seconds(2));
        N1.Sessions.FishForMessage<OpenBackup>(_ => true);   // The client itself asks for a leader meanwhile.
        Opens();
        N1.Session.ExpectMsg<ContinueBackup>();
        Sends(0);
        Assert.Equal(ChunkBytes, N1.Session.ExpectMsg<ContinueBackup>().Offset);

        Pass(Seconds(2));

        Assert.Equal(ChunkBytes, N1.Session.ExpectMsg<ContinueBackup>().Offset);
    }

    [Fact]
    public void A_second_backup_for_a_repeated_request_is_cancelled()
    {
        Backup();
        Opens();

        Requester.Tell(Announcement(), N2.Session.Ref);

        N2.Session.ExpectMsg<DisconnectClient>();
    }

    [Fact]
    public void Damage_in_transit_leaves_no_file()
    {
        var call = Backup();
        _bytes[500] ^= 1;
        Opens();
        SendsAll();

        Assert.Contains("is damaged at byte", Failure(call), StringComparison.Ordinal);
        Assert.Empty(_disk.List());
    }

    [Fact]
    public void A_backup_with_another_checksum_than_announced_leaves_no_file()
    {
        var call = Backup();
        Requester.Tell(Announcement() with { Checksum = 1 }, N1.Session.Ref);
        SendsAll();

        Assert.Contains("was announced", Failure(call), StringComparison.Ordinal);
        Assert.Empty(_disk.List());
    }

    [Fact]
    public void More_bytes_than_announced_are_refused()
    {
        var call = Backup();
        Requester.Tell(Announcement() with { Bytes = 250 }, N1.Session.Ref);
        Sends(0);
        Sends(ChunkBytes);
        Sends(2 * ChunkBytes);

        Assert.Contains("more than the 250 bytes", Failure(call), StringComparison.Ordinal);
        Assert.Empty(_disk.List());
    }

    [Theory]
    [InlineData(1), InlineData(long.MaxValue)]
    public void An_impossible_length_is_refused(long bytes)
    {
        var call = Backup();

        Requester.Tell(Announcement() with { Bytes = bytes }, N1.Session.Ref);

        Assert.Contains("not a possible size", Failure(call), StringComparison.Ordinal);
    }

    [Fact]
    public void A_server_that_stops_answering_ends_the_backup_without_a_file()
    {
        var call = Backup();
        Opens();
        Sends(0);

        Pass(Seconds(60.5));

        Assert.Contains("sent nothing for 60 s", Failure(call), StringComparison.Ordinal);
        Assert.Empty(_disk.List());
    }

    [Fact]
    public void A_temporary_refusal_is_retried_until_the_timeout()
    {
        var call = Backup();
        Requester.Tell(new ClientRefused(N1.Id, "no leader", IsFinal: false), N1.Sessions.Ref);
        Assert.False(call.Outcome.IsCompleted);

        Pass(Seconds(2));
        N1.Sessions.FishForMessage<OpenBackup>(_ => true);   // The client itself asks for a leader meanwhile.
        Pass(Seconds(60));
        Assert.Contains("no leader", Failure(call), StringComparison.Ordinal);
    }

    [Fact]
    public void A_final_refusal_ends_the_backup_at_once()
    {
        var call = Backup();

        Requester.Tell(new ClientRefused(N1.Id, "another cluster", IsFinal: true), N1.Sessions.Ref);

        Assert.Contains("another cluster", Failure(call), StringComparison.Ordinal);
    }

    [Fact]
    public void A_cancelled_backup_leaves_no_file()
    {
        var call = Backup();
        Opens();
        Sends(0);

        _stop.Cancel();
        Pass(BackupDownload.TickInterval);

        Assert.IsType<CallCanceledException>(call.Outcome.Exception!.InnerException);
        Assert.Empty(_disk.List());
    }

    [Fact]
    public void An_existing_file_is_replaced_only_on_request()
    {
        _disk.Put(Name, [1, 2, 3]);
        var refused = Backup();
        Assert.Contains("already has a file", Failure(refused), StringComparison.Ordinal);
        Assert.False(N1.Sessions.HasMessages);
        Assert.Equal([1, 2, 3], _disk.Bytes(Name));

        var allowed = Backup(overwrites: true);
        Opens();
        SendsAll();
        Assert.True(allowed.Outcome.IsCompletedSuccessfully);
        Assert.Equal(_bytes, _disk.Bytes(Name));
    }

    [Fact]
    public void A_file_created_during_the_backup_is_not_replaced()
    {
        var call = Backup();
        Opens();
        Sends(0);
        _disk.Put(Name, [1, 2, 3]);
        SendsAll(from: ChunkBytes);

        Assert.Contains("already has a file", Failure(call), StringComparison.Ordinal);
        Assert.Equal([Name], _disk.List());
        Assert.Equal([1, 2, 3], _disk.Bytes(Name));
    }

    [Fact]
    public void A_full_disk_ends_the_backup_without_a_file()
    {
        var call = Backup();
        Opens();
        Sends(0);
        _disk.FaultAt = (_, operation) => operation == DiskOperation.Write ? DiskFault.FailForSpace : DiskFault.None;

        Sends(ChunkBytes);

        Assert.Contains("no space left", Failure(call), StringComparison.Ordinal);
        Assert.Empty(_disk.List());
    }

    // After a crash, the file is either complete or absent.
    [Fact]
    public void A_crash_at_any_step_leaves_the_complete_file_or_none()
    {
        var (whole, none, at) = (0, 0, 1);
        for (var crashed = true; crashed; at++)
        {
            var disk = new MemoryDisk();
            disk.FaultAt = (number, _) => number == at ? DiskFault.CrashAfter : DiskFault.None;
            crashed = Record.Exception(() => WriteTo(disk)) is SimulatedCrashException;
            for (var seed = 0; seed < 10; seed++)
            {
                var after = seed == 0 ? disk.AfterKill() : disk.AfterPowerLoss(new Random(seed));
                if (!after.List().Contains(Name)) none++;
                else whole++;
                if (after.List().Contains(Name)) Assert.Equal(_bytes, after.Bytes(Name));
            }
        }

        Assert.True(at > 5 && whole > 0 && none > 0, $"{at} steps, {whole} whole, {none} without");
    }

    private void WriteTo(MemoryDisk disk)
    {
        using var file = new BackupFile(disk, Name, "1", overwrites: false);
        file.Write(_bytes);
        file.Finish(LogRig.Ann, _snapshot);
    }

    private BackupCall Backup(bool overwrites = false)
    {
        var call = new BackupCall(
            N1.Address, () => new BackupFile(_disk, Name, "1", overwrites), TimeSpan.FromMinutes(1), _stop.Token);
        Client.Tell(call);
        if (call.Outcome.IsCompleted) return call;

        N1.Sessions.ExpectMsg<OpenBackup>();
        Requester = N1.Sessions.LastSender;
        return call;
    }

    private IActorRef Requester { get; set; } = ActorRefs.Nobody;

    private BackupOpened Announcement() => new(N1.Id, _snapshot.Last, _bytes.Length, _snapshot.Checksum);

    private void Opens() => Requester.Tell(Announcement(), N1.Session.Ref);

    private void Sends(int at) => Requester.Tell(
        new BackupChunk(at, _bytes.AsMemory(at, Math.Min(ChunkBytes, _bytes.Length - at))), N1.Session.Ref);

    private void SendsAll(int from = 0)
    {
        for (var at = from; at < _bytes.Length; at += ChunkBytes) Sends(at);
    }

    private static string Failure(BackupCall call)
    {
        Assert.True(call.Outcome.IsFaulted, "it did not fail");
        return Assert.IsType<BackupFailedException>(call.Outcome.Exception!.InnerException).Message;
    }
}
