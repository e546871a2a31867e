using RaftAkka.Backups;
using RaftAkka.Simulation.Workloads;
using RaftAkka.Testing.Disks;
using static RaftAkka.Testing.Disks.SampleBackups;

namespace RaftAkka.Simulation.Tests;

public sealed class LogTimesTests
{
    [Theory]
    [InlineData(15, false), InlineData(32, false), InlineData(33, true), InlineData(40, true)]
    [InlineData(41, false)]
    public void A_wrong_clock_excuses_a_refusal_only_of_the_times_that_it_repeats(int second, bool isTwice)
    {
        using var target = new MemoryTarget();
        new SampleBackups(target).WriteAll();
        var catalogue = BackupCatalogue.Read(target, new("raft"), default);
        var datedBack = LogEntry.Create(Id(41), EntryKind.Commands, [0], At(30));
        var log = Enumerable.Range(1, 40).Select(Entry).Append(datedBack);

        Assert.Equal(isTwice, LogTimes.HasTwice(At(second), log, catalogue));
    }
}
