using System.Globalization;
using RaftAkka.Backups;
using RaftAkka.Settings;

namespace RaftAkka.Tests.Backups;

public sealed class RestoreTimesTests
{
    [Theory]
    [InlineData("2026-03-01T12:00Z"), InlineData("2026-03-01T13:00:00+01:00"), InlineData("20260301T120000Z")]
    [InlineData("2026-03-01T13:00:00+0100"), InlineData("2026-03-01T13:00:00+1:00")]
    [InlineData(" 2026-03-01 12:00:00z\r\n"), InlineData("2026-03-01 12:00:00 UTC")]
    [InlineData("2026-03-01 13:00:00+01"), InlineData("2026/3/1 7:00:00 \u221205:00")]
    [InlineData("2026-03-01 17:30:00 +0530 IST"), InlineData("Sun, 01 Mar 2026 12:00:00 GMT")]
    [InlineData("Sun Mar  1 12:00:00 UTC 2026"), InlineData("Sun Mar 1 13:00:00 2026 +0100")]
    [InlineData("1 Mar 2026, 12:00:00 UTC"), InlineData("Sun 2026-03-01 12:00:00 UTC")]
    [InlineData("Sun Mar  1 12:00:00 PM UTC 2026"), InlineData("Sun 01 Mar 2026 01:00:00 PM +0100")]
    [InlineData("Sun  1 Mar 12:00:00 GMT 2026"), InlineData("Sun Mar  1 07:00:00 AM -0500 2026")]
    [InlineData("2026-03-01T12:00:00.123456789Z", 1_234_567)]
    [InlineData("2026-03-01 12:00:00,123 +0000", 1_230_000), InlineData("20260301T120000123Z", 1_230_000)]
    public void A_spelling_of_one_moment_is_read(string text, int ticks = 0)
    {
        var time = Assert.IsType<RestoreGoal.Time>(RestoreTimes.GoalOf(text)).Moment;
        Assert.Equal(new DateTimeOffset(2026, 3, 1, 12, 0, 0, TimeSpan.Zero).AddTicks(ticks), time);
    }

    // Errors and health use the first, events and reminders the second, and logs and backups the last two.
    [Theory, InlineData("u"), InlineData("O")]
    [InlineData("yyyy-MM-ddTHH:mm:ss.fffZ"), InlineData("yyyyMMdd'T'HHmmssfff'Z'")]
    public void Each_format_that_we_print_is_read(string format)
    {
        var time = new DateTimeOffset(2026, 3, 1, 12, 34, 56, TimeSpan.Zero);

        Assert.All<IFormattable>([time, time.UtcDateTime], printed => Assert.Equal(
            new RestoreGoal.Time(time),
            RestoreTimes.GoalOf(printed.ToString(format, CultureInfo.InvariantCulture))));
    }

    [Theory]
    [InlineData("Sun 2026-03-01 12:00:00 CST", "an offset"), InlineData("1 Mar 2026, 12:00:00", "Z for UTC")]
    [InlineData("2026-03-01 12:00:00", "has no zone"), InlineData("2026-03-01", "no time of day")]
    [InlineData("2026-03-01 12:00 CST", "'CST' is no clear")]
    [InlineData("2026-03-01 12:00 UTC+1", "no clear")]
    [InlineData("2026-03-01 1:00 PM UTC", "no clear"), InlineData("2026-02-30T12:00Z", "no such date")]
    [InlineData("2026-03-01 1:00 +01:00 PM", "no clear"), InlineData("Mon Mar 1 12:00:00 UTC 2026", "")]
    [InlineData("01/03/2026 12:00Z", "year first"), InlineData("10m ago", ""), InlineData("", "")]
    public void Any_other_is_refused_with_its_fault(string text, string fault)
    {
        Assert.Null(RestoreTimes.GoalOf(text));
        Assert.Contains(fault, RestoreTimes.FaultOf(text), StringComparison.Ordinal);
    }
}
