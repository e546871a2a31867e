using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Views;
using RaftAkka.Testing;
using RaftAkka.Views.Following;

namespace RaftAkka.Cluster.Tests.Lifetime;

/// <summary>Which reports in the journal make a copy wait for its view.</summary>
public sealed class OtherCopiesTests
{
    private static readonly TimeSpan MaxLag = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan TooLong = OtherCopies.ReportLifetime + TimeSpan.FromSeconds(1);

    // The leader's clock is years from this machine's.
    private static readonly CopyReport Built =
        new("place", default) { IsBuilt = true, Time = DateTime.UnixEpoch.Ticks };

    private readonly ManualClock _clock = new();
    private readonly OtherCopies _others;

    public OtherCopiesTests() => _others = new("orders", MaxLag, _clock);

    [Fact]
    public void Only_another_copy_that_has_the_view_at_the_journals_end_can_answer()
    {
        Assert.True(CanAnswer(Other(Built with { Version = 7 })));

        Assert.False(CanAnswer());
        Assert.False(CanAnswer(new ListedCopy("orders", "own", Built)));
        Assert.False(CanAnswer(new ListedCopy("invoices", "other", Built)));
        Assert.False(CanAnswer(Other(Built with { IsBuilt = false })));
        Assert.False(CanAnswer(Other(Built with { Failure = "It retries an event." })));
        Assert.False(CanAnswer(Other(Built with { LagTicks = 2 * MaxLag.Ticks })));
    }

    [Fact]
    public void A_report_from_before_a_restore_ends_with_the_first_report_after_it()
    {
        var own = Built with { IsBuilt = false, Time = Built.Time + TooLong.Ticks };

        Assert.False(CanAnswer(Other(Built), new ListedCopy("orders", "own", own)));
    }

    [Fact]
    public void The_report_of_a_dead_copy_ends_although_no_copy_reports()
    {
        Assert.True(CanAnswer(Other(Built)));

        _clock.Advance(TooLong);
        Assert.False(CanAnswer(Other(Built)));

        Assert.True(CanAnswer(Other(Built with { Time = Built.Time + TooLong.Ticks })));
    }

    private static ListedCopy Other(CopyReport report) => new("orders", "other", report);

    private bool CanAnswer(params ListedCopy[] copies) => _others.CanAnyAnswer(copies, "own");
}
