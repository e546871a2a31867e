using Akka.Actor;
using Akka.TestKit;
using RaftAkka.Log;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;

namespace RaftAkka.Tests.Log;

/// <summary>Another program deletes or moves the files of a running log.</summary>
public sealed class DirectoryWatchTests() : TimerlessTestKit(DurableLogTests.Config)
{
    private static readonly LogSettings Settings =
        new() { SegmentBytes = 4096, WatchesDirectory = true };

    [TheoryOn(Systems.Unix)]
    [InlineData("deleted"), InlineData("emptied"), InlineData("replaced")]
    public void A_log_without_its_files_stops_after_a_second(string directoryIs)
    {
        using var folder = new TempFolder();
        var data = folder["data"];
        var log = Open(() => FileDisk.At(data));
        PassSecond(log);

        Array.ForEach(Directory.GetFiles(data), File.Delete);
        if (directoryIs != "emptied") Directory.Delete(data);
        if (directoryIs == "replaced") Stop(Open(() => FileDisk.At(data)));

        EventFilter.Exception<DiskException>(contains: $"{data} was deleted or emptied").ExpectOne(() =>
        {
            ((TestScheduler)Sys.Scheduler).Advance(TimeSpan.FromSeconds(1));
            WriteTwoSegments(log);
            ExpectTerminated(log);
        });
    }

    [FactOn(Systems.Unix)]
    public void A_log_leaves_its_deleted_segment_after_a_second()
    {
        using var folder = new TempFolder();
        var log = Open(() => FileDisk.At(folder.Path));

        File.Delete(folder[SegmentHeader.NameOf(1)]);
        PassSecond(log);

        Assert.True(ExpectMsg<SegmentFound>().Request is { Number: 1, Drops: true });
        Assert.True(File.Exists(folder[SegmentHeader.NameOf(2)]));
        Stop(log);
    }

    [FactOn(Systems.Unix)]
    public void A_moved_directory_is_still_used_and_is_reported_until_it_returns()
    {
        using var folder = new TempFolder();
        var data = folder["data"];
        var log = Open(() => FileDisk.At(data));

        Directory.Move(data, folder["old"]);
        EventFilter.Warning(contains: $"{data} is no longer the directory").ExpectOne(() => PassSecond(log));
        Assert.Contains("is no longer", ExpectMsg<DirectoryMoved>().Problem, StringComparison.Ordinal);

        WriteTwoSegments(log);
        ExpectMsg<LogWritten>();
        Assert.Equal(2, Directory.GetFiles(folder["old"], "*.seg").Length);
        Assert.False(Directory.Exists(data));

        Directory.Move(folder["old"], data);
        PassSecond(log);
        Assert.Null(ExpectMsg<DirectoryMoved>().Problem);
        Stop(log);
    }

    [FactOn(Systems.Unix)]
    public void Without_healing_a_log_stops_a_second_after_its_current_segment_is_deleted()
    {
        using var folder = new TempFolder();
        var log = Open(() => FileDisk.At(folder.Path), heals: false);
        WriteTwoSegments(log);
        ExpectMsg<LogWritten>();

        File.Delete(folder[SegmentHeader.NameOf(2)]);

        EventFilter.Exception<DiskException>(contains: "and healing is off").ExpectOne(() =>
        {
            ((TestScheduler)Sys.Scheduler).Advance(TimeSpan.FromSeconds(1));
            ExpectTerminated(log);
        });
    }

    // A loop of links makes the lookup fail even for root, which a lack of permissions does not.
    [FactOn(Systems.Unix)]
    public void A_path_that_cannot_be_looked_up_is_not_reported_as_moved()
    {
        using var folder = new TempFolder();
        var link = folder["link"];
        Directory.CreateSymbolicLink(link, folder.Path);
        using var disk = FileDisk.At(Path.Combine(link, "data"));

        File.Delete(link);
        File.CreateSymbolicLink(link, link);
        Assert.Null(disk.Problem);

        File.Delete(link);
        Assert.Matches("moved or deleted", disk.Problem);
    }

    private IActorRef Open(Func<IDisk> disk, bool heals = true)
    {
        var log = Watch(Sys.ActorOf(DurableLog.Props(disk, Settings with { Heals = heals })));
        log.Tell(new OpenLog(LogRig.Ann), TestActor);
        ExpectMsg<LogOpened>();
        return log;
    }

    private void PassSecond(IActorRef log) => this.FireRetries(log);

    private void WriteTwoSegments(IActorRef log)
    {
        var entries = LogSlice.Of([LogRig.Entry(1, 1, 3000), LogRig.Entry(2, 1, 3000)]);
        log.Tell(new WriteLog(new WriteTicket(1), HardState: null, entries), TestActor);
    }

    private void Stop(IActorRef log)
    {
        log.Tell(PoisonPill.Instance);
        ExpectTerminated(log);
    }
}
