using RaftAkka.Cluster.Aggregates;
using Xunit;

namespace Wallets;

public sealed class NightlyReportTests : IReports
{
    private readonly List<DateOnly> _days = [];

    // In Berlin, 31 March 2030 has no 2:30, and 27 October has two.
    [Theory]
    [InlineData("2030-03-29T12:00Z", "03-30 01:30", "03-31 01:00", "04-01 00:30")]
    [InlineData("2030-10-25T12:00Z", "10-26 00:30", "10-27 00:30", "10-28 01:30")]
    public async Task It_runs_once_a_night_across_a_change_of_daylight_saving_time(
        string start, params string[] timesInUtc)
    {
        var job = await StartAsync(start);

        foreach (var time in timesInUtc)
        {
            await RunNightAsync(job);
            Assert.Equal(time, $"{job.Now.UtcDateTime:MM-dd HH:mm}");
        }

        Assert.Equal(timesInUtc.Select(time => time[..5]), _days.Select(day => $"{day:MM-dd}"));
    }

    [Fact]
    public async Task After_an_outage_the_first_missed_night_runs_although_the_application_starts_again()
    {
        var job = await StartAsync("2030-06-01T12:00Z");

        job.Now += TimeSpan.FromDays(3);
        await job.ExecuteAsync(new StartNights());
        await RunNightAsync(job);
        await RunNightAsync(job);

        Assert.Equal([new(2030, 6, 2), new(2030, 6, 5)], _days);
    }

    Task IReports.StartAsync(DateOnly day, CancellationToken token)
    {
        _days.Add(day);
        return Task.CompletedTask;
    }

    private static async Task RunNightAsync(AggregateTest<Nights> job)
    {
        await job.FireReminderAsync("night");
        await job.DeliverAsync(Assert.Single(job.Messages).Message);
    }

    private async Task<AggregateTest<Nights>> StartAsync(string now)
    {
        var job = new AggregateTest<Nights>(() => new NightlyReport(this));
        job.Now = DateTimeOffset.Parse(now);
        await job.ExecuteAsync(new StartNights());
        return job;
    }
}
