using RaftAkka.Backups;

namespace RaftAkka.Tests.Backups;

/// <summary>The list knows only names, and a restore reads the entries. Both must judge alike.</summary>
public sealed class FlippingClockTests
{
    [Fact]
    public void Each_listed_moment_is_restored_and_is_exact_once_the_clock_is_right()
    {
        List<string> faults = [];
        for (var seed = 0; seed < Sweep.Of(whole: 20_000, part: 500); seed++)
        {
            var leaders = new FlippingLeaders(seed);
            for (var step = 0; step < 10 + (seed % 70); step++) leaders.Step();
            var refusals = FaultsOf(leaders, isClockRight: false).ToList();
            leaders.SetClockRight();
            faults.AddRange(refusals.Concat(FaultsOf(leaders, isClockRight: true)).Take(1)
                .Select(fault => $"seed {seed}: {fault} in {string.Join(' ', leaders.Target.Names)}"));
        }

        Assert.Empty(faults);
    }

    private static IEnumerable<string> FaultsOf(FlippingLeaders leaders, bool isClockRight)
    {
        var catalogue = leaders.Catalogue;
        return
            from range in catalogue.Ranges
            from quarter in Enumerable.Range(0, 5)
            let moment = range.From + ((range.Until - range.From) * quarter / 4)
            let fault = FaultOf(leaders, catalogue.PlansFor(moment)[0], isClockRight)
            where fault is not null
            select $"{BackupCatalogue.Text(moment)} {fault}";
    }

    private static string? FaultOf(FlippingLeaders leaders, RestorePlan plan, bool isClockRight)
    {
        try
        {
            var entries = BackupLog.Read(leaders.Target, plan, CancellationToken.None);
            var last = (entries.LastOrDefault()?.Index ?? plan.Full.Last.Index).Value;
            var (least, most) = leaders.RightEnds(plan.Moment);

            // Until its step back, a fast clock's jump looks like an outage.
            var isExact = plan.Moment <= leaders.Now && least <= last && last <= most;
            return isExact || !isClockRight ? null : $"ends at {last}, and not at {least} to {most}";
        }
        catch (MomentInDoubtException refusal)
        {
            return $"is refused: {refusal.Message}";
        }
    }
}
