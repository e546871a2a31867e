using RaftAkka.Backups;
using RaftAkka.Operations;

namespace RaftAkka.Tests.Backups;

/// <summary>A time ends before the first write that is dated later, wherever the full backups are.</summary>
public sealed class ExactTimeTests
{
    // Seed 951928.
    [Fact]
    public void A_full_backup_with_a_write_from_just_after_its_name_does_not_restore_that_time()
    {
        var (log, _, full) = BackedUpByASlowerClock();

        Assert.Equal(1, log.Sample.Restore(SampleTarget.At(10)).Last.Index.Value);
        Assert.Equal(full, log.Sample.Restore(SampleTarget.At(11)).Plan.Full);
    }

    [Theory]
    [InlineData("damaged"), InlineData("unreadable")]
    public void After_an_unusable_piece_the_time_of_a_full_backup_is_restored_with_a_warning(string fault)
    {
        var (log, written, full) = BackedUpByASlowerClock();
        if (fault == "damaged") log.Sample.Target[written.Path] = [0];
        else log.Sample.Target.Fails = (_, name) => name == written.Path;

        var restored = log.Sample.Restore(full.Time);

        Assert.Equal(full, restored.Plan.Full);
        Assert.Contains($"{written} were not checked", Assert.Single(restored.Warnings));
    }

    [Theory]
    [InlineData(0), InlineData(1), InlineData(2), InlineData(3), InlineData(20)]
    public void Each_time_in_a_range_is_exact_unless_the_log_has_it_twice(int jump)
    {
        List<string> wrong = [];
        var restored = 0;

        // In the last two seeds, a jump of 3 s makes the first full backup seem newer than the second.
        foreach (var seed in Enumerable.Range(1, 50).Concat([70, 1485, 1921]))
        {
            var log = ShippedLog.OfSeed(seed, jumps: [-jump, jump]);
            var catalogue = log.Sample.Catalogue;
            foreach (var time in Enumerable.Range(0, 60).Select(SampleTarget.At))
            {
                if (EndOf(log, catalogue, time) is not { } end) continue;

                restored++;
                var expected = log.Writes.FirstOrDefault(write => write.Time > time)?.Index.Previous
                    ?? catalogue.Head!.End;
                if (end != expected) wrong.Add($"Seed {seed}: {time:mm:ss} ends at {end}, not {expected}.");
            }
        }

        Assert.True(wrong is [], string.Join('\n', wrong));
        Assert.True(restored > 200, $"Only {restored} times were restored.");
    }

    private static LogIndex? EndOf(ShippedLog log, BackupCatalogue catalogue, DateTimeOffset time)
    {
        if (catalogue.Timeline.PlacesOf(time).Count != 1) return null;
        try
        {
            var restore = new TargetRestore(log.Sample.Target, catalogue, new RestoreGoal.Time(time));
            return restore.CheckLog(CancellationToken.None).Index;
        }
        catch (UnusableBackupException refusal)
        {
            Assert.Contains("more than once", refusal.Message);
            return null;
        }
    }

    private static (ShippedLog Log, PieceName Written, FullBackupName Full) BackedUpByASlowerClock()
    {
        var log = new ShippedLog { Second = 11 };
        log.Write();
        log.Second = 10;
        log.ChangeLeader();
        var written = log.Ship();
        var full = log.BackUp();
        log.Second = 20;
        log.Ship();
        return (log, written, full);
    }
}
