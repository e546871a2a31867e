using Akka.Actor;
using RaftAkka.Log;
using RaftAkka.TestKit.Disks;
using RaftAkka.Testing.Disks;
using RaftAkka.Testing;

namespace RaftAkka.Tests.Log;

/// <summary>The operating system refuses an operation, although the disk is healthy.</summary>
public sealed class DurableLogRefusalTests() : TimerlessTestKit(DurableLogTests.Config)
{
    private static readonly LogSettings Settings = new() { SegmentBytes = 4096 };

    private readonly MemoryDisk _disk = new();
    private long _ticket;

    [Fact]
    public void Snapshots_without_a_log_are_refused_before_anything_is_created()
    {
        var log = Watch(Sys.ActorOf(DurableLog.Props(() => _disk, Settings, hasSnapshots: () => true)));

        EventFilter.Exception<UnusableLogException>(contains: "/memory has snapshots but no log").ExpectOne(() =>
        {
            log.Tell(new OpenLog(LogRig.Ann), TestActor);
            ExpectTerminated(log);
        });

        Assert.Equal(0, _disk.Operations);
    }

    [Fact]
    public void An_existing_log_does_not_check_for_snapshots()
    {
        SegmentedLog.Open(_disk, LogRig.Ann, Settings).Dispose();
        var log = Sys.ActorOf(DurableLog.Props(() => _disk, Settings, hasSnapshots: () => true));

        log.Tell(new OpenLog(LogRig.Ann), TestActor);

        ExpectMsg<LogOpened>();
    }

    // Damage to the last write that was acknowledged looks the same until a mark behind it is durable.
    [Fact]
    public void The_warning_about_a_truncated_write_does_not_claim_that_it_was_unacknowledged()
    {
        SegmentedLog.Open(_disk, LogRig.Ann, Settings).Dispose();
        _disk.Damage(SegmentHeader.NameOf(1), 3000);

        EventFilter.Warning(contains: "the log cannot distinguish the two").ExpectOne(() => OpenLog());
    }

    [Fact]
    public void Writes_wait_for_a_free_file_descriptor()
    {
        var log = OpenLog();
        var left = 3;
        _disk.FaultAt = (_, operation) =>
            operation == DiskOperation.Create && left-- > 0 ? DiskFault.FailForResources : DiskFault.None;

        log.Tell(Write(LogRig.Entry(1, 1, 3000), LogRig.Entry(2, 1, 3000)), TestActor);

        Assert.Contains("no file can be opened", ExpectMsg<LogOutOfSpace>().Facts, StringComparison.Ordinal);
        this.FireRetries(log, times: 3);
        FishForMessage(message => message is LogHasSpace);
        Assert.Equal("1@1 2@1", Read(log, 1, 2));
    }

    [Fact]
    public void Reads_wait_for_a_free_file_descriptor()
    {
        var log = OpenLog();
        log.Tell(Write(LogRig.Entry(1, 1, 3000), LogRig.Entry(2, 1, 3000)), TestActor);
        ExpectMsg<LogWritten>();
        var left = 2;
        _disk.RefusesToOpen = _ => left-- > 0 ? DiskFailure.OutOfResources : null;

        Assert.Equal("1@1", Read(log, 1, 1, retries: 2));
    }

    [Fact]
    public void Only_an_entry_that_no_snapshot_can_replace_fails_the_log()
    {
        var log = Watch(OpenLog());
        log.Tell(Write(LogRig.Entry(1, 1, 100), LogRig.Entry(2, 1, 3000)), TestActor);
        ExpectMsg<LogWritten>();
        _disk.Damage(SegmentHeader.NameOf(1), 2000);
        var read = new ReadLog(new LogIndex(1), new LogIndex(2), 60_000, "token");

        log.Tell(read with { Replaceable = new LogIndex(2) }, TestActor);
        Assert.Equal(new LogIndex(2), ExpectMsg<SegmentFound>().Last);

        EventFilter.Exception<UnusableLogException>(contains: "entry 2 is invalid").ExpectOne(() =>
        {
            log.Tell(read with { Replaceable = new LogIndex(1) }, TestActor);
            FishForMessage(message => message is Terminated);
        });
    }

    [Fact]
    public void A_start_waits_for_a_free_file_descriptor()
    {
        SegmentedLog.Open(_disk, LogRig.Ann, Settings).Dispose();
        var left = 2;
        _disk.RefusesToOpen = _ => left-- > 0 ? DiskFailure.OutOfResources : null;

        OpenLog(retries: 2);

        Assert.True(left <= 0);
    }

    [Fact]
    public void An_old_segment_that_cannot_be_deleted_is_logged_once()
    {
        var log = OpenLog();
        log.Tell(Write(LogRig.Entry(1, 1, 3000), LogRig.Entry(2, 1, 3000)), TestActor);
        ExpectMsg<LogWritten>();
        _disk.FaultAt = (_, operation) => operation == DiskOperation.Delete ? DiskFault.FailForSpace : DiskFault.None;

        EventFilter.Warning(contains: "an old log segment could not be deleted").ExpectOne(() =>
        {
            log.Tell(new CompactLog(new WriteTicket(++_ticket), LogRig.Entry(2, 1).Id), TestActor);
            Repeat.Times(6, n =>
            {
                log.Tell(Write(LogRig.Entry(n + 3, 1, 10)), TestActor);
                Read(log, n + 3, n + 3);   // The log has handled its own earlier messages by now.
            });
        });
    }

    [FactOn(Systems.Unix)]
    public void An_open_error_has_matching_advice_and_one_full_stop()
    {
        using var folder = new TempFolder();
        var data = Path.Combine(folder.Path, "data");
        File.WriteAllText(data, "");
        var log = Watch(Sys.ActorOf(DurableLog.Props(() => FileDisk.At(data), Settings)));

        EventFilter.Exception<DiskException>(
            contains: $"open {data}: Not a directory (errno 20).\nThe node does not start. There is a file instead of")
            .ExpectOne(() =>
        {
            log.Tell(new OpenLog(LogRig.Ann), TestActor);
            ExpectTerminated(log);
        });
    }

    private WriteLog Write(params LogEntry[] entries) =>
        new(new WriteTicket(++_ticket), HardState: null, LogSlice.Of(entries));

    private string Read(IActorRef log, long from, long to, int retries = 0)
    {
        log.Tell(new ReadLog(new LogIndex(from), new LogIndex(to), 60_000, "token"), TestActor);
        if (retries > 0) this.FireRetries(log, retries);
        var read = (LogRead)FishForMessage(message => message is LogRead);
        return string.Join(' ', read.Entries.Select(entry => entry.Id));
    }

    private IActorRef OpenLog(int retries = 0)
    {
        var log = Sys.ActorOf(DurableLog.Props(() => _disk, Settings));
        log.Tell(new OpenLog(LogRig.Ann), TestActor);
        if (retries > 0) this.FireRetries(log, retries);
        ExpectMsg<LogOpened>();
        return log;
    }
}
