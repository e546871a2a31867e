using RaftAkka.Backups;
using RaftAkka.Testing.Disks;

namespace RaftAkka.Tests.Backups;

/// <summary>A step of the clock is noted, whichever leaders store the writes on its two sides.</summary>
public sealed class StepsAcrossLeadersTests
{
    private const int Hour = 3600;
    private const int Seeds = 300;

    // Seeds 931657 and 931865: the next leader compared the misdated write with nothing.
    [Theory]
    [InlineData(1), InlineData(7)]
    public void A_write_that_is_dated_back_after_an_idle_piece_and_stored_by_a_later_leader_is_a_step(
        int elections)
    {
        var (log, _) = IdleAfterAWrite();
        log.Second -= Hour;
        log.Write();
        log.Second += Hour;

        for (var i = 0; i < elections; i++) log.ChangeLeader();
        log.Ship();

        var refusal = Assert.Throws<UnusableBackupException>(() => log.Sample.Restore(SampleTarget.At(5)));
        Assert.Contains("more than once", refusal.Message);
        Assert.Equal([1, 3 + elections], log.Sample.FollowAdvice(refusal.Message));
    }

    [Fact]
    public void A_step_in_an_idle_log_is_not_noted_again_by_the_next_leader()
    {
        var (log, _) = IdleAfterAWrite();
        log.Second -= Hour;
        log.Ship();

        log.ChangeLeader();
        log.Write();
        log.Ship();

        Assert.Single(log.Sample.Catalogue.Notes);
    }

    [Theory]
    [InlineData("unreadable", 0), InlineData("unreadable", 1)]
    [InlineData("damaged", 0), InlineData("damaged", 1)]
    public void An_unusable_last_write_neither_stops_the_log_nor_hides_a_step(string fault, int steps)
    {
        var (log, written) = IdleAfterAWrite();
        log.Second -= steps * Hour;
        log.Write();
        log.Second += steps * Hour;
        if (fault == "damaged") log.Sample.Target[written.Path] = [0];
        else log.Sample.Target.Fails = (step, name) => step is TargetStep.Open && name == written.Path;

        log.ChangeLeader();

        Assert.Equal(4, log.Ship().Last.Index.Value);
        Assert.Equal(steps, log.Sample.Catalogue.Head!.Steps.Count);
    }

    [Fact]
    public void After_many_idle_elections_a_leader_reads_few_pieces_and_still_finds_the_step()
    {
        var (log, _) = IdleAfterAWrite();
        for (var i = 0; i < 50; i++)
        {
            log.ChangeLeader();
            log.Ship();
        }

        log.Second -= Hour;
        log.Write();
        log.Second += Hour;
        var reads = 0;
        log.Sample.Target.Fails = (step, _) =>
        {
            if (step is TargetStep.Open) reads++;
            return false;
        };

        log.ChangeLeader();
        log.Ship();

        Assert.InRange(reads, 1, 20);
        Assert.Single(log.Sample.Catalogue.Notes);
    }

    [Fact]
    public void Each_fall_between_two_writes_has_a_step_between_them()
    {
        var falls = 0;
        for (var seed = 1; seed <= Seeds; seed++)
        {
            var log = ShippedLog.OfSeed(seed, jumps: [-Hour, -20, 20, Hour]);
            var steps = log.Sample.Catalogue.Head!.Steps;
            foreach (var (before, after) in log.Writes.Zip(log.Writes.Skip(1)))
            {
                if (!ClockStep.GoesBack(before.Time!.Value, after.Time!.Value)) continue;

                falls++;
                Assert.True(
                    steps.Any(step => before.Index <= step.Last.Index && step.Last.Index < after.Index
                        && !ClockStep.GoesBack(step.Time, after.Time.Value)),
                    $"Seed {seed} has no step between the entries {before.Index} and {after.Index}.");
            }
        }

        Assert.True(falls > Seeds, $"Only {falls} falls were checked.");
    }

    [Fact]
    public void Right_clocks_give_no_step_however_long_entries_wait()
    {
        for (var seed = 1; seed <= Seeds; seed++)
        {
            var log = ShippedLog.OfSeed(seed, jumps: [20, Hour]);
            Assert.True(log.Sample.Catalogue.Head!.Steps is [], $"Seed {seed} has a step.");
        }
    }

    private static (ShippedLog Log, PieceName Written) IdleAfterAWrite()
    {
        var log = new ShippedLog { Second = 10 };
        log.Write();
        var written = log.Ship();
        log.Second = 20;
        log.Ship();
        return (log, written);
    }
}
